package dev.stator.storage.gsi;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.log.LogCommand.IndexSource;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import java.util.Collection;
import java.util.List;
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
 */
final class GsiSources {
  private final TreeMap<Bytes, StoredGsiSource> byStart;

  GsiSources(PartitionStore store) {
    this.byStart = new TreeMap<>(GsiRows.sources(store));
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
    for (var mine : List.copyOf(byStart.values())) {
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
    byStart.put(sender.range().start(), sender);
    batch.put(GsiRows.SOURCE, GsiRows.SOURCE.key(sender.range().start()), sender.encode());
  }

  private List<StoredGsiSource> overlapping(KeyRange range) {
    return range.overlapping(byStart, StoredGsiSource::range);
  }

  private static boolean covers(KeyRange range, KeyRange part) {
    return range.equals(part) || part.minus(range).isEmpty();
  }
}
