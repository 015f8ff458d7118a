package dev.stator.control.placement.balance.policy;

import dev.stator.control.placement.balance.policy.model.Action;
import dev.stator.control.placement.balance.policy.state.Dimension;
import dev.stator.control.placement.balance.policy.state.JobKind;
import dev.stator.control.placement.balance.policy.state.NodeView;
import dev.stator.control.placement.balance.policy.state.PartitionView;
import dev.stator.control.placement.balance.policy.state.Round;
import dev.stator.model.cluster.JobSpec;
import java.util.Comparator;

/**
 * Moves leaders to the preferred zone, and evens out load and leader counts by transferring
 * leaders, which copies no data. This also separates the leaders of a split's halves, which start
 * on one node.
 */
final class LeaderRule {
  private final Round round;
  private final Imbalance imbalance;

  LeaderRule(Round round, Imbalance imbalance) {
    this.round = round;
    this.imbalance = imbalance;
  }

  void apply() {
    round.partitions().forEach(this::moveToPreferredZone);
    balance(Dimension.LOAD, Action.Rule.LEADER_LOAD);
    balance(Dimension.LEADERS, Action.Rule.LEADER_COUNT);
  }

  /** Needs only a majority, so that it also works while another zone is down. */
  private void moveToPreferredZone(PartitionView partition) {
    var source = partition.leader();
    if (source == null
        || round.isPreferred(source)
        || !partition.hasMajority()
        || !round.hasSlot(JobKind.TRANSFER, source)
        || !round.mayStart(JobKind.TRANSFER, partition)
        || round.nowMillis() - partition.history().transferredMillis()
            < round.settings().settleMillis()) {
      return;
    }
    partition.readyReplicas().stream()
        .filter(target -> round.isPreferred(target) && mayLead(target, source))
        .min(Comparator.comparingDouble(target -> target.usage(Dimension.LEADERS)))
        .ifPresent(target ->
            round.plan(
                new JobSpec.Transfer(partition.id(), target.id()),
                Action.Rule.LEADER_ZONE,
                "%s is in the preferred zone %s, and %s is not."
                    .formatted(target.id(), round.settings().leaderZone(), source.id())));
  }

  private void balance(Dimension dimension, Action.Rule rule) {
    var sources =
        round.nodes().stream()
            .filter(NodeView::isInService)
            .sorted(Comparator.comparingDouble(node -> -node.usage(dimension)))
            .toList();
    if (imbalance.outliers(dimension, sources).isEmpty()) {
      return;
    }
    for (var source : sources) {
      boolean planned = true;
      while (planned && round.hasSlot(JobKind.TRANSFER, source)) {
        planned = planBestTransfer(dimension, rule, source);
      }
    }
  }

  private boolean planBestTransfer(Dimension dimension, Action.Rule rule, NodeView source) {
    PartitionView bestPartition = null;
    NodeView bestTarget = null;
    double bestBenefit = 0;
    for (var partition : source.partitions()) {
      if (!partition.isLedBy(source) || !mayTransfer(partition)) {
        continue;
      }
      for (var target : partition.replicas()) {
        if (imbalance.isUneven(dimension, source, target) && mayLead(target, source)) {
          double benefit = imbalance.benefit(dimension, partition.leadership(), source, target);
          if (benefit > bestBenefit) {
            bestPartition = partition;
            bestTarget = target;
            bestBenefit = benefit;
          }
        }
      }
    }
    if (bestPartition == null || bestTarget == null) {
      return false;
    }
    var reason = imbalance.describe(dimension, source, bestTarget);
    round.plan(new JobSpec.Transfer(bestPartition.id(), bestTarget.id()), rule, reason);
    round.history().markRebalancing();
    return true;
  }

  private boolean mayTransfer(PartitionView partition) {
    return partition.isHealthy()
        && partition.state().load() != null
        && round.mayStart(JobKind.TRANSFER, partition)
        && round.nowMillis() - partition.history().transferredMillis()
            >= round.settings().cooldownMillis();
  }

  private boolean mayLead(NodeView target, NodeView source) {
    double diskFull = round.settings().diskFull();
    return target.isInService()
        && round.mayShift(source, target)
        && round.hasSlot(JobKind.TRANSFER, target)
        && !target.retryDelay().isActive(round.nowMillis())
        && (target.diskUsed() <= diskFull || source.diskUsed() > diskFull);
  }
}
