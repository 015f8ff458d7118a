package dev.stator.archive.cut;

import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.RowFileReader;
import dev.stator.archive.file.RowFileWriter;
import dev.stator.archive.json.ArchiveJson;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The chunks or change files of a part. A long list is stored as a row file with one entry in each
 * row, so that it is encrypted, verified and streamed like the data.
 *
 * @param inline empty if the list is stored
 */
public record FileList<T>(List<T> inline, @Nullable FileRef stored) {
  private static final int INLINE_ENTRIES_MAX = 32;
  private static final int INLINE_BYTES_MAX = 4 << 10;

  public FileList {
    inline = List.copyOf(inline);
  }

  public boolean isEmpty() {
    return inline.isEmpty() && stored == null;
  }

  Cursor<T> open(Class<T> type, ObjectStore store, FileKey key) throws IOException {
    return new Cursor<>(
        type, inline.iterator(), stored == null ? null : new RowFileReader(store, stored, key));
  }

  /** Writes lists one after another. Not thread-safe. */
  static final class Writer<T> implements AutoCloseable {
    private final ObjectStore store;
    private final FileKey key;
    private final String prefix;
    private final List<T> pending = new ArrayList<>();
    private @Nullable RowFileWriter file;

    Writer(ObjectStore store, FileKey key, String prefix) {
      this.store = store;
      this.key = key;
      this.prefix = prefix;
    }

    void add(T entry) throws IOException {
      pending.add(entry);
      if (pending.size() > INLINE_ENTRIES_MAX) {
        var _ = storePending();
      }
    }

    /** Returns the list, and starts an empty one. */
    FileList<T> finish() throws IOException {
      FileList<T> list =
          file == null && ArchiveJson.write(pending).length <= INLINE_BYTES_MAX
              ? new FileList<>(pending, null)
              : new FileList<>(List.of(), storePending().finish());
      close();
      return list;
    }

    private RowFileWriter storePending() throws IOException {
      if (file == null) {
        file = new RowFileWriter(store, prefix + "list-", key);
      }
      for (T entry : pending) {
        var position = ByteBuffer.allocate(Long.BYTES).putLong(file.count()).array();
        file.add(Bytes.wrap(position), 0, Bytes.wrap(ArchiveJson.write(entry)));
      }
      pending.clear();
      return file;
    }

    @Override
    public void close() {
      pending.clear();
      if (file != null) {
        file.close();
        file = null;
      }
    }
  }

  /** Streams the entries of a list. Not thread-safe. */
  static final class Cursor<T> implements AutoCloseable {
    private final Class<T> type;
    private final Iterator<T> inline;
    private final @Nullable RowFileReader stored;

    private Cursor(Class<T> type, Iterator<T> inline, @Nullable RowFileReader stored) {
      this.type = type;
      this.inline = inline;
      this.stored = stored;
    }

    @Nullable T next() throws IOException {
      if (stored == null) {
        return inline.hasNext() ? inline.next() : null;
      }
      var row = stored.next();
      return row == null ? null : ArchiveJson.read(row.item().toArray(), type);
    }

    @Override
    public void close() throws IOException {
      if (stored != null) {
        stored.close();
      }
    }
  }
}
