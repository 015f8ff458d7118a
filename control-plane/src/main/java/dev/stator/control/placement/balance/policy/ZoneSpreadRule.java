package dev.stator.control.placement.balance.policy;

import dev.stator.control.placement.balance.policy.model.Action;
import dev.stator.control.placement.balance.policy.state.JobKind;
import dev.stator.control.placement.balance.policy.state.NodeView;
import dev.stator.control.placement.balance.policy.state.PartitionView;
import dev.stator.control.placement.balance.policy.state.Round;
import dev.stator.model.cluster.JobSpec;

/**
 * Spreads a partition that has at least two more replicas in one zone than in another. A drain
 * during an outage, or a cluster that started with few zones, leaves such partitions.
 */
final class ZoneSpreadRule {
  private final Round round;
  private final MoveTargets targets;

  ZoneSpreadRule(Round round, MoveTargets targets) {
    this.round = round;
    this.targets = targets;
  }

  void apply() {
    for (var partition : round.partitions()) {
      for (var node : partition.replicas()) {
        if (!partition.isLedBy(node)
            && targets.canSpread(partition, node)
            && partition.isHealthy()
            && round.mayStart(JobKind.MOVE, partition)
            && round.hasSlot(JobKind.MOVE, node)) {
          separate(partition, node);
        }
      }
    }
  }

  private void separate(PartitionView partition, NodeView source) {
    var target = targets.best(JobKind.MOVE, partition, source);
    if (target != null) {
      round.plan(
          new JobSpec.Move(partition.id(), source.id(), target.id()),
          Action.Rule.ZONE_SPREAD,
          "Partition %d has %d replicas in %s and %d in %s."
              .formatted(
                  partition.id(),
                  MoveTargets.othersIn(source.zone(), partition, source) + 1,
                  source.zone(),
                  MoveTargets.othersIn(target.zone(), partition, source),
                  target.zone()));
    }
  }
}
