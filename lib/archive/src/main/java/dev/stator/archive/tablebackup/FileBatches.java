package dev.stator.archive.tablebackup;

import dev.stator.archive.cut.Base;
import dev.stator.archive.cut.ChangeList;
import dev.stator.archive.cut.ChunkCursor;
import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.key.KeyRange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Lists the files to verify in batches that fit in memory. Change files are in the base's last
 * batch, or follow it with one batch for each page of their lists. Not thread-safe.
 *
 * <p>A base without pages is one batch, so the positions that earlier releases have stored stay
 * valid.
 */
public final class FileBatches {
  private static final int CHUNKS_MAX = 4_096;

  private final ArchiveKey key;
  private final ChunkCursor chunks;
  private final List<FileRef> changes;
  private final Deque<ChangeList> lists;
  private final ObjectStore store;
  private final FileKey fileKey;
  private final long baseBatches;
  private final long count;
  private long returned;
  private int nextPage;

  public FileBatches(
      ArchiveKey key, Base base, List<FileRef> changes, ObjectStore store, ArchiveKeys keys)
      throws IOException {
    this(key, base, changes, List.of(), store, keys);
  }

  FileBatches(Snapshot snapshot, ObjectStore store, ArchiveKeys keys) throws IOException {
    this(snapshot.key(), snapshot.base(), snapshot.changes(), snapshot.changeLists(), store, keys);
  }

  private FileBatches(
      ArchiveKey key,
      Base base,
      List<FileRef> changes,
      List<ChangeList> lists,
      ObjectStore store,
      ArchiveKeys keys)
      throws IOException {
    boolean paged = !base.pages().isEmpty();
    this.key = key;
    this.store = store;
    // Opening a key can call its provider, and only pages need it.
    this.fileKey = paged || !lists.isEmpty() ? keys.open(key) : FileKey.NONE;
    this.chunks = new ChunkCursor(base, KeyRange.ALL, store, fileKey);
    this.changes = changes;
    this.lists = new ArrayDeque<>(lists);
    this.baseBatches = paged ? Math.ceilDiv(base.chunkCount(), CHUNKS_MAX) : 1;
    this.count = baseBatches + lists.stream().mapToLong(ChangeList::pages).sum();
  }

  /** Lists the files of a snapshot, and fails if its base is incomplete. */
  public static FileBatches of(Snapshot snapshot, ObjectStore store, ArchiveKeys keys)
      throws IOException {
    snapshot.base().requireComplete();
    return new FileBatches(snapshot, store, keys);
  }

  /** Returns how often to call {@link #next}. */
  public long count() {
    return count;
  }

  /** Returns the next batch. The error for a missing or corrupt page names it. */
  public VerifyFiles next() throws IOException {
    if (++returned > baseBatches) {
      if (nextPage == lists.element().pages()) {
        lists.remove();
        nextPage = 0;
      }
      return new VerifyFiles(key, List.of(), lists.element().read(nextPage++, store, fileKey));
    }
    boolean last = returned == baseBatches;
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
