package dev.stator.replication.ratis.disk;

import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The files of a group's {@code HistoryGuard}. If one is lost, the guard detects less, but the
 * replica's log and votes are not affected. Thread-safe.
 */
public final class HistoryFiles {
  private final Path history;
  private final Path conflict;
  private final Path uncheckedVote;
  private final boolean fsync;
  private boolean closed;

  public HistoryFiles(Path group, boolean fsync) {
    this.history = group.resolve("history");
    this.conflict = group.resolve("conflict");
    this.uncheckedVote = group.resolve("unchecked-vote");
    this.fsync = fsync;
  }

  /** Returns null if the file is missing or damaged. */
  public byte @Nullable [] readHistory() throws IOException {
    return Checksummed.read(history);
  }

  /** Overwrites the file in place, because it changes every second while the group is active. */
  public synchronized void writeHistory(byte[] content, boolean durable) throws IOException {
    if (closed) {
      return;
    }
    byte[] stored = Checksummed.wrap(content);
    try (var file = new RandomAccessFile(history.toFile(), "rw")) {
      file.write(stored);
      file.setLength(stored.length);
      if (durable && fsync) {
        file.getFD().sync();
      }
    }
  }

  public boolean hasHistory(byte[] content) throws IOException {
    return Arrays.equals(readHistory(), content);
  }

  public boolean hasConflict() {
    return Files.exists(conflict);
  }

  public synchronized void setConflict(boolean exists) throws IOException {
    if (set(conflict, exists) && fsync) {
      DurableFile.fsyncNewEntry(conflict);
    }
  }

  public boolean hasUncheckedVote() {
    return Files.exists(uncheckedVote);
  }

  /** Adds no fsync to an election. Storing the vote fsyncs the directory. */
  public synchronized void setUncheckedVote(boolean exists) throws IOException {
    var _ = set(uncheckedVote, exists);
  }

  /** Creates or deletes an empty file, and returns whether it did. */
  private boolean set(Path marker, boolean exists) throws IOException {
    if (closed || exists == Files.exists(marker)) {
      return false;
    }
    if (exists) {
      Files.createFile(marker);
    } else {
      Files.delete(marker);
    }
    return true;
  }

  /** Ends all writes, because the directory may now be deleted or opened again. */
  public synchronized void close() {
    closed = true;
  }
}
