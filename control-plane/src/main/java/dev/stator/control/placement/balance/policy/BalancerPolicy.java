package dev.stator.control.placement.balance.policy;

import dev.stator.control.placement.balance.policy.model.ClusterSnapshot;
import dev.stator.control.placement.balance.policy.model.Finding;
import dev.stator.control.placement.balance.policy.model.PolicySettings;
import dev.stator.control.placement.balance.policy.state.JobKind;
import dev.stator.control.placement.balance.policy.state.Round;
import dev.stator.model.version.ClusterVersion;
import dev.stator.runtime.text.Figures;
import java.util.Locale;

/**
 * Decides which jobs the balancer submits. The rules run in order of priority, and each sees the
 * effects of the actions before it. docs/internals/decisions/0018-balancer-policy.md explains why
 * the cluster converges.
 */
public final class BalancerPolicy {
  private BalancerPolicy() {}

  /**
   * Plans one round. Equal arguments give equal actions and findings, and no argument is changed.
   *
   * @param memory of the previous round's plan
   * @param nowMillis of a monotonic clock with any origin
   */
  public static Plan plan(
      ClusterSnapshot snapshot, PolicySettings settings, PolicyMemory memory, long nowMillis) {
    var history = memory.history().next(snapshot, settings, nowMillis);
    var round = new Round(snapshot, settings, history, nowMillis);
    var imbalance = new Imbalance(round);
    var targets = new MoveTargets(round, imbalance);

    boolean nodesMayReturn = new RebuildRule(round, targets).apply();
    boolean settled = round.isSettled();
    boolean mayCopyData = settled && !nodesMayReturn && round.jobs(JobKind.REBUILD) == 0;

    new DiskRule(round, targets).apply();
    if (mayCopyData) {
      new ZoneSpreadRule(round, targets).apply();
    }
    boolean mayChangeRanges = snapshot.clusterVersion() >= ClusterVersion.FENCED_JOBS;
    if (mayChangeRanges) {
      new SplitRule(round, targets).apply();
    } else {
      round.report(
          Finding.Kind.SPLITS_SUSPENDED,
          "cluster",
          "Partitions are not split or merged automatically at cluster version %s. Run 'stator upgrade finalize'."
              .formatted(snapshot.clusterVersion()));
    }
    if (settled) {
      new LeaderRule(round, imbalance).apply();
    }
    if (mayCopyData) {
      new ReplicaRule(round, imbalance, targets).apply();
    }
    new MergeRule(round).apply(mayCopyData && mayChangeRanges);
    reportBackoff(round);
    return new Plan(round.actions(), round.findings(), new PolicyMemory(history));
  }

  private static void reportBackoff(Round round) {
    var kinds = JobKind.values();
    for (var partition : round.partitions()) {
      for (var kind : kinds) {
        var delay = partition.history().retryDelay(kind);
        if (delay.isActive(round.nowMillis())) {
          round.report(
              Finding.Kind.JOB_BACKOFF,
              partition.subject(),
              "The last %s of partition %d failed or was refused (%d in a row). The next attempt is delayed by %s."
                  .formatted(
                      kind.name().toLowerCase(Locale.ROOT),
                      partition.id(),
                      delay.failures(),
                      Figures.shortDuration(delay.untilMillis() - round.nowMillis())));
          break;
        }
      }
    }
  }
}
