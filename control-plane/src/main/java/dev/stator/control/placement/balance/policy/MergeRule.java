package dev.stator.control.placement.balance.policy;

import dev.stator.control.placement.balance.policy.model.Action;
import dev.stator.control.placement.balance.policy.model.PartitionLoad;
import dev.stator.control.placement.balance.policy.model.PolicySettings;
import dev.stator.control.placement.balance.policy.state.JobKind;
import dev.stator.control.placement.balance.policy.state.PartitionView;
import dev.stator.control.placement.balance.policy.state.Round;
import dev.stator.model.cluster.JobSpec;
import dev.stator.runtime.text.Figures;
import java.util.Objects;

/**
 * Merges neighbours that have been cold for a long time, if the balancer made the boundary between
 * them. The result is far below every split threshold. A merge copies the right partition through
 * the left one's log, so the right one must be small, and their replicas can be anywhere.
 */
final class MergeRule {
  /** The merge job's own limit. */
  private static final long RIGHT_BYTES_MAX = 256_000_000;

  private final Round round;
  private final PolicySettings settings;

  MergeRule(Round round) {
    this.round = round;
    this.settings = round.settings();
  }

  /**
   * @param mayPlan false to track how long partitions have been cold and plan nothing
   */
  void apply(boolean mayPlan) {
    PartitionView coldLeft = null;
    for (var partition : round.partitions()) {
      var load = partition.state().load();
      boolean cold =
          load != null
              && partition.history().trackCold(isCold(partition, load), round.nowMillis())
                  >= settings.mergeAfterMillis();
      if (mayPlan && cold && coldLeft != null && mayMerge(coldLeft, partition)) {
        plan(coldLeft, partition);
      }
      coldLeft = cold ? partition : null;
    }
  }

  /** A partition limit below the split threshold is what causes splits, so it counts instead. */
  private boolean isCold(PartitionView partition, PartitionLoad load) {
    double share = settings.mergeLoadShare();
    var average = partition.history();
    return !average.isHot()
        && load.throttledRequests() == 0
        && average.writeUnits()
            <= Math.min(settings.splitWriteUnits(), settings.partitionWriteUnits()) * share
        && average.readUnits()
            <= Math.min(settings.splitReadUnits(), settings.partitionReadUnits()) * share;
  }

  private boolean mayMerge(PartitionView left, PartitionView right) {
    var leader = left.leader();
    return right.state().startMadeByBalancer()
        && !right.state().bulkPutRunning()
        && Objects.equals(left.state().record().end(), right.state().record().start())
        && right.sizeBytes() <= Math.min(settings.mergeBytes(), RIGHT_BYTES_MAX)
        && left.sizeBytes() + right.sizeBytes() <= settings.splitBytes() / 2
        && leader != null
        && left.isHealthy()
        && right.isHealthy()
        && round.mayStart(JobKind.MERGE, left)
        && round.mayStart(JobKind.MERGE, right)
        && round.hasSlot(JobKind.MERGE, leader)
        && left.replicas().stream()
            .allMatch(node ->
                node.isInService() && node.peakDiskUsed(right.sizeBytes()) <= settings.diskFull());
  }

  private void plan(PartitionView left, PartitionView right) {
    round.plan(
        new JobSpec.Merge(left.id(), right.id()),
        Action.Rule.MERGE,
        "Partitions %d (%s) and %d (%s) have been cold for at least %s."
            .formatted(
                left.id(),
                Figures.size(left.sizeBytes()),
                right.id(),
                Figures.size(right.sizeBytes()),
                Figures.shortDuration(settings.mergeAfterMillis())));
  }
}
