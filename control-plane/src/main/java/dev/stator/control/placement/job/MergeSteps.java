package dev.stator.control.placement.job;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.MergePartitions;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.PolledOperation;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec.Merge;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.proto.recovery.CopyBack;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges two adjacent partitions. The left partition's log decides: the order is repeated until its
 * leader reports that the merge has committed or never will. Then the map is updated and the right
 * partition's replicas are removed.
 *
 * <p>A merge that takes too long is cancelled the same way: the cancellation is repeated until the
 * leader reports the outcome. The job fails only on such a report.
 */
final class MergeSteps {
  private static final Logger LOG = LoggerFactory.getLogger(MergeSteps.class);

  /** Healthy nodes copy the largest mergeable partition in less time. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final NodeReports reports;
  private final PartitionLeaders leaders;
  private final StalledJobs stalls;
  private final SourceComparisons comparisons;

  /** When work on each merge started. */
  private final StalledJobs begun;

  MergeSteps(
      NodeReports reports,
      PartitionLeaders leaders,
      StalledJobs stalls,
      StalledJobs begun,
      SourceComparisons comparisons) {
    this.reports = reports;
    this.leaders = leaders;
    this.stalls = stalls;
    this.comparisons = comparisons;
    this.begun = begun;
  }

  boolean step(ReconcileContext context, Metadata metadata, JobRecord job, Merge merge)
      throws InterruptedException {
    var image = metadata.image();
    var left = image.partition(merge.leftId());
    var right = image.partition(merge.rightId());
    if (right == null) {
      return removeReplicas(context, image, job, merge);
    }
    if (left == null || !Objects.equals(left.end(), right.start())) {
      return JobUpdates.failed(context, job, "The partitions are no longer adjacent.");
    }
    var compared = comparisons.compare(context, image, job, right, /* leaving= */ "");
    if (compared instanceof OrderResult.Working || compared instanceof OrderResult.Refused) {
      return compared instanceof OrderResult.Working;
    }
    // An earlier leader may have begun the merge, so a difference cancels it through the log.
    boolean differs = compared instanceof OrderResult.Impossible;
    var answer = orderMerge(context, image, job, left, right, differs);
    if (differs && answer instanceof OrderResult.Impossible) {
      answer = compared;
    }
    if (answer instanceof OrderResult.Refused(var reason)) {
      // The node has rejected the token, so an earlier order may still take effect.
      JobUpdates.progress(context, job, "waits for the partition's leader: " + reason);
      return false;
    }
    // The partition's leader logs the cancellation before it reports a failure.
    return RangeChange.conclude(
        context, stalls, job, answer, new MergePartitions(job.jobId()), /* cancel= */ () -> true);
  }

  /** Repeats the order until the left partition's leader has finished or this step ends. */
  private OrderResult orderMerge(
      ReconcileContext context,
      ClusterImage image,
      JobRecord job,
      PartitionRecord left,
      PartitionRecord right,
      boolean differs)
      throws InterruptedException {
    return PolledOperation.poll(
        context.scheduler(),
        () -> {
          boolean cancel = mustCancel(image, job, left, right, differs);
          return leaders.order(
              image,
              left,
              node -> context.orders().mergePartitions(node, job.jobId(), left, right, cancel));
        },
        JobUpdates.changes(context, job));
  }

  /**
   * A recovered left partition may have lost the commit. The right one is then retired and cannot
   * resume, so the merge must be repeated.
   */
  private boolean mustCancel(
      ClusterImage image,
      JobRecord job,
      PartitionRecord left,
      PartitionRecord right,
      boolean differs) {
    if (PartitionRecovery.isRefilling(image.propertySet(), right.partitionId())
        || CopyBack.overlaps(image.propertySet(), right.range())) {
      return true;
    }
    var recovery = PartitionRecovery.of(image.propertySet(), left.partitionId());
    return (recovery == null || recovery.phase() == PartitionRecovery.Phase.DONE)
        && (differs || begun.stalledFor(job.jobId(), TIMEOUT) || delaysRepair(job, left, right));
  }

  /** The balancer's merges are optional, so they give way when a replica's node falls silent. */
  private boolean delaysRepair(JobRecord job, PartitionRecord left, PartitionRecord right) {
    return job.automatic()
        && !Stream.concat(left.replicas().stream(), right.replicas().stream())
            .allMatch(reports::alive);
  }

  /** A replica that is not removed now is removed as a stray when its node answers again. */
  private boolean removeReplicas(
      ReconcileContext context, ClusterImage image, JobRecord job, Merge merge)
      throws InterruptedException {
    for (var report : reports.latest()) {
      var node = image.nodes().get(report.nodeId());
      boolean holds =
          report.replicas().stream()
              .anyMatch(replica ->
                  replica.partitionId() == merge.rightId()
                      && !replica.role().equals(ReplicaReport.REMOVED));
      if (node != null && holds && node.replacedBy() == null && reports.alive(node.nodeId())) {
        var removed = context.orders().removeReplica(node, merge.rightId());
        LOG.info(
            "Removing the replica of partition {} on {}: {}",
            merge.rightId(),
            node.nodeId(),
            removed);
      }
    }
    return JobUpdates.done(context, job);
  }
}
