package dev.stator.storage.gsi.propagation;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.storage.gsi.DeferredQueue;
import dev.stator.storage.row.StoredRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The key ranges under which a sender's rows are sent. Targets keep a watermark for each source
 * range, so senders that advance independently must use disjoint ranges.
 */
public record SourceRanges(long rangeEpoch, NavigableMap<Bytes, KeyRange> byStart) {
  /** Returns the partition's range without the deferred slices. */
  public static SourceRanges shared(StoredRange partition, Set<Integer> deferredSlices) {
    var byStart = new TreeMap<Bytes, KeyRange>();
    byStart.put(partition.start(), partition.keys());
    for (int sliceId : deferredSlices) {
      var slice = DeferredQueue.itemsOf(sliceId).intersection(partition.keys());
      if (slice != null) {
        var around = Objects.requireNonNull(byStart.floorEntry(slice.start())).getValue();
        byStart.remove(around.start());
        around.minus(slice).forEach(rest -> byStart.put(rest.start(), rest));
      }
    }
    return new SourceRanges(partition.rangeEpoch(), byStart);
  }

  /** Returns the partition's part of a deferred slice. */
  public static SourceRanges slice(StoredRange partition, int sliceId) {
    var byStart = new TreeMap<Bytes, KeyRange>();
    var slice = DeferredQueue.itemsOf(sliceId).intersection(partition.keys());
    if (slice != null) {
      byStart.put(slice.start(), slice);
    }
    return new SourceRanges(partition.rangeEpoch(), byStart);
  }

  /** Groups rows by the range of their item, keeping their order. */
  Map<KeyRange, List<GsiBatch.Row>> group(List<GsiBatch.Row> rows) {
    if (byStart.size() == 1) {
      return Map.of(byStart.firstEntry().getValue(), rows);
    }
    var groups = new LinkedHashMap<KeyRange, List<GsiBatch.Row>>();
    for (var row : rows) {
      var range = Objects.requireNonNull(byStart.floorEntry(row.baseRow())).getValue();
      groups.computeIfAbsent(range, _ -> new ArrayList<>()).add(row);
    }
    return Collections.unmodifiableMap(groups);
  }
}
