package dev.stator.storage.vector;

import dev.stator.model.Bytes;
import dev.stator.model.expression.ConditionEvaluator;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.vector.VectorMatches;
import dev.stator.proto.vector.VectorSearch;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.vector.graph.GraphSearch;
import dev.stator.storage.vector.index.IndexSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * One search of one replica's index.
 *
 * <p>The index only proposes candidates. Each is read from the store, tested against the condition
 * and scored from its current vector. A candidate whose item has changed since it was indexed does
 * not count towards the results needed, because it may have displaced a better one. Ranges that the
 * index has not verified are scanned in the store, if they are small enough.
 */
final class PartitionSearch {
  /** The most that a search scans. This is twice what the balancer's merges copy by default. */
  private static final long SCAN_BYTES_MAX = 128 << 20;

  /** A node runs one larger scan at a time, so that its other indexes stay fast. */
  private static final long SMALL_SCAN_BYTES_MAX = 8 << 20;

  private static final int CANDIDATES_MAX = 1 << 17;

  private final IndexSource source;
  private final VectorSearch search;
  private final List<KeyRange> wanted;
  private final Semaphore largeScans;
  private final float[] vector;
  private final TopMatches best;
  private int unchangedMatches;
  private long examinedBytes;

  /**
   * @param wanted the requested keys that the partition holds
   */
  PartitionSearch(
      IndexSource source, VectorSearch search, List<KeyRange> wanted, Semaphore largeScans) {
    this.largeScans = largeScans;
    this.source = source;
    this.search = search;
    this.wanted = wanted;
    this.vector = search.floats();
    this.best = new TopMatches(search, source.definition().distance());
  }

  /** Returns null if the index is too incomplete for a full answer. */
  @Nullable VectorMatches run(LocalIndex.View view, KeyRange partition) throws IOException {
    var unverified = new ArrayList<KeyRange>();
    var verified = wanted;
    for (var range : view.unverified()) {
      unverified.addAll(Ranges.within(wanted, range));
      verified = Ranges.without(verified, range);
    }
    var snapshot = view.snapshot();
    return scan(unverified) && (snapshot == null || searchIndex(snapshot, verified))
        ? new VectorMatches(best.matches(), examinedBytes, partition)
        : null;
  }

  private boolean scan(List<KeyRange> ranges) {
    long estimate = 0;
    for (var range : ranges) {
      estimate += source.store().approximateBytes(CoreFamilies.ITEM, range);
    }
    if (estimate <= SMALL_SCAN_BYTES_MAX) {
      return scanItems(ranges);
    }
    if (estimate > SCAN_BYTES_MAX || !largeScans.tryAcquire()) {
      return false;
    }
    try {
      return scanItems(ranges);
    } finally {
      largeScans.release();
    }
  }

  private boolean scanItems(List<KeyRange> ranges) {
    for (var range : ranges) {
      source.scan(
          range,
          (key, item) -> {
            offer(key, item);
            return examinedBytes <= SCAN_BYTES_MAX;
          });
    }
    return examinedBytes <= SCAN_BYTES_MAX;
  }

  /** Filtering by key reads all keys, so only a repeated search does it. */
  private boolean searchIndex(IndexSnapshot snapshot, List<KeyRange> ranges) throws IOException {
    int first = Math.max(GraphSearch.CANDIDATES_MIN, 2 * search.topK());
    for (int count = first; count <= CANDIDATES_MAX; count *= 4) {
      var candidates =
          snapshot.nearest(vector, count, search.condition(), count == first ? null : ranges);
      examinedBytes += candidates.examinedBytes();
      unchangedMatches = 0;
      if (candidates.take(entry -> !Ranges.contain(ranges, entry.key()) || check(entry))) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether more candidates are needed. */
  private boolean check(IndexSnapshot.Stored entry) {
    var item = source.item(entry.key());
    if (item != null
        && offer(entry.key(), item)
        && source.fingerprint(item) == entry.fingerprint()) {
      unchangedMatches++;
    }
    return unchangedMatches < search.topK();
  }

  /** Returns whether the item is indexed and satisfies the condition. */
  private boolean offer(Bytes key, Bytes item) {
    examinedBytes += item.length();
    var condition = search.condition();
    if (condition != null && !ConditionEvaluator.holds(condition, item)) {
      return false;
    }
    float[] stored = source.vector(item);
    if (stored != null) {
      best.offer(key, source.definition().distance().score(vector, stored), item);
    }
    return stored != null;
  }
}
