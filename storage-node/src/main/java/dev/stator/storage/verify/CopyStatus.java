package dev.stator.storage.verify;

import dev.stator.runtime.file.DurableFile;
import dev.stator.storage.store.file.ReplicaFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Whether a replica is a copy that no comparison has confirmed (INV-7). A snapshot also copies what
 * is wrong in its source, so the two must not outvote a third replica. Thread-safe.
 *
 * <p>The marker file is created before a snapshot is installed, and deleted when the rows are
 * confirmed. The running digest is confirmed much sooner, which makes the marker non-empty.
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
    digestUnconfirmed = rowsUnconfirmed && marker.toFile().length() == 0;
  }

  public boolean rowsUnconfirmed() {
    return rowsUnconfirmed;
  }

  public boolean digestUnconfirmed() {
    return digestUnconfirmed;
  }

  public synchronized void confirmDigest() throws IOException {
    if (digestUnconfirmed) {
      DurableFile.replace(marker, new byte[] {1});
    }
    digestUnconfirmed = false;
  }

  synchronized void confirmRows() throws IOException {
    Files.deleteIfExists(marker);
    rowsUnconfirmed = false;
    digestUnconfirmed = false;
  }
}
