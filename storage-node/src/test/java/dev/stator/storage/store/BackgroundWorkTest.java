package dev.stator.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.storage.store.resources.NativeLibrary;
import dev.stator.storage.store.resources.StoreSizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The settings and calls that avoid known defects of RocksDB's flushes and compactions. */
class BackgroundWorkTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"2, 1, 2", "16, 16, 8", "64, 160, 16"})
  void aStoreRunsOneFlushAtATimeOnEveryMachine(int cores, long cacheGib, int compactions)
      throws IOException {
    try (var resources = StoreResources.open(StoreSizes.of(cacheGib << 30, cores, 4_096, 1_024))) {
      PartitionStore.open(directory.resolve("store"), resources).close();
    }
    try (var files = Files.list(directory.resolve("store"))) {
      var file = files.filter(each -> each.toString().contains("OPTIONS-")).findAny().orElseThrow();
      var lines = Files.readAllLines(file).stream().map(String::strip).toList();
      for (String option :
          List.of("max_background_flushes=1", "max_background_compactions=" + compactions)) {
        assertTrue(lines.contains(option), option);
      }
    }
  }

  @Test
  void aChangeOfOptionsAfterAFailedFlushDeletesNoFile() throws Exception {
    NativeLibrary.load();
    var folder = directory.resolve("store");
    try (var options = new Options().setCreateIfMissing(true).setMaxBgErrorResumeCount(0);
        var database = RocksDB.open(options, folder.toString());
        var flush = new FlushOptions()) {
      var tuning =
          new CompactionOptions(database, database.getDefaultColumnFamily(), new RefCount());
      var paused = MutableColumnFamilyOptions.builder().setDisableAutoCompactions(true).build();
      tuning.set(paused);
      assertTrue(database.getOptions().disableAutoCompactions());
      assertEquals(1, database.getLongProperty("rocksdb.is-file-deletions-enabled"));

      database.put(new byte[1], new byte[1]);
      for (int number = 1; number < 50; number++) {
        Files.createDirectory(folder.resolve("%06d.sst".formatted(number))); // fails the flush
      }
      assertThrows(RocksDBException.class, () -> database.flush(flush));
      tuning.set(paused);
      assertEquals(0, database.getLongProperty("rocksdb.is-file-deletions-enabled"));
    }
  }
}
