package dev.stator.control.placement.balance.policy;

import dev.stator.control.placement.balance.policy.state.JobKind;
import dev.stator.control.placement.balance.policy.state.NodeView;
import dev.stator.control.placement.balance.policy.state.PartitionView;
import dev.stator.control.placement.balance.policy.state.Round;
import java.util.List;

/**
 * Finds idle CPU that the halves of a split could use. A split has a cost: the same writes form
 * smaller batches in two logs. CPU use is that of a node's machine, so nodes that share saturated
 * cores never count as idle.
 *
 * <p>Nodes take their samples at different moments, so one burst can make two nodes of a machine
 * look different. A difference counts only if both the last sample and the average show it.
 */
final class SplitGain {
  private static final double CPU_SATURATED = 0.8;

  /** Lower than {@link #CPU_SATURATED}, so that two nodes of one machine are not on both sides. */
  private static final double CPU_WITH_ROOM = 0.7;

  /** Smaller differences between a leader and its follower do not repay the smaller batches. */
  private static final double CPU_DIFFERENCE_MIN = 0.25;

  private final Round round;
  private final MoveTargets targets;
  private final List<NodeView> nodesWithRoom;

  SplitGain(Round round, MoveTargets targets) {
    this.round = round;
    this.targets = targets;
    this.nodesWithRoom =
        round.nodes().stream()
            .filter(node ->
                node.isInService() && cpuHigh(node) < CPU_WITH_ROOM && !node.state().unfitToLead())
            .toList();
  }

  static boolean isSaturated(NodeView node) {
    return cpuLow(node) > CPU_SATURATED;
  }

  private static double cpuLow(NodeView node) {
    return Math.min(node.state().machineCpuBusy(), node.cpuAverage());
  }

  private static double cpuHigh(NodeView node) {
    return Math.max(node.state().machineCpuBusy(), node.cpuAverage());
  }

  /** Returns whether every node of the partition has idle CPU for a second apply thread. */
  static boolean hasIdleCores(PartitionView partition) {
    return partition.replicas().stream().allMatch(node -> cpuHigh(node) <= CPU_SATURATED);
  }

  /** Uses only the average, so that a finding does not come and go with single samples. */
  static boolean hasSaturatedReplica(PartitionView partition) {
    return partition.replicas().stream().anyMatch(node -> node.cpuAverage() > CPU_SATURATED);
  }

  /** Returns whether a node without a replica has the CPU and the space for one half. */
  boolean hasSpareNode(PartitionView partition) {
    return nodesWithRoom.stream()
        .anyMatch(node ->
            !partition.replicas().contains(node)
                && targets.hasRoom(JobKind.MOVE, node, partition.sizeBytes() / 2));
  }

  /** Returns whether a follower is much less busy than the leader, and so should lead one half. */
  boolean hasIdleFollower(PartitionView partition) {
    var leader = partition.leader();
    if (leader == null) {
      return false;
    }
    double cpuMax = cpuLow(leader) - CPU_DIFFERENCE_MIN;
    return partition.replicas().stream()
        .anyMatch(
            node -> node.isInService() && cpuHigh(node) <= cpuMax && round.mayShift(leader, node));
  }
}
