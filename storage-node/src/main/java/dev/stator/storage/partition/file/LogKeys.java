package dev.stator.storage.partition.file;

import dev.stator.runtime.file.MirroredFile;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.ValueCodec;
import dev.stator.storage.store.file.ReplicaFolder;
import java.io.IOException;

/**
 * Knows the oldest version of the cluster key that a replica's Raft log may need. Key IDs increase,
 * and {@link ValueCodec#NO_KEY} stands for plain entries. Thread-safe.
 *
 * <p>The ID is kept as text in the replica's file {@code log-key}, which no snapshot copies. A
 * replica without that file may have plain entries. The ID falls before an older entry is applied,
 * and rises only after a purge. Entries that are not applied yet are not covered.
 */
public final class LogKeys {
  private final MirroredFile file;
  private int oldestKeyId = ValueCodec.NO_KEY;

  /** The last index of the purge in progress, and the oldest key after that index. */
  private long purgeIndex = Long.MAX_VALUE;

  private int oldestAfterPurge;
  private long seenIndex = -1;

  public LogKeys(ReplicaFolder folder) {
    this.file = MirroredFile.ofReplica(folder.root().resolve("log-key"));
  }

  /**
   * @param newLog whether the replica was created on an encrypting node and has applied nothing
   */
  public synchronized void open(boolean newLog, int currentKeyId) throws IOException {
    if (file.exists()) {
      String text = file.readString().strip();
      oldestKeyId = text.matches("\\d{1,9}") ? Integer.parseInt(text) : ValueCodec.NO_KEY;
    } else if (newLog) {
      store(currentKeyId);
    }
  }

  public synchronized int oldestKeyId() {
    return oldestKeyId;
  }

  public synchronized void applying(long index, int keyId) {
    seenIndex = index;
    if (index > purgeIndex) {
      oldestAfterPurge = Math.min(oldestAfterPurge, keyId);
    }
    if (keyId < oldestKeyId) {
      store(keyId);
    }
  }

  /** Starts a purge of all entries up to {@code lastIndex}. Returns the last index to remove. */
  public synchronized long beginPurge(int currentKeyId, long lastIndex) {
    purgeIndex = Math.max(lastIndex, seenIndex);
    oldestAfterPurge = currentKeyId;
    return purgeIndex;
  }

  /** Records that no file has an entry up to the index that {@link #beginPurge} returned. */
  public synchronized void endPurge() {
    purgeIndex = Long.MAX_VALUE;
    if (oldestAfterPurge != oldestKeyId) {
      store(oldestAfterPurge);
    }
  }

  private void store(int keyId) {
    try {
      file.write(keyId + "\n", /* fsync= */ true);
      oldestKeyId = keyId;
    } catch (IOException e) {
      throw new StoreException("the file " + file + " cannot be written", e);
    }
  }
}
