package dev.stator.control.placement.job;

import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.model.cluster.JobRecord;
import dev.stator.proto.node.OrderResult;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The step that splits and merges share: acting on the partition leader's answer to the order. */
final class RangeChange {
  /** How long a leader may refuse for a transient reason, such as a full queue or a fault. */
  private static final Duration REFUSAL_TIMEOUT = Duration.ofSeconds(5);

  private RangeChange() {}

  /**
   * Updates the cluster map if the partition has changed its range, or fails the job if it will
   * not.
   *
   * @param cancel makes sure that the change cannot take effect later, and returns whether it has
   * @return false if the order must be repeated later
   */
  static boolean conclude(
      ReconcileContext context,
      StalledJobs stalls,
      JobRecord job,
      OrderResult answer,
      MetadataCommand mapUpdate,
      BooleanSupplier cancel)
      throws InterruptedException {
    return switch (answer) {
      case OrderResult.Done() -> {
        stalls.clear(job.jobId());
        yield !(context.propose(mapUpdate) instanceof MetadataResult.Refused(var reason))
            || JobUpdates.failed(context, job, reason);
      }
      case OrderResult.Impossible(var reason) ->
          cancel.getAsBoolean() && JobUpdates.failed(context, job, reason);
      case OrderResult.Refused(var reason) ->
          stalls.stalledFor(job.jobId(), REFUSAL_TIMEOUT)
              && cancel.getAsBoolean()
              && JobUpdates.failed(context, job, reason);
      case OrderResult.Working _, OrderResult.NotLeader _, OrderResult.Unreachable _ -> {
        stalls.clear(job.jobId());
        yield false;
      }
    };
  }
}
