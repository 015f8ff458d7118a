package dev.stator.control.placement.job;

import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.PolledOperation;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.ServingLeader;
import dev.stator.control.core.reconcile.replica.DigestTally;
import dev.stator.control.core.reconcile.replica.RowComparison;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.settings.ScrubSettings;
import dev.stator.proto.node.OrderResult;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares a partition's replicas before a job copies one of them and deletes others. Otherwise a
 * move or merge could replace correct rows with a copy of wrong ones (INV-7). Replicas that are
 * down or do not finish are left out, so they never block a job. Thread-safe for different jobs.
 */
final class SourceComparisons {
  private static final String PROGRESS = "compares the replicas";

  private final NodeReports reports;
  private final Map<Long, RowComparison> running = new ConcurrentHashMap<>();
  private final Map<Long, OrderResult> results = new ConcurrentHashMap<>();

  SourceComparisons(NodeReports reports) {
    this.reports = reports;
  }

  void retainOnly(Collection<Long> jobIds) {
    running.keySet().retainAll(jobIds);
    results.keySet().retainAll(jobIds);
  }

  /**
   * Returns Working while the comparison runs, Impossible if the replicas differ, or else Done.
   *
   * @param leaving a node that is not waited for if all others agree, or empty
   */
  OrderResult compare(
      ReconcileContext context,
      ClusterImage image,
      JobRecord job,
      PartitionRecord partition,
      String leaving)
      throws InterruptedException {
    var known = results.get(job.jobId());
    if (known != null) {
      return known;
    }
    var comparison = running.get(job.jobId());
    if (comparison == null) {
      comparison = start(context, image, job, partition);
    }
    var result =
        comparison == null
            ? new OrderResult.Done()
            : await(context, comparison, partition, leaving);
    if (result instanceof OrderResult.Working) {
      JobUpdates.progress(context, job, PROGRESS);
    } else {
      running.remove(job.jobId());
      results.put(job.jobId(), result);
    }
    return result;
  }

  private @Nullable RowComparison start(
      ReconcileContext context, ClusterImage image, JobRecord job, PartitionRecord partition) {
    var nodes =
        partition.replicas().stream()
            .filter(reports::alive)
            .map(image.nodes()::get)
            .filter(Objects::nonNull)
            .toList();
    if (nodes.size() < 2
        || image.clusterVersion() < ScrubSettings.SINCE_VERSION
        || !ScrubSettings.ENABLED.get(image)) {
      return null;
    }
    var leader = ServingLeader.of(context, image, reports, partition);
    if (leader == null) {
      return null;
    }
    // A new leader of the control plane starts again, and must not get this result.
    long verifyId = ((context.term() << Integer.SIZE) ^ job.jobId()) & Long.MAX_VALUE;
    var comparison =
        new RowComparison(
            context.orders(),
            leader.node(),
            nodes,
            partition.partitionId(),
            verifyId,
            context.scheduler()::nanoTime);
    running.put(job.jobId(), comparison);
    return comparison;
  }

  private static OrderResult await(
      ReconcileContext context, RowComparison comparison, PartitionRecord partition, String leaving)
      throws InterruptedException {
    return PolledOperation.poll(
        context.scheduler(),
        () ->
            comparison.poll() || othersAgree(comparison.digests(), partition, leaving)
                ? result(comparison.conclude(partition.replicas().size()), partition)
                : new OrderResult.Working(PROGRESS),
        _ -> {});
  }

  /** A slow disk is a common reason for a move. */
  private static boolean othersAgree(
      Map<String, Long> digests, PartitionRecord partition, String leaving) {
    return Set.copyOf(digests.values()).size() == 1
        && partition.replicas().stream()
            .allMatch(id -> id.equals(leaving) || digests.containsKey(id));
  }

  private static OrderResult result(DigestTally tally, PartitionRecord partition) {
    if (tally.result() != DigestTally.Result.DIFFERENT) {
      return new OrderResult.Done();
    }
    return new OrderResult.Impossible(
        "The replicas of partition %d have different rows, so nothing was copied. %s"
            .formatted(
                partition.partitionId(),
                tally.outvoted().isEmpty()
                    ? "No majority agrees: see docs/operate/recovery/failures.md."
                    : "Try again when the replica on "
                        + String.join(", ", tally.outvoted())
                        + " has been rebuilt."));
  }
}
