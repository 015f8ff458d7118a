package dev.stator.control.placement.job;

import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.PolledOperation;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.ServingLeader;
import dev.stator.control.core.reconcile.replica.DigestTally;
import dev.stator.control.core.reconcile.replica.RowComparison;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.settings.ScrubSettings;
import dev.stator.proto.node.OrderResult;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares a partition's replicas before a job copies one of them and deletes others. Otherwise a
 * move or merge could replace correct rows with a copy of wrong ones (INV-7). Replicas that are
 * down or do not finish are left out, so they never block a job. Thread-safe for different jobs.
 */
final class SourceComparisons {
  private static final String PROGRESS = "compares the replicas";

  /** An election should not make a job skip its comparison. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(5);

  private final NodeReports reports;
  private final StalledJobs unstarted;
  private final Set<Long> tiedJobs = ConcurrentHashMap.newKeySet();
  private final Map<Long, RowComparison> running = new ConcurrentHashMap<>();
  private final Map<Long, OrderResult> results = new ConcurrentHashMap<>();

  SourceComparisons(NodeReports reports, LongSupplier nanoTime) {
    this.unstarted = new StalledJobs(nanoTime);
    this.reports = reports;
  }

  void retainOnly(Collection<Long> jobIds) {
    running.keySet().retainAll(jobIds);
    results.keySet().retainAll(jobIds);
    unstarted.retainOnly(jobIds);
    tiedJobs.retainAll(jobIds);
  }

  /** Whether a job has found replicas that differ without a majority, which needs an operator. */
  boolean isTied(JobRecord job) {
    return tiedJobs.contains(job.jobId());
  }

  /**
   * Returns Refused while the comparison cannot start, Working while it runs, Impossible if the
   * replicas differ, or else Done.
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
      var nodes = comparedNodes(context, image, partition);
      comparison = nodes.size() < 2 ? null : start(context, image, job, partition, nodes);
      // A merge that has begun can have frozen the partition, and must not wait.
      boolean begun = !job.progress().isEmpty() && !job.progress().equals(PROGRESS);
      if (comparison == null
          && nodes.size() >= 2
          && !begun
          && !unstarted.stalledFor(job.jobId(), START_TIMEOUT)) {
        return new OrderResult.Refused("the partition has no serving leader");
      }
    }
    var result =
        comparison == null
            ? new OrderResult.Done()
            : await(context, job, comparison, partition, leaving);
    if (result instanceof OrderResult.Working) {
      JobUpdates.progress(context, job, PROGRESS);
    } else {
      running.remove(job.jobId());
      results.put(job.jobId(), result);
    }
    return result;
  }

  private List<NodeRecord> comparedNodes(
      ReconcileContext context, ClusterImage image, PartitionRecord partition) {
    if (image.clusterVersion() < ScrubSettings.SINCE_VERSION || !ScrubSettings.ENABLED.get(image)) {
      return List.of();
    }
    return partition.replicas().stream()
        .filter(nodeId -> !MoveSteps.isDown(reports, context, image, nodeId))
        .map(image.nodes()::get)
        .filter(Objects::nonNull)
        .toList();
  }

  /** Returns null if the partition does not accept the Verify entry. */
  private @Nullable RowComparison start(
      ReconcileContext context,
      ClusterImage image,
      JobRecord job,
      PartitionRecord partition,
      List<NodeRecord> nodes) {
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
    if (!comparison.hasStarted()) {
      return null;
    }
    running.put(job.jobId(), comparison);
    return comparison;
  }

  private OrderResult await(
      ReconcileContext context,
      JobRecord job,
      RowComparison comparison,
      PartitionRecord partition,
      String leaving)
      throws InterruptedException {
    return PolledOperation.poll(
        context.scheduler(),
        () ->
            comparison.poll() || othersAgree(comparison, partition, leaving)
                ? result(job, comparison.conclude(partition.replicas().size()), partition)
                : new OrderResult.Working(PROGRESS),
        _ -> {});
  }

  /** A slow disk is a common reason for a move. A copy's agreement proves nothing. */
  private static boolean othersAgree(
      RowComparison comparison, PartitionRecord partition, String leaving) {
    var digests = comparison.digests();
    return Set.copyOf(digests.values()).size() == 1
        && partition.replicas().stream()
            .allMatch(id -> id.equals(leaving) || digests.containsKey(id))
        && comparison.unconfirmedCopies().stream().allMatch(leaving::equals);
  }

  private OrderResult result(JobRecord job, DigestTally tally, PartitionRecord partition) {
    if (tally.result() != DigestTally.Result.DIFFERENT) {
      return new OrderResult.Done();
    }
    if (tally.outvoted().isEmpty()) {
      tiedJobs.add(job.jobId());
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
