package dev.stator.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.runtime.lifecycle.Closing;
import dev.stator.storage.gsi.GsiRows;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFamilies;
import dev.stator.storage.row.StoredPosition;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Flushes and checkpoints that start while an earlier flush of the store is running. */
class OverlappingFlushTest {
  private static final int ROUNDS = 5;
  private static final int VALUE_BYTES = 1_000;
  private static final int ROWS_PER_BATCH = 1_000;
  private static final RowFamilies FAMILIES =
      new RowFamilies(Stream.concat(CoreFamilies.ALL.stream(), Stream.of(GsiRows.QUEUE)).toList());

  @TempDir Path directory;
  private final Closing closing = new Closing();
  private final SplittableRandom random = new SplittableRandom(Seeds.get());
  private StoreResources resources;
  private PartitionStore store;
  private long index;

  @BeforeEach
  void open() throws IOException {
    resources = closing.add(StoreResources.open(128 << 20, 64 << 20));
    store = closing.add(PartitionStore.open(directory.resolve("store"), resources));
  }

  @AfterEach
  void close() {
    closing.close();
  }

  @Test
  void flushLeavesNoBatchInMemory() {
    for (int round = 0; round < ROUNDS; round++) {
      commitDuringAFlush();
      store.flush();
      for (var property :
          List.of("rocksdb.num-immutable-mem-table", "rocksdb.num-entries-active-mem-table")) {
        assertEquals(0, store.property(property), property);
      }
    }
  }

  @Test
  void checkpointHasTheLastBatch() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      commitDuringAFlush();
      var folder = directory.resolve("checkpoint" + round);
      store.checkpoint(folder);
      try (var copy = PartitionStore.open(folder, resources)) {
        assertEquals(index, copy.position().index());
      }
    }
  }

  /** The running flush has both column families, and the last batch has only one of them. */
  private void commitDuringAFlush() {
    commit(1, false);
    store.flush();
    commit(ROWS_PER_BATCH, true);
    store.startFlush();
    commit(ROWS_PER_BATCH / 10, false);
  }

  private void commit(int rows, boolean queued) {
    index++;
    var batch = store.begin(0, FAMILIES);
    for (int row = 0; row < rows; row++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      var key = ByteBuffer.allocate(21).putInt(0x02000000).put((byte) 0x10);
      batch.put(CoreFamilies.ITEM, key.putLong(random.nextLong()).array(), value);
    }
    if (queued) {
      batch.put(GsiRows.QUEUE, GsiRows.QUEUE.key(index), new byte[] {1});
    }
    store.commit(batch, new StoredPosition(1, index, 0, index, batch.digest()));
  }
}
