package dev.stator.rpc.node;

import java.util.Map;
import java.util.function.LongPredicate;

/** Keeps a map by partition ID from growing with every split and merge. Thread-safe. */
public final class MergedPartitionPruner {
  private static final int SIZE_MIN = 16;

  private final Map<Long, ?> byPartition;
  private volatile int pruneSize = SIZE_MIN;

  /**
   * @param byPartition a concurrent map whose entries may be lost
   */
  public MergedPartitionPruner(Map<Long, ?> byPartition) {
    this.byPartition = byPartition;
  }

  /**
   * Call before adding an entry. Removes the merged partitions whenever the map has doubled.
   *
   * @param exists whether the cluster map has the partition with an ID
   */
  public void pruneIfLarge(LongPredicate exists) {
    if (byPartition.size() >= pruneSize) {
      byPartition.keySet().removeIf(id -> !exists.test(id));
      pruneSize = Math.max(SIZE_MIN, 2 * byPartition.size());
    }
  }
}
