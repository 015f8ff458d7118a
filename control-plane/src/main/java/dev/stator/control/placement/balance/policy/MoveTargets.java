package dev.stator.control.placement.balance.policy;

import dev.stator.control.placement.balance.policy.state.JobKind;
import dev.stator.control.placement.balance.policy.state.NodeView;
import dev.stator.control.placement.balance.policy.state.PartitionView;
import dev.stator.control.placement.balance.policy.state.Round;
import dev.stator.model.cluster.ReplicasPerNode;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides which nodes may receive a replica. Every move passes through it. */
final class MoveTargets {
  /** Only rebuilds may fill a disk this close to the level at which it sheds replicas. */
  private static final double DISK_MARGIN = 0.05;

  private final Round round;
  private final Imbalance imbalance;
  private final Map<String, List<NodeView>> inServiceByZone;
  private final Map<NodeView, Map<String, Boolean>> receivingZones = new HashMap<>();

  MoveTargets(Round round, Imbalance imbalance) {
    this.round = round;
    this.imbalance = imbalance;
    this.inServiceByZone =
        round.nodes().stream()
            .filter(NodeView::isInService)
            .collect(Collectors.groupingBy(NodeView::zone));
  }

  /** Returns whether the target may hold the replica, regardless of rate limits. */
  boolean isEligible(JobKind kind, PartitionView partition, NodeView source, NodeView target) {
    return target.isInService()
        && !partition.replicas().contains(target)
        && keepsZoneRule(partition, source, target.zone())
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

  /** Returns whether the zone rule lets any of the source's replicas move to the zone. */
  boolean mayReceiveFrom(NodeView source, String zone) {
    return receivingZones
        .computeIfAbsent(source, _ -> new HashMap<>())
        .computeIfAbsent(
            zone,
            _ -> source.partitions().stream().anyMatch(each -> keepsZoneRule(each, source, zone)));
  }

  boolean anyEligible(JobKind kind, PartitionView partition, NodeView source) {
    return round.nodes().stream().anyMatch(node -> isEligible(kind, partition, source, node));
  }

  /**
   * Returns the eligible, available node that adds the fewest excess peers, and then leaves the
   * cluster best balanced, or null.
   */
  @Nullable NodeView best(JobKind kind, PartitionView partition, NodeView source) {
    var replica = partition.replicaOn(source);
    return round.nodes().stream()
        .filter(node -> isAvailable(kind, node) && isEligible(kind, partition, source, node))
        .max(
            Comparator.comparingInt((NodeView node) ->
                    -round.peers().excess(partition.replicaIds(), source.id(), node.id()))
                .thenComparingDouble(node -> imbalance.gain(replica, source, node)))
        .orElse(null);
  }

  /**
   * A replica goes to a zone with the fewest other replicas of its partition, and never to one with
   * more than its own. So a move never spreads a partition less evenly.
   */
  private boolean keepsZoneRule(PartitionView partition, NodeView source, String zone) {
    int others = othersIn(zone, partition, source);
    return others <= othersIn(source.zone(), partition, source)
        && !hasZoneWithFewer(others, partition, source);
  }

  /** Returns whether moving the source's replica can spread the partition more evenly. */
  boolean canSpread(PartitionView partition, NodeView source) {
    return hasZoneWithFewer(othersIn(source.zone(), partition, source), partition, source);
  }

  /** Counts only zones that have a node in service without a replica of the partition. */
  private boolean hasZoneWithFewer(int others, PartitionView partition, NodeView source) {
    return others > 0
        && inServiceByZone.entrySet().stream()
            .anyMatch(zone ->
                othersIn(zone.getKey(), partition, source) < others
                    && !partition.replicas().containsAll(zone.getValue()));
  }

  /** Returns the number of the partition's replicas in the zone, without the source's. */
  static int othersIn(String zone, PartitionView partition, NodeView source) {
    int others = 0;
    for (var node : partition.replicas()) {
      if (!node.equals(source) && node.zone().equals(zone)) {
        others++;
      }
    }
    return others;
  }
}
