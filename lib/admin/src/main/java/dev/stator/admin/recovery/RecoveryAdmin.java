package dev.stator.admin.recovery;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.RecoveryOptions;
import dev.stator.model.recovery.RecoveryPlan;
import dev.stator.model.recovery.RecoveryPlan.Verdict;
import dev.stator.model.recovery.Refill;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RecoveryClient;
import dev.stator.rpc.health.ReplicaRules;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingLimits;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Plans and runs partition recoveries. Calls block, and throw {@link AdminException}. */
public final class RecoveryAdmin {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration COPY_POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(3);

  private final AdminClient admin;
  private final RecoveryOptions options;

  public RecoveryAdmin(AdminClient admin, RecoveryOptions options) {
    this.admin = admin;
    this.options = options;
  }

  /**
   * @param partitionIds empty for all partitions that have lost their majority
   */
  public List<RecoveryReport> plan(List<Long> partitionIds) {
    var image = admin.image();
    var jobs = admin.jobs();
    return plans(partitionIds).stream()
        .filter(plan -> !partitionIds.isEmpty() || plan.verdict() != Verdict.HAS_MAJORITY)
        .map(plan -> RecoveryReport.of(plan, image, jobs, options))
        .toList();
  }

  /**
   * Returns the replicas that run, but cannot elect a leader until another node answers.
   *
   * @param partitionIds empty for all partitions
   */
  public List<Finding> waitingReplicas(List<Long> partitionIds) {
    var snapshot = admin.snapshot();
    return FindingLimits.apply(
        snapshot.image().partitions().values().stream()
            .filter(each -> partitionIds.isEmpty() || partitionIds.contains(each.partitionId()))
            .flatMap(each -> ReplicaRules.waiting(snapshot, each).stream())
            .toList());
  }

  private List<RecoveryPlan> plans(List<Long> partitionIds) {
    return admin.ask(client -> new RecoveryClient(client).plan(partitionIds, options));
  }

  /** Records the recoveries. The control plane completes them even if this process ends. */
  public void start(List<RecoveryPlan> confirmed) {
    var _ =
        admin.imageAtLeast(
            admin.ask(client -> {
              try {
                return new RecoveryClient(client).start(confirmed, options);
              } catch (ControlPlaneUnavailableException e) {
                throw new AdminException(
                    "The control plane did not answer, and may have recorded the recovery.",
                    "Run the command again when it has a leader.");
              }
            }));
  }

  /** Waits for recorded recoveries, and returns the partitions that serve before the timeout. */
  public List<Long> await(List<Long> partitionIds, Duration timeout, Consumer<String> onProgress)
      throws InterruptedException {
    var pending = new ArrayList<>(partitionIds);
    var restored = new ArrayList<Long>();
    var poll = Poll.of(timeout, POLL_INTERVAL);
    do {
      var properties = admin.image().propertySet();
      for (Long id : List.copyOf(pending)) {
        var recovery = PartitionRecovery.of(properties, id);
        if (recovery == null || recovery.restored()) {
          pending.remove(id);
          restored.add(id);
          onProgress.accept("Partition " + id + " is recovered.");
        }
      }
      if (!pending.isEmpty() && poll.isReportDue(REPORT_INTERVAL)) {
        pending.removeAll(reportObstacles(pending, onProgress));
      }
    } while (!pending.isEmpty() && poll.pause());
    return restored;
  }

  /** Returns the global tables that other regions have yet to copy back after a refill. */
  public List<CopyBack> copyBacks() {
    return CopyBack.all(admin.image().propertySet());
  }

  /** Waits until no {@link #copyBacks} are left. Returns false after the timeout. */
  public boolean awaitCopyBacks(Duration timeout, Consumer<List<CopyBack>> onProgress)
      throws InterruptedException {
    var poll = Poll.of(timeout, COPY_POLL_INTERVAL);
    for (var pending = copyBacks(); !pending.isEmpty(); pending = copyBacks()) {
      if (poll.isReportDue(REPORT_INTERVAL)) {
        onProgress.accept(pending);
      }
      if (!poll.pause()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the partitions whose refill has failed. */
  private List<Long> reportObstacles(List<Long> pending, Consumer<String> onProgress) {
    var failed = new ArrayList<Long>();
    try {
      var image = admin.image();
      for (var plan : plans(pending)) {
        long id = plan.partitionId();
        var recovery = PartitionRecovery.of(image.propertySet(), id);
        var job = recovery == null ? null : Refill.jobOf(image, recovery);
        var failure = job == null ? null : job.failure();
        if (failure != null) {
          failed.add(id);
          onProgress.accept("The refill of partition " + id + " has failed. " + failure.message());
        } else if (plan.verdict() != Verdict.HAS_MAJORITY) {
          onProgress.accept(("Waiting for partition " + id + ". " + plan.reason()).strip());
        }
      }
    } catch (AdminException e) {
      onProgress.accept("Waiting for the control plane.");
    }
    return failed;
  }
}
