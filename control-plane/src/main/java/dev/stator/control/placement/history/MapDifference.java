package dev.stator.control.placement.history;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.history.HistoryRecord.BoundaryChange;
import dev.stator.model.history.UsageKey;
import java.util.ArrayList;
import java.util.List;

/** Finds the changes between two cluster maps that the history records. */
@SuppressWarnings("ReferenceEquality") // Maps share the parts that did not change.
final class MapDifference {
  private static final int KEY_BYTES_MAX = 64;

  private MapDifference() {}

  static boolean partitionsChanged(ClusterImage before, ClusterImage after) {
    return before.partitions() != after.partitions();
  }

  /** Returns the splits and merges. The first partitions of a cluster are neither. */
  static List<BoundaryChange> boundaries(ClusterImage before, ClusterImage after, long millis) {
    var changes = new ArrayList<BoundaryChange>();
    if (partitionsChanged(before, after)) {
      addMissing(before, after, /* split= */ false, millis, changes);
      addMissing(after, before, /* split= */ true, millis, changes);
    }
    return changes;
  }

  /** Adds a change for each partition whose start lies inside another partition in one map. */
  private static void addMissing(
      ClusterImage with,
      ClusterImage without,
      boolean split,
      long millis,
      List<BoundaryChange> changes) {
    var others = without.partitions().values().iterator();
    var other = others.hasNext() ? others.next() : null;
    for (var right : with.partitions().values()) {
      while (other != null && other != right && other.start().compareTo(right.start()) < 0) {
        other = others.hasNext() ? others.next() : null;
      }
      if (other == right) {
        other = others.hasNext() ? others.next() : null;
        continue;
      }
      var left =
          without.partition(right.partitionId()) == null
              ? without.partitionOf(right.start())
              : null;
      if (left != null && !left.start().equals(right.start())) {
        changes.add(
            new BoundaryChange(
                millis, split, left.partitionId(), right.partitionId(), startOf(right)));
      }
    }
  }

  private static Bytes startOf(PartitionRecord partition) {
    var start = partition.start();
    return Bytes.wrap(start.slice(0, Math.min(start.length(), KEY_BYTES_MAX)).toArray());
  }

  /** Returns the global indexes that were added to existing tables. */
  static List<UsageKey> addedIndexes(ClusterImage before, ClusterImage after) {
    var added = new ArrayList<UsageKey>();
    if (before.tables() != after.tables()) {
      after
          .tables()
          .forEach((key, table) -> {
            var schema = table.schema();
            var earlier = schema.hasGlobalIndexes() ? before.tables().get(key) : null;
            if (earlier != null && earlier.schema().tableId() == schema.tableId()) {
              schema.globalIndexes().stream()
                  .filter(index -> earlier.schema().globalIndex(index.id()) == null)
                  .forEach(index -> added.add(new UsageKey(schema.tableId(), index.name())));
            }
          });
    }
    return added;
  }
}
