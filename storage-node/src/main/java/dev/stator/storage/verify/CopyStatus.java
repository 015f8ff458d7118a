package dev.stator.storage.verify;

import dev.stator.storage.store.file.ReplicaFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Whether a replica is a copy that no comparison has confirmed (INV-7). A snapshot also copies what
 * is wrong in its source, so the two must not outvote a third replica. Thread-safe.
 *
 * <p>The marker file is created before a snapshot is installed, and deleted when the rows are
 * confirmed. The running digest is confirmed much sooner, and again after each restart.
 */
public final class CopyStatus {
  private final Path marker;
  private volatile boolean rowsUnconfirmed;
  private volatile boolean digestUnconfirmed;

  public CopyStatus(ReplicaFolder folder) {
    this.marker = folder.copied();
  }

  /** Reads the marker, for a store that was just opened. */
  public synchronized void reset() {
    rowsUnconfirmed = Files.exists(marker);
    digestUnconfirmed = rowsUnconfirmed;
  }

  public boolean rowsUnconfirmed() {
    return rowsUnconfirmed;
  }

  public boolean digestUnconfirmed() {
    return digestUnconfirmed;
  }

  public synchronized void confirmDigest() {
    digestUnconfirmed = false;
  }

  synchronized void confirmRows() throws IOException {
    Files.deleteIfExists(marker);
    rowsUnconfirmed = false;
    digestUnconfirmed = false;
  }
}
