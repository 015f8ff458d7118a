package dev.stator.control.placement.job;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.SplitPartition;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.PolledOperation;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.ServingLeader;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec.Split;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.CancelSplit;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.node.NodeClient.Cut;
import java.util.ArrayList;

/**
 * Splits a partition. The partition's log decides: the order is repeated until its leader reports
 * that the split has committed, however long ago. Then the map is updated, and the job waits for
 * the child, which the partition's nodes bootstrap themselves.
 *
 * <p>A committed split is never abandoned. If the leader keeps refusing, the job fails only after
 * the partition has logged a cancellation, because an earlier order may still be on its way.
 */
final class SplitSteps {
  private final NodeReports reports;
  private final PartitionLeaders leaders;
  private final StalledJobs stalls;

  SplitSteps(NodeReports reports, PartitionLeaders leaders, StalledJobs stalls) {
    this.reports = reports;
    this.leaders = leaders;
    this.stalls = stalls;
  }

  boolean step(ReconcileContext context, Metadata metadata, JobRecord job, Split split)
      throws InterruptedException {
    var image = metadata.image();
    var child = image.partition(split.childId());
    if (child != null) {
      return awaitChild(context, image, job, child);
    }
    var parent = image.partition(split.partitionId());
    var at = split.at();
    if (parent == null || (at != null && !parent.contains(at))) {
      return JobUpdates.failed(
          context, job, "Partition " + split.partitionId() + " no longer contains the split key.");
    }
    if (PartitionRecovery.isRefilling(image.propertySet(), parent.partitionId())) {
      JobUpdates.progress(context, job, "waits until the partition is refilled");
      return false;
    }
    var cut = cut(context, image, job, split, parent);
    return RangeChange.conclude(
        context,
        stalls,
        job,
        cut.order(),
        new SplitPartition(job.jobId(), cut.at()),
        () -> cancel(context, image, split, parent));
  }

  /** Returns false if the split has taken effect, or still may. The next order shows which. */
  private boolean cancel(
      ReconcileContext context, ClusterImage image, Split split, PartitionRecord parent) {
    if (image.clusterVersion() < CancelSplit.SINCE_VERSION) {
      return true;
    }
    var command =
        CommandCodec.encode(
            new LogCommand(Bytes.EMPTY, 0, parent.rangeEpoch(), new CancelSplit(split.childId())));
    return leaders.order(
            image, parent, node -> context.orders().propose(node, parent.partitionId(), command))
        instanceof OrderResult.Done;
  }

  /** Repeats the order until the partition's leader has finished or this step ends. */
  private Cut cut(
      ReconcileContext context,
      ClusterImage image,
      JobRecord job,
      Split split,
      PartitionRecord parent)
      throws InterruptedException {
    var at = split.at() == null ? Bytes.EMPTY : split.at();
    var answers = new ArrayList<Cut>();
    var order =
        PolledOperation.poll(
            context.scheduler(),
            () ->
                leaders.order(
                    image,
                    parent,
                    node -> {
                      var cut =
                          context
                              .orders()
                              .splitPartition(node, job.jobId(), parent, at, split.childId());
                      answers.add(cut);
                      return cut.order();
                    }),
            JobUpdates.changes(context, job));
    return new Cut(order, answers.isEmpty() ? Bytes.EMPTY : answers.getLast().at());
  }

  /** Queries the nodes directly, because a heartbeat may be a second late. */
  private boolean awaitChild(
      ReconcileContext context, ClusterImage image, JobRecord job, PartitionRecord child)
      throws InterruptedException {
    long deadline = context.scheduler().nanoTime() + PolledOperation.STEP_MAX.toNanos();
    do {
      if (ServingLeader.of(context, image, reports, child) != null) {
        return JobUpdates.done(context, job);
      }
      context.scheduler().sleep(PolledOperation.POLL_INTERVAL);
    } while (context.scheduler().nanoTime() < deadline);
    JobUpdates.progress(
        context, job, "waits for a leader of partition " + child.partitionId() + ", the new one");
    return false;
  }
}
