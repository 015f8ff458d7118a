package dev.stator.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** A store's manifest and memtables do not grow with its age. */
class StoreHistoryTest {
  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);
  private StoreOptions tuned;
  private Options options;
  private RocksDB database;

  @BeforeEach
  void open() throws RocksDBException {
    tuned = new StoreOptions(resources, /* temporary= */ true);
    options = new Options(tuned.database, tuned.changes).setCreateIfMissing(true);
    database = RocksDB.open(options, root.resolve("store").toString());
  }

  @AfterEach
  void close() {
    database.close();
    options.close();
    tuned.close();
    resources.close();
  }

  @Test
  void theManifestIsRewrittenAndTheNewOneIsRecordedAndCopied() throws Exception {
    var files = new LiveStoreFiles(database, new RefCount());
    String first = currentManifest();
    // The manifest has each file's first and last key.
    byte[] key = new byte[30_000];
    try (var flush = new FlushOptions()) {
      for (int i = 0; i < 50; i++) {
        database.put(key, new byte[] {(byte) i});
        database.flush(flush);
        database.compactRange();
        files.recordManifest();
      }
    }
    assertNotEquals(first, currentManifest());
    files.check();
    files.checkpoint(root.resolve("copy"));

    assertTrue(ManifestPrefix.read(root.resolve("copy")).length() < 3 << 20);
    try (var copy = RocksDB.open(options, root.resolve("copy").toString())) {
      assertEquals(49, copy.get(key)[0]);
    }
  }

  private String currentManifest() throws IOException {
    return Files.readString(root.resolve("store/CURRENT"));
  }

  @Test
  void aMemtableWithManyRangeTombstonesIsFlushed() throws RocksDBException {
    for (int i = 0; i < StoreOptions.RANGE_TOMBSTONES_IN_MEMTABLE + 10; i++) {
      database.deleteRange(key(i), key(i + 1));
    }
    Await.until(
        "the memtable is replaced",
        () -> database.getLongProperty("rocksdb.num-entries-active-mem-table") <= 10);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
