package dev.stator.chaos.sim.node;

import dev.stator.model.Bytes;
import dev.stator.model.version.ClusterVersion;
import dev.stator.runtime.file.DurableFile;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.StoredLong;
import dev.stator.storage.row.StoredPosition;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.file.ReplicaFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The folders of simulated replicas. They are in a memory file system if there is one: fsync would
 * take most of the time and test nothing, because a crash is simulated by discarding unflushed
 * data. A new replica is a copy of an empty store.
 */
public final class SimulatedDisk implements AutoCloseable {
  private static final Path MEMORY = Path.of("/dev/shm");
  public static final StoredRange EVERYTHING = new StoredRange(Bytes.EMPTY, null, 1);

  private final Path root;
  private final StoreResources resources;
  private final AtomicLong trials = new AtomicLong();

  private SimulatedDisk(Path root, StoreResources resources) {
    this.root = root;
    this.resources = resources;
  }

  public static SimulatedDisk open() throws IOException {
    var root =
        Files.isWritable(MEMORY)
            ? Files.createTempDirectory(MEMORY, "stator-sim-")
            : Files.createTempDirectory("stator-sim-");
    var resources = StoreResources.open(64 << 20, 64 << 20);
    var disk = new SimulatedDisk(root, resources);
    for (int version = ClusterVersion.OLDEST; version <= ClusterVersion.LATEST; version++) {
      disk.createEmptyStore(version);
    }
    return disk;
  }

  private void createEmptyStore(int semanticsVersion) throws IOException {
    var folder = emptyStore(semanticsVersion);
    PartitionStateMachine.initialise(folder, resources, EVERYTHING);
    if (semanticsVersion > ClusterVersion.OLDEST) {
      try (var store = PartitionStore.open(folder.current(), resources)) {
        var batch = store.begin(0);
        batch.put(CoreFamilies.SEMANTICS_VERSION, StoredLong.encode(semanticsVersion));
        store.commit(batch, StoredPosition.NONE);
        store.flush();
      }
    }
  }

  private ReplicaFolder emptyStore(int semanticsVersion) {
    return new ReplicaFolder(root.resolve("empty-" + semanticsVersion));
  }

  StoreResources resources() {
    return resources;
  }

  public Path newFolder() {
    return root.resolve("trial-" + trials.incrementAndGet());
  }

  /**
   * Gives a new replica of the first partition an empty store, because it may replay the whole log.
   */
  void initialiseOnce(ReplicaFolder folder, int semanticsVersion) {
    var marker = folder.root().resolve("initialised");
    try {
      if (!Files.exists(marker)) {
        folder.delete();
        copyEmptyStore(folder, semanticsVersion);
        Files.createFile(marker);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void copyEmptyStore(ReplicaFolder folder, int semanticsVersion) throws IOException {
    var empty = emptyStore(semanticsVersion).current();
    Files.createDirectories(folder.current());
    try (var files = Files.newDirectoryStream(empty)) {
      for (Path file : files) {
        var name = String.valueOf(file.getFileName());
        if (!name.equals("LOCK") && !name.startsWith("LOG")) {
          Files.copy(file, folder.current().resolve(name));
        }
      }
    }
  }

  @Override
  public void close() {
    resources.close();
    deleteFiles();
  }

  /** Also called from a shutdown hook. */
  public void deleteFiles() {
    try {
      DurableFile.delete(root);
    } catch (IOException inUse) {
      System.err.println("could not delete " + root);
    }
  }
}
