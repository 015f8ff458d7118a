package dev.stator.storage.gsi;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.IndexSource;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Records the latest sender of index rows for each source key range. The ranges do not overlap.
 *
 * <p>A sender is accepted only if it is later than every earlier sender for any part of its range.
 * Senders are ordered by range epoch (splits and merges), then term (leader changes), then
 * sequence. This rejects late duplicates, batches from a deposed leader, and a parent's batches for
 * its child's items.
 *
 * <p><b>Changes are not applied twice.</b> A source sends its changes in the order of their stamps,
 * which increase for each item even when it changes partition. Each range has a watermark: the
 * stamp up to which all changes are applied here. A new leader can therefore safely resend older
 * changes. The watermark of merged ranges is unknown, so there older changes can be applied again,
 * and a row can briefly return to an earlier state until the later changes are resent too.
 *
 * <p><b>Memory.</b> A table can have thousands of partitions, so only some senders are cached. The
 * cache includes all that the current entry has changed, which the store does not have yet.
 */
final class GsiSources {
  static final int CACHED_MAX = 128;

  private final PartitionStore store;
  private final TreeMap<Bytes, StoredGsiSource> byStart = new TreeMap<>();

  GsiSources(PartitionStore store) {
    this.store = store;
  }

  static void addPrefetchKeys(LogCommand command, Set<Bytes> keys) {
    if (command.body() instanceof LogCommand.IndexRows(var source, _)) {
      keys.add(Bytes.wrap(GsiRows.SOURCE.key(source.range().start())));
    }
  }

  /** Empties the cache if it is over its limit. Call it after an entry's last command. */
  void endEntry() {
    if (byStart.size() > CACHED_MAX) {
      byStart.clear();
    }
  }

  Collection<StoredGsiSource> cached() {
    return byStart.values();
  }

  /** Whether a sender is later than every earlier sender for any part of its range. */
  boolean accepts(IndexSource source) {
    var sender = StoredGsiSource.of(source);
    return overlapping(source.range()).stream().allMatch(sender::isLaterThan);
  }

  /**
   * Returns the stamp up to which all changes from a range are applied here, or 0 if it is unknown.
   */
  long watermark(KeyRange range) {
    var known = overlapping(range);
    return known.size() == 1 && covers(known.getFirst().range(), range)
        ? known.getFirst().through()
        : 0;
  }

  /**
   * Makes a sender the latest one for its range.
   *
   * @param all whether it has sent all changes for this partition up to its stamp
   */
  void accept(IndexSource source, boolean all, StoreBatch batch) {
    long known = watermark(source.range());
    replace(
        StoredGsiSource.of(source).through(all ? Math.max(source.through(), known) : known), batch);
  }

  /**
   * Adds the senders of a merged neighbour, keeping the later sender for each range. All watermarks
   * are reset, because the two partitions have applied different changes.
   */
  void merge(Collection<IndexSource> theirs, StoreBatch batch) {
    for (var mine : overlapping(KeyRange.ALL)) {
      put(mine.through(0), batch);
    }
    for (var each : theirs) {
      var other = StoredGsiSource.of(each).through(0);
      var remainders = List.of(other.range());
      for (var mine : overlapping(other.range())) {
        if (mine.isLaterThan(other)) {
          remainders =
              remainders.stream().flatMap(rest -> rest.minus(mine.range()).stream()).toList();
        }
      }
      remainders.forEach(rest -> replace(other.of(rest), batch));
    }
  }

  private void replace(StoredGsiSource sender, StoreBatch batch) {
    for (var earlier : overlapping(sender.range())) {
      byStart.remove(earlier.range().start());
      batch.delete(GsiRows.SOURCE, GsiRows.SOURCE.key(earlier.range().start()));
      for (var rest : earlier.range().minus(sender.range())) {
        put(earlier.of(rest), batch);
      }
    }
    put(sender, batch);
  }

  private void put(StoredGsiSource sender, StoreBatch batch) {
    // The keys of a command are views of its log entry, which the cache must not retain.
    var start = Bytes.wrap(sender.range().start().toArray());
    byte[] value = sender.encode();
    byStart.put(start, StoredGsiSource.decode(start, value));
    batch.put(GsiRows.SOURCE, GsiRows.SOURCE.key(start), value);
  }

  private List<StoredGsiSource> overlapping(KeyRange range) {
    var known = cachedIn(range);
    if (known.size() == 1 && covers(known.getFirst().range(), range)) {
      return known;
    }
    for (var stored : storedIn(range)) {
      // A changed row is replaced by cached ones that cover its whole range.
      if (cachedIn(stored.range()).isEmpty()) {
        byStart.put(stored.range().start(), stored);
      }
    }
    return cachedIn(range);
  }

  private List<StoredGsiSource> cachedIn(KeyRange range) {
    return range.overlapping(byStart, StoredGsiSource::range);
  }

  /** Returns at least the stored senders that overlap a range. A known range needs no cursor. */
  private List<StoredGsiSource> storedIn(KeyRange range) {
    byte[] key = GsiRows.SOURCE.key(range.start());
    var same = store.get(key, value -> StoredGsiSource.decode(RowFamily.suffix(key), value));
    if (same != null && covers(same.range(), range)) {
      return List.of(same);
    }
    var found = new ArrayList<StoredGsiSource>();
    byte[] end = range.end() == null ? GsiRows.SOURCE.end() : GsiRows.SOURCE.key(range.end());
    try (var cursor = store.cursor(GsiRows.SOURCE, GsiRows.SOURCE.key(), end)) {
      boolean more = cursor.seekToLast();
      while (more) {
        var start = RowFamily.suffix(cursor.key());
        found.add(StoredGsiSource.decode(start, cursor.value()));
        more = start.compareTo(range.start()) > 0 && cursor.previous();
      }
    }
    return List.copyOf(found);
  }

  private static boolean covers(KeyRange range, KeyRange part) {
    return range.equals(part) || part.minus(range).isEmpty();
  }
}
