package dev.stator.archive.tablebackup;

import dev.stator.archive.cut.Base;
import dev.stator.archive.cut.ChunkCursor;
import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.key.KeyRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the files to verify in batches that fit in memory. The change files are in the last batch.
 * Not thread-safe.
 *
 * <p>A base without pages is one batch, so the positions that earlier releases have stored stay
 * valid.
 */
public final class FileBatches {
  private static final int CHUNKS_MAX = 4_096;

  private final ArchiveKey key;
  private final ChunkCursor chunks;
  private final List<FileRef> changes;
  private final long count;
  private long returned;

  public FileBatches(
      ArchiveKey key, Base base, List<FileRef> changes, ObjectStore store, ArchiveKeys keys)
      throws IOException {
    boolean paged = !base.pages().isEmpty();
    this.key = key;
    // Opening a key can call its provider, and only pages need it.
    this.chunks = new ChunkCursor(base, KeyRange.ALL, store, paged ? keys.open(key) : FileKey.NONE);
    this.changes = changes;
    this.count = paged ? Math.ceilDiv(base.chunkCount(), CHUNKS_MAX) : 1;
  }

  /** Lists the files of a snapshot, and fails if its base is incomplete. */
  public static FileBatches of(Snapshot snapshot, ObjectStore store, ArchiveKeys keys)
      throws IOException {
    snapshot.base().requireComplete();
    return new FileBatches(snapshot.key(), snapshot.base(), snapshot.changes(), store, keys);
  }

  /** Returns how often to call {@link #next}. */
  public long count() {
    return count;
  }

  /** Returns the next batch. The error for a missing or corrupt page names it. */
  public VerifyFiles next() throws IOException {
    boolean last = ++returned == count;
    var rowFiles = new ArrayList<FileRef>();
    while (last || rowFiles.size() < CHUNKS_MAX) {
      var chunk = chunks.next();
      if (chunk == null) {
        break;
      }
      rowFiles.add(chunk.file());
    }
    return new VerifyFiles(key, rowFiles, last ? changes : List.of());
  }
}
