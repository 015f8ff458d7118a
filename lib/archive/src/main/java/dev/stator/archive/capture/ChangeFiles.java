package dev.stator.archive.capture;

import dev.stator.archive.file.Change;
import dev.stator.archive.file.ChangeFileWriter;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sorts changes in batches of bounded size, and writes each batch as one file, unless it has a
 * {@link BatchMerger}. Not thread-safe.
 */
public final class ChangeFiles {
  /** Includes an estimate of the objects that hold a change. */
  static final long BATCH_BYTES_MAX = 4 << 20;

  private static final int CHANGE_OVERHEAD_BYTES = 200;
  static final Comparator<Change> ORDER =
      Comparator.comparing(Change::key).thenComparingLong(Change::version);

  private final ObjectStore store;
  private final String prefix;
  private final FileKey key;
  private final @Nullable BatchMerger merger;
  private final List<Change> batch = new ArrayList<>();
  private final List<FileRef> files = new ArrayList<>();
  private long batchBytes;

  public ChangeFiles(ObjectStore store, String prefix, FileKey key) {
    this(store, prefix, key, null);
  }

  ChangeFiles(ObjectStore store, String prefix, FileKey key, @Nullable BatchMerger merger) {
    this.store = store;
    this.prefix = prefix;
    this.key = key;
    this.merger = merger;
  }

  /** Returns the size of the change's key and images. The change must not be a view of a block. */
  public int add(Change change) throws IOException {
    int bytes = change.key().length() + length(change.before()) + length(change.after());
    batch.add(change);
    batchBytes += bytes + CHANGE_OVERHEAD_BYTES;
    if (batchBytes >= BATCH_BYTES_MAX) {
      flush(/* last= */ false);
    }
    return bytes;
  }

  public List<FileRef> finish() throws IOException {
    flush(/* last= */ true);
    return List.copyOf(files);
  }

  private void flush(boolean last) throws IOException {
    batch.sort(ORDER);
    if (merger != null && !(last && merger.isEmpty())) {
      merger.add(batch);
      batch.clear(); // frees the memory for the merge
      if (last || merger.isFull()) {
        files.add(merger.mergeTo(store, prefix));
      }
    } else if (!batch.isEmpty()) {
      files.add(write(batch, store, prefix, key));
      batch.clear();
    }
    batchBytes = 0;
  }

  static FileRef write(List<Change> sorted, ObjectStore store, String prefix, FileKey key)
      throws IOException {
    try (var writer = new ChangeFileWriter(store, prefix, key)) {
      for (var change : sorted) {
        writer.add(change);
      }
      return writer.finish();
    }
  }

  private static int length(@Nullable Bytes image) {
    return image == null ? 0 : image.length();
  }
}
