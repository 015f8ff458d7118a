package dev.stator.control.core.metadata;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The number of replicas that the cluster map assigns to each node. It is derived from the map, and
 * is not stored.
 *
 * @param counts by node ID, without the nodes that have no replica
 */
public record ReplicasByNode(Map<String, Integer> counts) {
  public ReplicasByNode {
    counts = Map.copyOf(counts);
  }

  public static ReplicasByNode count(ClusterImage image) {
    var counts = new HashMap<String, Integer>();
    image.partitions().values().forEach(partition -> add(counts, partition, 1));
    return new ReplicasByNode(counts);
  }

  /** Returns the counts of the next map. It reads only the partitions that the delta changes. */
  public ReplicasByNode updated(ClusterImage before, ClusterImage.Delta delta, ClusterImage after) {
    var changedIds = new HashSet<>(delta.removedPartitions());
    delta.partitions().forEach(partition -> changedIds.add(partition.partitionId()));
    if (changedIds.isEmpty()) {
      return this;
    }
    var next = new HashMap<>(counts);
    for (long partitionId : changedIds) {
      add(next, before.partition(partitionId), -1);
      add(next, after.partition(partitionId), 1);
    }
    next.values().removeIf(count -> count == 0);
    return new ReplicasByNode(next);
  }

  private static void add(
      Map<String, Integer> counts, @Nullable PartitionRecord partition, int amount) {
    if (partition != null) {
      partition.replicas().forEach(nodeId -> counts.merge(nodeId, amount, Integer::sum));
    }
  }

  public int of(String nodeId) {
    return counts.getOrDefault(nodeId, 0);
  }

  public long total() {
    return counts.values().stream().mapToLong(Integer::longValue).sum();
  }
}
