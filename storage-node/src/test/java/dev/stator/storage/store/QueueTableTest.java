package dev.stator.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.StoredPosition;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses one item collection of a real store as a queue. */
class QueueTableTest {
  private static final int IDLE_TABLE = 0x02000000;
  private static final int QUEUE_TABLE = 0x03000000;
  private static final int NONE = -1;
  private static final KeyRange QUEUE =
      new KeyRange(
          Bytes.wrap(key(QUEUE_TABLE, 0)), Bytes.wrap(key(QUEUE_TABLE, Integer.MAX_VALUE)));

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);
  private PartitionStore store;
  private int longScans;

  @BeforeEach
  void open() throws IOException {
    store = PartitionStore.open(root, resources);
  }

  @AfterEach
  void close() {
    store.close();
    resources.close();
  }

  @Test
  void queriesSeekPastConsumedMessagesWithoutAFlush() {
    consume(8_000);
    assertEquals(1, longScans);
    assertEquals(8_000, store.property("rocksdb.num-deletes-active-mem-table"));
  }

  @Test
  void cursorsSeeTheirSnapshotsDespiteWritesAmongConsumedMessages() {
    consume(1_500);
    var random = new Random(Seeds.get());
    var messages = new TreeSet<Integer>();
    for (int step = 0; step < 1_000; step++) {
      int before = messages.isEmpty() ? NONE : messages.first();
      try (var earlier = store.cursor(QUEUE, false, false, random.nextBoolean())) {
        if (messages.isEmpty() || random.nextInt(5) < 2) {
          int message = random.nextInt(2_000);
          messages.add(message);
          put(QUEUE_TABLE, message);
        } else {
          delete(messages.pollFirst());
        }
        if (step % 400 == 399) {
          store.flush();
        }
        assertEquals(messages.isEmpty() ? NONE : messages.first(), head());
        assertEquals(before, next(earlier));
      }
    }
  }

  @Test
  void compactionsSeparateTablesAndMetadata() {
    put(IDLE_TABLE, 0);
    put(QUEUE_TABLE, 0);
    assertEquals(3, filesAfterCompaction());
  }

  @Test
  void manyTablesShareAFile() {
    IntStream.range(0, 1_000).forEach(i -> put(IDLE_TABLE + (i << 14), 0));
    assertEquals(2, filesAfterCompaction());
  }

  private int filesAfterCompaction() {
    store.compact(CoreFamilies.ITEM, List.of(KeyRange.ALL));
    try (var view = store.view()) {
      return view.currentFiles().size();
    }
  }

  private void consume(int messages) {
    for (int i = 0; i < messages; i++) {
      put(QUEUE_TABLE, i);
      assertEquals(i, head());
      delete(i);
    }
  }

  /** Reads like a Query: a brief scan, and a long one if that reaches its skip limit. */
  private int head() {
    try (var brief = store.cursor(QUEUE, false, true, false)) {
      int message = next(brief);
      if (!brief.tired()) {
        return message;
      }
    }
    longScans++;
    try (var cursor = store.cursor(QUEUE, false, false, false)) {
      return next(cursor);
    }
  }

  private static int next(RowCursor cursor) {
    return cursor.next() ? ByteBuffer.wrap(cursor.key()).getInt(Keyspace.FIXED_PREFIX) : NONE;
  }

  private void put(int tableId, int message) {
    var batch = store.begin(0);
    batch.put(CoreFamilies.ITEM, key(tableId, message), new byte[] {1});
    store.commit(batch, StoredPosition.NONE);
  }

  private void delete(int message) {
    var batch = store.begin(0);
    batch.delete(CoreFamilies.ITEM, key(QUEUE_TABLE, message));
    store.commit(batch, StoredPosition.NONE);
  }

  private static byte[] key(int tableId, int message) {
    return ByteBuffer.allocate(Keyspace.FIXED_PREFIX + Integer.BYTES)
        .putInt(tableId)
        .put(Keyspace.KIND_BASE)
        .putLong(0)
        .putInt(message)
        .array();
  }
}
