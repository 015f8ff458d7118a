package dev.stator.control.core.metadata;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * The replicas that the cluster map assigns to each node. It is derived from the map, and is not
 * stored.
 *
 * @param nodes by ID, without those that have no replica
 * @param preferredLeaders how many partitions prefer each node as their leader
 * @param inactive the number of partitions that have not started yet
 */
public record ReplicasByNode(
    Map<String, Assignment> nodes, Map<String, Integer> preferredLeaders, int inactive) {
  public ReplicasByNode {
    nodes = Collections.unmodifiableMap(new HashMap<>(nodes));
    preferredLeaders = Collections.unmodifiableMap(new HashMap<>(preferredLeaders));
  }

  /**
   * The replicas of one node. It is the same object until one of their partitions changes.
   *
   * @param partitions in key order
   * @param peers the number of these partitions that each other node has
   */
  public record Assignment(List<PartitionRecord> partitions, Map<String, Integer> peers) {
    private static final Assignment NONE = new Assignment(List.of(), Map.of());

    private static Assignment of(String nodeId, List<PartitionRecord> partitions) {
      return new Assignment(
          partitions.stream().sorted(Comparator.comparing(PartitionRecord::start)).toList(),
          NodePeers.count(nodeId, partitions));
    }
  }

  public static ReplicasByNode count(ClusterImage image) {
    return new ReplicasByNode(Map.of(), Map.of(), 0)
        .replace(List.of(), image.partitions().values());
  }

  /**
   * Returns the replicas of the next map. It reads only those of the nodes that the delta affects.
   */
  public ReplicasByNode updated(ClusterImage before, ClusterImage.Delta delta, ClusterImage after) {
    var changedIds = new HashSet<>(delta.removedPartitions());
    delta.partitions().forEach(partition -> changedIds.add(partition.partitionId()));
    return changedIds.isEmpty()
        ? this
        : replace(
            changedIds.stream().map(before::partition).filter(Objects::nonNull).toList(),
            changedIds.stream().map(after::partition).filter(Objects::nonNull).toList());
  }

  private ReplicasByNode replace(
      Collection<PartitionRecord> removed, Collection<PartitionRecord> added) {
    var changed = new HashMap<String, List<PartitionRecord>>();
    Function<String, List<PartitionRecord>> copy =
        nodeId -> new ArrayList<>(on(nodeId).partitions());
    var leaders = new HashMap<>(preferredLeaders);
    int nextInactive = inactive;
    for (var partition : removed) {
      partition
          .replicas()
          .forEach(nodeId ->
              changed
                  .computeIfAbsent(nodeId, copy)
                  .removeIf(each -> each.partitionId() == partition.partitionId()));
      leaders.merge(partition.firstLeader(), -1, (count, _) -> count == 1 ? null : count - 1);
      nextInactive -= partition.active() ? 0 : 1;
    }
    for (var partition : added) {
      partition.replicas().forEach(nodeId -> changed.computeIfAbsent(nodeId, copy).add(partition));
      leaders.merge(partition.firstLeader(), 1, Integer::sum);
      nextInactive += partition.active() ? 0 : 1;
    }
    var next = new HashMap<>(nodes);
    changed.forEach((nodeId, held) ->
        next.compute(nodeId, (_, _) -> held.isEmpty() ? null : Assignment.of(nodeId, held)));
    return new ReplicasByNode(next, leaders, nextInactive);
  }

  public Assignment on(String nodeId) {
    return nodes.getOrDefault(nodeId, Assignment.NONE);
  }

  public int of(String nodeId) {
    return on(nodeId).partitions().size();
  }

  public long total() {
    return nodes.values().stream().mapToLong(each -> each.partitions().size()).sum();
  }
}
