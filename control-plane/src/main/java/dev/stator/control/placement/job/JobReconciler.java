package dev.stator.control.placement.job;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Runs the jobs that are not blocked. It precedes the repair reconcilers in the list, so that they
 * leave a partition alone while a job is making progress on it.
 */
public final class JobReconciler implements Reconciler {
  private final StalledJobs stalls;
  private final SplitSteps splits;
  private final StalledJobs mergesBegun;
  private final MergeSteps merges;
  private final MoveSteps moves;
  private final TransferSteps transfers;
  private final DrainSteps drains;
  private final SourceComparisons comparisons;

  public JobReconciler(NodeReports reports, PartitionLeaders leaders, LongSupplier nanoTime) {
    this.stalls = new StalledJobs(nanoTime);
    this.splits = new SplitSteps(reports, leaders, stalls);
    this.mergesBegun = new StalledJobs(nanoTime);
    this.comparisons = new SourceComparisons(reports, nanoTime);
    this.merges = new MergeSteps(reports, leaders, stalls, mergesBegun, comparisons);
    this.moves = new MoveSteps(reports, leaders, stalls, comparisons, nanoTime);
    this.transfers = new TransferSteps(leaders, stalls);
    this.drains = new DrainSteps(reports, stalls, comparisons);
  }

  @Override
  public List<Work> due(Metadata metadata) {
    stalls.retainOnly(metadata.jobs().keySet());
    mergesBegun.retainOnly(metadata.jobs().keySet());
    comparisons.retainOnly(metadata.jobs().keySet());
    moves.retainOnly(metadata.jobs().keySet());
    var work = new ArrayList<Work>();
    for (var job : JobQueue.runnable(metadata)) {
      work.addAll(due(metadata, job));
    }
    return work;
  }

  private List<Work> due(Metadata metadata, JobRecord job) {
    return switch (job.spec()) {
      case JobSpec.Split split ->
          at(split.partitionId(), job, context -> splits.step(context, metadata, job, split));
      case JobSpec.Merge merge ->
          at(merge.leftId(), job, context -> merges.step(context, metadata, job, merge));
      case JobSpec.Move move ->
          at(move.partitionId(), job, context -> moves.step(context, metadata, job, move));
      case JobSpec.Transfer transfer ->
          at(
              transfer.partitionId(),
              job,
              context -> transfers.step(context, metadata, job, transfer));
      case JobSpec.Drain drain -> {
        var next = drains.due(metadata, job, drain);
        yield next == null ? List.of() : List.of(next);
      }
      // Completes when it is accepted.
      case JobSpec.Undrain _ -> List.of();
    };
  }

  private static List<Work> at(long partitionId, JobRecord job, Step step) {
    return List.of(new Work(Keys.partition(partitionId), "job/" + job.jobId(), step));
  }
}
