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
 */
final class SplitGain {
  private static final double CPU_SATURATED = 0.8;

  /** Lower than {@link #CPU_SATURATED}, so that two nodes of one machine are not on both sides. */
  private static final double CPU_WITH_ROOM = 0.7;

  /** Smaller differences between a leader and its follower do not repay the smaller batches. */
  private static final double CPU_DIFFERENCE_MIN = 0.25;

  private final MoveTargets targets;
  private final List<NodeView> nodesWithRoom;

  SplitGain(Round round, MoveTargets targets) {
    this.targets = targets;
    this.nodesWithRoom =
        round.nodes().stream()
            .filter(node -> node.isInService() && node.state().machineCpuBusy() < CPU_WITH_ROOM)
            .toList();
  }

  static boolean isSaturated(NodeView node) {
    return node.state().machineCpuBusy() > CPU_SATURATED;
  }

  /** Returns whether a node of the partition has no core left for a second apply thread. */
  static boolean hasSaturatedReplica(PartitionView partition) {
    return partition.replicas().stream().anyMatch(SplitGain::isSaturated);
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
    double cpuMax = leader.state().machineCpuBusy() - CPU_DIFFERENCE_MIN;
    return partition.replicas().stream()
        .anyMatch(node -> node.isInService() && node.state().machineCpuBusy() <= cpuMax);
  }
}
