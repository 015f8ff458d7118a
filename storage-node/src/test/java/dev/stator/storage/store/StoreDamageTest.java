package dev.stator.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Faults;
import dev.stator.runtime.diagnostics.SystemError;
import dev.stator.runtime.file.DurableFile;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.StoredPosition;
import dev.stator.storage.store.file.StoreFiles;
import dev.stator.testing.ExtendedInSoak;
import dev.stator.testing.FileDamage;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/** A damaged store, base or snapshot opens with all of its files, or is reported as damaged. */
@ExtendedInSoak
class StoreDamageTest {
  private static final int FLUSHES = 3;

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(16 << 20, 8 << 20);

  @AfterEach
  void close() {
    resources.close();
  }

  @Slow
  @ParameterizedTest
  @ValueSource(strings = {"store", "checkpoint", "reopened"})
  void anEarlierStateNeverOpens(String kind) throws IOException {
    try (var store = filledStore()) {
      store.checkpoint(root.resolve("checkpoint"));
      store.checkpoint(root.resolve("reopened"));
    }
    PartitionStore.openChild(root.resolve("reopened"), resources).close();
    var random = new Random(Seeds.get());
    for (Path file : files(root.resolve(kind))) {
      for (var damage : FileDamage.values()) {
        damage.apply(copyStoreOf(file), random);
        assertCompleteOrDamaged(damage + " " + file);
      }
    }
    var manifest = find(root.resolve(kind), "MANIFEST");
    for (int length = 0; length < Files.size(manifest); length += Tier.choose(23, 1)) {
      FileDamage.TRUNCATE.applyAt(copyStoreOf(manifest), length);
      assertCompleteOrDamaged("a MANIFEST of " + length + " bytes");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aRunningStoreDoesNotCopyADamagedManifest(FileDamage damage) throws IOException {
    try (var store = filledStore()) {
      damage.applyAt(find(root.resolve("store"), "MANIFEST"), 100);
      assertTrue(StoreFiles.isDamage(assertThrows(StoreException.class, store::checkFiles)));
      assertTrue(
          StoreFiles.isDamage(
              assertThrows(StoreException.class, () -> store.checkpoint(root.resolve("copy")))));
    }
  }

  @Test
  void aManifestOfSeveralBlocksIsAccepted() throws IOException {
    long index = FLUSHES;
    try (var store = filledStore()) {
      while (Files.size(find(root.resolve("store"), "MANIFEST")) < 40_000) {
        flushAt(store, ++index);
      }
      store.checkpoint(root.resolve("copy"));
    }
    try (var copy = PartitionStore.open(root.resolve("copy"), resources)) {
      assertEquals(index, copy.position().index());
    }
  }

  /** The node reads the name of the file, and a full disk, from the text of RocksDB's errors. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void errorsOfRocksDbAreClassified() throws IOException {
    var full = failedWrite(Files.createSymbolicLink(root.resolve("1.sst"), Path.of("/dev/full")));
    assertTrue(SystemError.NO_SPACE.isCauseOf(full), full.toString());

    var loop = failedWrite(Files.createSymbolicLink(root.resolve("2.sst"), root.resolve("2.sst")));
    assertTrue(StoreFiles.isIoError(loop) && !StoreFiles.isDamage(loop), loop.toString());
    assertTrue(Faults.describe(loop).contains("2.sst"), loop.toString());

    var missing = failedWrite(root.resolve("missing/3.sst"));
    assertTrue(StoreFiles.isDamage(missing) && !StoreFiles.isIoError(missing), missing.toString());
  }

  private static StoreException failedWrite(Path file) {
    try (var env = new EnvOptions();
        var options = new Options();
        var writer = new SstFileWriter(env, options)) {
      var failure =
          assertThrows(
              RocksDBException.class,
              () -> {
                writer.open(file.toString());
                writer.put(new byte[1], new byte[1]);
                writer.finish();
              });
      return new StoreException("the store cannot be flushed", failure);
    }
  }

  /** Compactions are paused, so the files of earlier states still exist. */
  private PartitionStore filledStore() throws IOException {
    var store = PartitionStore.open(root.resolve("store"), resources);
    store.prepareSplit();
    for (int index = 1; index <= FLUSHES; index++) {
      flushAt(store, index);
    }
    store.checkFiles();
    return store;
  }

  private static void flushAt(PartitionStore store, long index) {
    store.pass(new StoredPosition(1, index, index, index, 0));
    store.flush();
  }

  private void assertCompleteOrDamaged(String description) {
    try (var store = PartitionStore.open(root.resolve("damaged"), resources)) {
      assertEquals(FLUSHES, store.position().index(), description);
    } catch (IOException | StoreException e) {
      assertTrue(StoreFiles.isDamage(e), description + ": " + e);
    }
  }

  /** Copies a store, and returns the copy of one of its files. */
  private Path copyStoreOf(Path file) throws IOException {
    var copy = root.resolve("damaged");
    DurableFile.delete(copy);
    Files.createDirectory(copy);
    for (Path each : files(file.getParent())) {
      Files.copy(each, copy.resolve(each.getFileName()));
    }
    return copy.resolve(file.getFileName());
  }

  private static Path find(Path store, String prefix) throws IOException {
    return files(store).stream()
        .filter(file -> file.getFileName().toString().startsWith(prefix))
        .toList()
        .getLast();
  }

  private static List<Path> files(Path store) throws IOException {
    try (var files = Files.list(store)) {
      return files.sorted().toList();
    }
  }
}
