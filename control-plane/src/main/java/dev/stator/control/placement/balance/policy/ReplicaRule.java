package dev.stator.control.placement.balance.policy;

import dev.stator.control.core.metadata.NodePeers;
import dev.stator.control.placement.balance.policy.model.Action;
import dev.stator.control.placement.balance.policy.state.Dimension;
import dev.stator.control.placement.balance.policy.state.JobKind;
import dev.stator.control.placement.balance.policy.state.NodeView;
import dev.stator.control.placement.balance.policy.state.PartitionView;
import dev.stator.control.placement.balance.policy.state.Round;
import dev.stator.model.cluster.JobSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Evens out replica counts, load and bytes by moving replicas. This fills a new node. */
final class ReplicaRule {
  /** For each source, this many of the least used nodes are tried in its zone and outside it. */
  private static final int TARGETS_TRIED = 6;

  private final Round round;
  private final Imbalance imbalance;
  private final MoveTargets targets;

  /** A move is worthwhile, but has not been for long enough. The search of this round then ends. */
  private boolean waiting;

  ReplicaRule(Round round, Imbalance imbalance, MoveTargets targets) {
    this.round = round;
    this.imbalance = imbalance;
    this.targets = targets;
  }

  void apply() {
    balance(Dimension.REPLICAS, Action.Rule.REPLICA_COUNT);
    // Transfers are cheaper, so they get the first chance to even out the load.
    if (round.actions().stream().noneMatch(action -> action.rule() == Action.Rule.LEADER_LOAD)) {
      balance(Dimension.LOAD, Action.Rule.REPLICA_LOAD);
    }
    balance(Dimension.BYTES, Action.Rule.REPLICA_BYTES);
    if (!waiting && round.jobs(JobKind.MOVE) == 0) {
      round.history().clearMoveWanted();
    }
  }

  private void balance(Dimension dimension, Action.Rule rule) {
    var leastUsedFirst =
        round.nodes().stream()
            .filter(NodeView::isInService)
            .sorted(Comparator.comparingDouble(node -> node.usage(dimension)))
            .toList();
    var outliers = imbalance.outliers(dimension, leastUsedFirst);
    for (var source : leastUsedFirst.reversed()) {
      while (!waiting && round.hasSlot(JobKind.MOVE, source)) {
        var candidates = imbalance.isOutlier(dimension, source) ? leastUsedFirst : outliers;
        if (!planBestMove(dimension, rule, source, shortlist(dimension, source, candidates))) {
          break;
        }
        outliers = imbalance.outliers(dimension, leastUsedFirst);
      }
    }
  }

  private List<NodeView> shortlist(
      Dimension dimension, NodeView source, List<NodeView> leastUsedFirst) {
    var inZone = new ArrayList<NodeView>();
    var outside = new ArrayList<NodeView>();
    for (var node : leastUsedFirst) {
      var list = node.zone().equals(source.zone()) ? inZone : outside;
      if (imbalance.isUneven(dimension, source, node)
          && (list.size() < TARGETS_TRIED || sharesLimitedPeer(source, node))
          && round.mayShift(source, node)
          && targets.hasRoom(JobKind.MOVE, node, 0)
          && targets.isAvailable(JobKind.MOVE, node)
          && targets.mayReceiveFrom(source, node.zone())) {
        list.add(node);
      }
    }
    inZone.addAll(outside);
    return inZone;
  }

  /** A node far above the limit cannot return to it, and trying would only delay the balance. */
  private boolean limitsPeers(NodeView source) {
    return round.peers().of(source.id()).size() <= 2 * NodePeers.PREFERRED_MAX;
  }

  /** Whether the target may take a replica without adding a peer to a node that is at the limit. */
  private boolean sharesLimitedPeer(NodeView source, NodeView target) {
    var peers = round.peers();
    return source.zone().equals(target.zone())
        && limitsPeers(source)
        && peers.of(target.id()).keySet().stream()
            .anyMatch(peer ->
                peers.of(source.id()).containsKey(peer)
                    && Math.max(peers.of(peer).size(), peers.of(target.id()).size())
                        >= NodePeers.PREFERRED_MAX);
  }

  private boolean planBestMove(
      Dimension dimension, Action.Rule rule, NodeView source, List<NodeView> shortlist) {
    if (shortlist.isEmpty()) {
      return false;
    }
    PartitionView bestPartition = null;
    NodeView bestTarget = null;
    double bestBenefit = 0;
    boolean limitsPeers = limitsPeers(source);
    int bestExcess = Integer.MAX_VALUE;
    for (var partition : source.partitions()) {
      if (!mayMove(dimension, partition, source)) {
        continue;
      }
      var replica = partition.replicaOn(source);
      double weight =
          limitsPeers ? 1 + round.peers().relief(partition.replicaIds(), source.id()) : 1;
      for (var target : shortlist) {
        double benefit = weight * imbalance.benefit(dimension, replica, source, target);
        if (benefit <= 0) {
          continue;
        }
        int excess =
            limitsPeers
                ? round.peers().excess(partition.replicaIds(), source.id(), target.id())
                : 0;
        if ((excess < bestExcess || (excess == bestExcess && benefit > bestBenefit))
            && !isInCooldown(partition, target)
            && targets.isEligible(JobKind.MOVE, partition, source, target)) {
          bestPartition = partition;
          bestTarget = target;
          bestBenefit = benefit;
          bestExcess = excess;
        }
      }
    }
    if (bestPartition == null || bestTarget == null) {
      return false;
    }
    // An imbalance can be brief, as when a node has failed and is not yet known to be silent.
    waiting = round.history().trackMoveWanted() < round.settings().settleMillis() / 2;
    if (waiting) {
      return false;
    }
    var reason = imbalance.describe(dimension, source, bestTarget);
    round.plan(new JobSpec.Move(bestPartition.id(), source.id(), bestTarget.id()), rule, reason);
    round.history().markRebalancing();
    return true;
  }

  /**
   * Moving a leader's replica takes two leader changes: the move hands over to another voter, and
   * {@link LeaderRule} then transfers to the target. Only the load justifies that.
   */
  private boolean mayMove(Dimension dimension, PartitionView partition, NodeView source) {
    var history = partition.history();
    return (!partition.isLedBy(source)
            || dimension == Dimension.LOAD
            || partition.replicas().size() == 1)
        && partition.isHealthy()
        && !partition.isSplitExpected()
        && round.mayStart(JobKind.MOVE, partition)
        && !isInCooldown(partition, source)
        && round.nowMillis() - history.rangeChangedMillis() >= round.settings().settleMillis();
  }

  /** The other replicas of a partition need not wait, so new nodes fill in one pass. */
  private boolean isInCooldown(PartitionView partition, NodeView node) {
    return round.nowMillis() - partition.history().movedMillis(node.id())
        < round.settings().cooldownMillis();
  }
}
