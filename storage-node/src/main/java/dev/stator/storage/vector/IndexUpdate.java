package dev.stator.storage.vector;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.storage.vector.index.IndexEntry;
import dev.stator.storage.vector.index.IndexFiles;
import dev.stator.storage.vector.index.IndexSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Bounded steps that make an index's files agree with the store. Only one thread at a time runs
 * them for an index.
 */
final class IndexUpdate {
  private static final int ITEMS_MAX = 4096;
  private static final int BYTES_MAX = 4 << 20;

  private final IndexSource source;
  private final Backlog backlog;
  private final IndexFiles files;
  private final LongAdder written;

  IndexUpdate(IndexSource source, Backlog backlog, IndexFiles files, LongAdder written) {
    this.source = source;
    this.backlog = backlog;
    this.files = files;
    this.written = written;
  }

  /** Indexes the current items of the oldest queued keys. Returns whether the batch was full. */
  boolean indexQueuedKeys() throws IOException {
    int items = 0;
    long bytes = 0;
    try (var snapshot = snapshot()) {
      for (; items < ITEMS_MAX && bytes < BYTES_MAX; items++) {
        var key = backlog.take();
        if (key == null) {
          break;
        }
        if (backlog.range().contains(key)) {
          var item = source.item(key);
          bytes += item == null ? 0 : item.length();
          update(key, item, snapshot.get(key));
        }
      }
    }
    files.refresh();
    boolean full = items == ITEMS_MAX || bytes >= BYTES_MAX;
    backlog.indexed(full);
    return full;
  }

  /** Compares the start of an unverified range with the store, and corrects the differences. */
  void reconcile(Backlog.Unverified next) throws IOException {
    var items = new TreeMap<Bytes, Bytes>();
    var bytes = new AtomicLong();
    source.scan(
        next.range(),
        (key, item) -> {
          items.put(key, item);
          return bytes.addAndGet(item.length()) < BYTES_MAX && items.size() < ITEMS_MAX;
        });
    boolean full = bytes.get() >= BYTES_MAX || items.size() >= ITEMS_MAX;
    var compared = full ? Ranges.through(next.range(), items.lastKey()) : next.range();
    var entries = list(compared);
    compared = covered(compared, entries);
    for (var entry : entries) {
      update(entry.key(), items.remove(entry.key()), entry);
    }
    for (var missing : items.entrySet()) {
      if (compared.contains(missing.getKey())) {
        update(missing.getKey(), missing.getValue(), null);
      }
    }
    files.refresh();
    backlog.verified(compared, next.generation());
  }

  /** Deletes the first entries of a range that the partition has given away. */
  void purge(Backlog.Unverified next) throws IOException {
    var entries = list(next.range());
    for (var entry : entries) {
      files.delete(entry.key());
    }
    files.refresh();
    backlog.purged(covered(next.range(), entries), next.generation());
  }

  private List<IndexSnapshot.Stored> list(KeyRange range) throws IOException {
    try (var snapshot = snapshot()) {
      return snapshot.list(range, ITEMS_MAX);
    }
  }

  /** Returns the part of a range for which a list has all entries. */
  private static KeyRange covered(KeyRange range, List<IndexSnapshot.Stored> entries) {
    return entries.size() < ITEMS_MAX ? range : Ranges.through(range, entries.getLast().key());
  }

  private void update(Bytes key, @Nullable Bytes item, IndexSnapshot.@Nullable Stored stored)
      throws IOException {
    IndexEntry entry = null;
    if (item != null) {
      long fingerprint = source.fingerprint(item);
      if (stored != null && stored.fingerprint() == fingerprint) {
        return;
      }
      entry = source.entry(key, item, fingerprint);
    }
    if (entry != null) {
      files.put(entry);
      written.increment();
    } else if (stored != null) {
      files.delete(key);
    }
  }

  private IndexSnapshot snapshot() throws IOException {
    return Objects.requireNonNull(files.snapshot(), "the index is closed");
  }
}
