package dev.stator.control.placement.balance.policy;

import dev.stator.control.placement.balance.policy.state.JobKind;
import dev.stator.control.placement.balance.policy.state.NodeView;
import dev.stator.control.placement.balance.policy.state.PartitionView;
import dev.stator.control.placement.balance.policy.state.Round;
import dev.stator.model.cluster.ReplicasPerNode;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides which nodes may receive a replica. Every move passes through it. */
final class MoveTargets {
  /** Only rebuilds may fill a disk this close to the level at which it sheds replicas. */
  private static final double DISK_MARGIN = 0.05;

  private final Round round;
  private final Imbalance imbalance;
  private final Set<String> zonesInService;

  MoveTargets(Round round, Imbalance imbalance) {
    this.round = round;
    this.imbalance = imbalance;
    this.zonesInService =
        round.nodes().stream()
            .filter(NodeView::isInService)
            .map(NodeView::zone)
            .collect(Collectors.toSet());
  }

  /** Returns whether the target may hold the replica, regardless of rate limits. */
  boolean isEligible(JobKind kind, PartitionView partition, NodeView source, NodeView target) {
    return target.isInService()
        && !partition.replicas().contains(target)
        && keepsZoneRule(partition, source, target)
        && hasRoom(kind, target, partition.sizeBytes());
  }

  /** Returns whether the node is below the replica limit and has disk space for a replica. */
  boolean hasRoom(JobKind kind, NodeView target, long bytes) {
    boolean rebuild = kind == JobKind.REBUILD;
    int limit = target.state().replicasMax();
    return target.peakReplicas() < (rebuild ? limit : ReplicasPerNode.withoutReserve(limit))
        && target.peakDiskUsed(bytes) <= round.settings().diskFull() - (rebuild ? 0 : DISK_MARGIN);
  }

  /** Returns whether rate limits and backoff let the node receive a replica in this round. */
  boolean isAvailable(JobKind kind, NodeView target) {
    return round.hasSlot(kind, target) && !target.retryDelay().isActive(round.nowMillis());
  }

  boolean anyEligible(JobKind kind, PartitionView partition, NodeView source) {
    return round.nodes().stream().anyMatch(node -> isEligible(kind, partition, source, node));
  }

  /** Returns the eligible, available node that leaves the cluster best balanced, or null. */
  @Nullable NodeView best(JobKind kind, PartitionView partition, NodeView source) {
    var replica = partition.replicaOn(source);
    return round.nodes().stream()
        .filter(node -> isAvailable(kind, node) && isEligible(kind, partition, source, node))
        .max(Comparator.comparingDouble(node -> imbalance.gain(replica, source, node)))
        .orElse(null);
  }

  /**
   * A replica may go to a zone that has no other replica of its partition. If there is no such
   * zone, it may only move within its own zone. So a move never reduces the number of zones.
   */
  private boolean keepsZoneRule(PartitionView partition, NodeView source, NodeView target) {
    return !hasOtherReplicaIn(target.zone(), partition, source)
        || (target.zone().equals(source.zone()) && !hasFreeZone(partition, source));
  }

  /** Returns whether a zone with a node in service has no replica except the source's. */
  boolean hasFreeZone(PartitionView partition, NodeView source) {
    return zonesInService.stream().anyMatch(zone -> !hasOtherReplicaIn(zone, partition, source));
  }

  static boolean hasOtherReplicaIn(String zone, PartitionView partition, NodeView source) {
    for (var node : partition.replicas()) {
      if (!node.equals(source) && node.zone().equals(zone)) {
        return true;
      }
    }
    return false;
  }
}
