package dev.stator.storage.partition.file;

import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.runtime.file.DurableFile;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.row.StoredPosition;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.file.ReplicaFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens the store in a replica's directory, or replaces it with a fetched snapshot. */
public final class StoreOpener {
  private final ReplicaEnvironment environment;
  private final ReplicaFolder folder;

  public StoreOpener(ReplicaEnvironment environment) {
    this.environment = environment;
    this.folder = environment.folder();
  }

  /**
   * Opens whichever store is further ahead, because a crash may have interrupted the installation
   * of a snapshot.
   */
  public PartitionStore open() throws IOException {
    folder.undoAdoption();
    return fetchedIsAhead() ? openFetched() : openCurrent();
  }

  /**
   * The log may already be truncated to continue after the snapshot, which would leave a gap
   * without it.
   */
  private boolean fetchedIsAhead() throws IOException {
    return Files.exists(folder.fetched())
        && positionOf(folder.fetched()).index() > positionOf(folder.current()).index();
  }

  private StoredPosition positionOf(Path store) throws IOException {
    try (var opened = PartitionStore.open(store, environment.resources())) {
      return opened.position();
    }
  }

  public PartitionStore openFetched() throws IOException {
    folder.importBases(folder.fetched());
    folder.adopt(folder.fetched());
    return openCurrent();
  }

  private PartitionStore openCurrent() throws IOException {
    folder.removeLeftovers();
    return PartitionStore.open(folder.current(), environment.resources());
  }

  /** Fetches another replica's store and returns its position. */
  public LogPosition fetch(Peer source) throws IOException {
    environment.snapshots().fetch(environment.partitionId(), source, folder.incoming());
    folder.deleteFetched();
    try {
      DurableFile.rename(folder.incoming(), folder.fetched());
      return checkFetched();
    } catch (IOException | RuntimeException e) {
      try {
        folder.deleteFetched(); // if damaged, it would keep the intact store from opening
      } catch (IOException notDeleted) {
        e.addSuppressed(notDeleted);
      }
      throw e;
    }
  }

  private LogPosition checkFetched() throws IOException {
    try (var fetched = PartitionStore.open(folder.fetched(), environment.resources())) {
      var position = fetched.position();
      if (fetched.range() == null) {
        throw new IOException(
            "the snapshot of partition " + environment.partitionId() + " contains an empty store");
      }
      return new LogPosition(position.term(), position.index());
    }
  }
}
