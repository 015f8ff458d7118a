package dev.stator.control.placement.job;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.ReplaceVoter;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.ServingLeader;
import dev.stator.control.core.reconcile.ZoneRisk;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec.Move;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.runtime.text.Shareable;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a replica. The target joins as a learner and catches up, the source transfers any
 * leadership, the leader changes the voters, the map is updated, and the source replica is removed.
 * If the source node is down, the data is copied from the others and its replica is removed when it
 * returns.
 *
 * <p>The group's own configuration decides who votes. If the target is lost before the change that
 * removes the source has begun, the target is removed and the move fails without changing anything.
 * After that, the move cannot fail: the target is an ordinary voter, alive or not.
 *
 * <p>The target builds its vector indexes after the copy, and the source cannot search once it has
 * left the group. A move therefore starts only when the replicas that remain can search. Keeping
 * the source as a fourth voter instead would put half of the votes in one zone. Only a sole replica
 * stays until the target can search.
 */
final class MoveSteps {
  private static final Logger LOG = LoggerFactory.getLogger(MoveSteps.class);

  /** Longer than a node takes to restart. */
  private static final Duration TARGET_TIMEOUT = Duration.ofMinutes(1);

  /** How long a move may go without {@link MoveProgress}. There is no overall deadline. */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(30);

  /** The balancer can choose another target, and its job may be delaying a repair. */
  private static final Duration AUTOMATIC_STALL_TIMEOUT = Duration.ofMinutes(5);

  /** Whether a move has begun to copy. Another leader can change that, so it holds for one term. */
  private record CopyState(long term, boolean begun) {}

  private final NodeReports reports;
  private final JobAdmission admission;
  private final PartitionLeaders leaders;
  private final StalledJobs stalls;
  private final SourceComparisons comparisons;
  private final StalledJobs unreachableTargets;
  private final StalledJobs vectorWaits;
  private final Map<Long, MoveProgress> progressByJob = new ConcurrentHashMap<>();
  private final Map<Long, CopyState> copyStates = new ConcurrentHashMap<>();

  MoveSteps(
      NodeReports reports,
      PartitionLeaders leaders,
      StalledJobs stalls,
      SourceComparisons comparisons,
      LongSupplier nanoTime) {
    this.reports = reports;
    this.admission = new JobAdmission(reports);
    this.leaders = leaders;
    this.stalls = stalls;
    this.comparisons = comparisons;
    this.unreachableTargets = new StalledJobs(nanoTime);
    this.vectorWaits = new StalledJobs(nanoTime);
  }

  void retainOnly(Collection<Long> jobIds) {
    unreachableTargets.retainOnly(jobIds);
    vectorWaits.retainOnly(jobIds);
    progressByJob.keySet().retainAll(jobIds);
    copyStates.keySet().retainAll(jobIds);
  }

  boolean step(ReconcileContext context, Metadata metadata, JobRecord job, Move move)
      throws InterruptedException {
    var image = metadata.image();
    var partition = image.partition(move.partitionId());
    if (partition == null) {
      return JobUpdates.failed(
          context, job, "There is no partition " + move.partitionId() + " any more.");
    }
    boolean left = !partition.replicas().contains(move.from());
    boolean there = partition.replicas().contains(move.to());
    if (left && there) {
      removeOld(context, image, move);
      return JobUpdates.done(context, job);
    }
    if (left || there) {
      return JobUpdates.failed(
          context,
          job,
          left
              ? move.from() + " has no replica of partition " + move.partitionId() + " any more."
              : move.to() + " has a replica of partition " + move.partitionId() + " already.");
    }
    var leader = ServingLeader.of(context, image, reports, partition);
    if (leader == null) {
      JobUpdates.progress(context, job, "waits for a leader of the partition");
      return false;
    }
    if (leader.replica().transition().isJoint()) {
      // The leader ends it without an order. Voters chosen from this report could drop a second
      // one.
      return notYet(context, job, move, new OrderResult.Working("changes the voters"), "");
    }
    var voters = leader.replica().voters();
    var leftover = ExtraVoterReconciler.extraVoter(partition, voters, move.to());
    if (leftover != null && hasRunningMajority(context, image, without(voters, leftover))) {
      return removeVoter(context, image, job, partition, voters, leftover);
    }
    boolean switched = voters.contains(move.to()) && !voters.contains(move.from());
    if (!switched && hasStopped(context, image, move)) {
      return removeStopped(context, image, job, move, partition, voters);
    }
    if (!switched && voters.contains(move.to()) && isDown(reports, context, image, move.to())) {
      return removeVoter(context, image, job, partition, voters, move.to());
    }
    if (!leader.replica().voters().contains(move.to())) {
      var joined = join(context, metadata, job, move, partition);
      if (joined != null) {
        return joined;
      }
    }
    return replace(context, image, job, move, partition, leader);
  }

  /** Asks the node too, because a new control plane leader has no heartbeats yet. */
  static boolean isDown(
      NodeReports reports, ReconcileContext context, ClusterImage image, String nodeId) {
    if (reports.alive(nodeId)) {
      return false;
    }
    var node = image.nodes().get(nodeId);
    var report = node == null ? null : context.orders().status(node);
    return report == null || !report.nodeId().equals(nodeId);
  }

  /** Without one, a configuration never commits, and the partition becomes unavailable. */
  private boolean hasRunningMajority(
      ReconcileContext context, ClusterImage image, List<String> voters) {
    long running =
        voters.stream().filter(nodeId -> !isDown(reports, context, image, nodeId)).count();
    return 2 * running > voters.size();
  }

  /** Voters leave one at a time, so that two configurations never have disjoint majorities. */
  private boolean removeVoter(
      ReconcileContext context,
      ClusterImage image,
      JobRecord job,
      PartitionRecord partition,
      List<String> voters,
      String nodeId)
      throws InterruptedException {
    var changed = changeVoters(context, image, job, partition, without(voters, nodeId));
    return changed instanceof OrderResult.Done
        || retryOrFail(context, job, nodeId + " cannot be removed from the voters: " + changed);
  }

  private static List<String> without(List<String> nodeIds, String nodeId) {
    return nodeIds.stream().filter(each -> !each.equals(nodeId)).toList();
  }

  /** Creates the target replica. Returns null on success, otherwise the result of the step. */
  private @Nullable Boolean join(
      ReconcileContext context,
      Metadata metadata,
      JobRecord job,
      Move move,
      PartitionRecord partition)
      throws InterruptedException {
    var target = metadata.image().nodes().get(move.to());
    if (target == null || target.replacedBy() != null) {
      return JobUpdates.failed(context, job, "Node " + move.to() + " has lost its disk.");
    }
    if (!reports.alive(move.to())) {
      if (unreachableTargets.stalledFor(job.jobId(), targetTimeout(job, metadata.image()))) {
        return JobUpdates.failed(
            context, job, "Node " + move.to() + " does not answer; nothing was changed.");
      }
      JobUpdates.progress(context, job, "waits for " + move.to() + ", which does not answer");
      return false;
    }
    unreachableTargets.clear(job.jobId());
    // Once the copy has begun, the leader completes the voter change even if the job fails.
    if (!hasBegunCopy(context, metadata.image(), job, move)) {
      var crowding = admission.crowding(metadata, move);
      if (crowding != null) {
        return JobUpdates.failed(context, job, crowding);
      }
      String risk = job.acceptsZoneRisk() ? null : ZoneRisk.of(metadata.image(), List.of(move));
      if (risk != null) {
        return JobUpdates.failed(context, job, risk);
      }
      var verifying = otherVerifyingNode(context, metadata.image(), move, partition);
      if (verifying != null) {
        return awaitVectorIndexes(context, job, verifying);
      }
      // A rebuild deletes no running replica, and must not wait.
      if (!isDown(reports, context, metadata.image(), move.from())) {
        var compared = comparisons.compare(context, metadata.image(), job, partition, move.from());
        if (compared instanceof OrderResult.Impossible(var difference)) {
          return JobUpdates.failed(context, job, difference);
        }
        if (!(compared instanceof OrderResult.Done)) {
          return compared instanceof OrderResult.Working;
        }
      }
      JobUpdates.progress(context, job, "copies to " + move.to());
      copyStates.put(job.jobId(), new CopyState(context.term(), true));
    }
    var joining = partition.withReplicas(replaced(partition, move));
    var created = context.orders().createReplica(target, joining, List.of(), false);
    return created instanceof OrderResult.Done
        ? null
        : retryOrFail(context, job, move.to() + " cannot join: " + created);
  }

  /** A new leader asks the target. Before a job's first step, a replica there is an earlier one. */
  private boolean hasBegunCopy(
      ReconcileContext context, ClusterImage image, JobRecord job, Move move) {
    var state = copyStates.get(job.jobId());
    if (state == null || state.term() != context.term()) {
      boolean begun =
          !job.progress().isEmpty() && currentStatus(context, image, move.to(), move) != null;
      state = new CopyState(context.term(), begun);
      copyStates.put(job.jobId(), state);
    }
    return state.begun();
  }

  /**
   * Returns a node whose replica remains and is verifying a vector index, or null. There is no
   * reason to wait for it if the source cannot search either.
   */
  private @Nullable String otherVerifyingNode(
      ReconcileContext context, ClusterImage image, Move move, PartitionRecord partition) {
    var source = currentStatus(context, image, move.from(), move);
    if (source == null || !source.alive() || source.verifyingVectors()) {
      return null;
    }
    return without(partition.replicas(), move.from()).stream()
        .filter(nodeId -> verifiesVectors(context, image, nodeId, move))
        .findFirst()
        .orElse(null);
  }

  private boolean verifiesVectors(
      ReconcileContext context, ClusterImage image, String nodeId, Move move) {
    var replica = currentStatus(context, image, nodeId, move);
    return replica != null && replica.alive() && replica.verifyingVectors();
  }

  /** Queries the node, because its last heartbeat may precede the copy of the previous move. */
  private @Nullable ReplicaReport currentStatus(
      ReconcileContext context, ClusterImage image, String nodeId, Move move) {
    var node = image.nodes().get(nodeId);
    return node == null || !reports.alive(nodeId)
        ? null
        : context.orders().replicaStatus(node, move.partitionId());
  }

  private boolean awaitVectorIndexes(ReconcileContext context, JobRecord job, String nodeId)
      throws InterruptedException {
    if (vectorWaits.stalledFor(job.jobId(), stallTimeout(job))) {
      return JobUpdates.failed(
          context,
          job,
          "Node %s is still building a vector index; nothing was changed. Try again when it is ready."
              .formatted(nodeId));
    }
    JobUpdates.progress(context, job, "waits for the vector indexes on " + nodeId);
    return false;
  }

  /** The balancer's job must not wait for a node that the balancer already treats as lost. */
  private static Duration targetTimeout(JobRecord job, ClusterImage image) {
    var nodeTimeout = BalancerSettings.NODE_TIMEOUT.get(image);
    return job.automatic() && nodeTimeout.compareTo(TARGET_TIMEOUT) < 0
        ? nodeTimeout
        : TARGET_TIMEOUT;
  }

  /** Queries the node directly, because its last report may describe the previous replica. */
  private boolean hasStopped(ReconcileContext context, ClusterImage image, Move move) {
    var target = image.nodes().get(move.to());
    var report =
        target == null || !reports.alive(move.to()) ? null : context.orders().status(target);
    return report != null
        && report.nodeId().equals(move.to())
        && report.replicas().stream()
            .anyMatch(replica ->
                replica.partitionId() == move.partitionId()
                    && !replica.alive()
                    && !replica.role().equals(ReplicaReport.REMOVED));
  }

  /**
   * Removes a target that has stopped, after a fault or because it found itself outside the
   * configuration; it will not restart by itself. It must not forget its votes and entries while
   * they count, so it first leaves the group, or the change that would add it is ended. The next
   * step recreates it.
   */
  private boolean removeStopped(
      ReconcileContext context,
      ClusterImage image,
      JobRecord job,
      Move move,
      PartitionRecord partition,
      List<String> voters)
      throws InterruptedException {
    JobUpdates.progress(context, job, "rebuilds the stopped replica on " + move.to());
    var changed = changeVoters(context, image, job, partition, without(voters, move.to()));
    if (!(changed instanceof OrderResult.Done)) {
      return retryOrFail(context, job, move.to() + " has stopped, and may be a voter: " + changed);
    }
    var target = Objects.requireNonNull(image.nodes().get(move.to()));
    var removed = context.orders().removeReplica(target, move.partitionId());
    return removed instanceof OrderResult.Done
        || retryOrFail(context, job, move.to() + " has stopped, and cannot be removed: " + removed);
  }

  private boolean replace(
      ReconcileContext context,
      ClusterImage image,
      JobRecord job,
      Move move,
      PartitionRecord partition,
      ServingLeader leader)
      throws InterruptedException {
    var target = reports.replica(move.to(), move.partitionId());
    var progress = progressByJob.computeIfAbsent(job.jobId(), _ -> new MoveProgress());
    if (target != null && progress.advanced(target, leader.replica().committedIndex())) {
      stalls.clear(job.jobId());
    }
    if (leader.node().nodeId().equals(move.from())) {
      var handed = handOver(context, image, job, move, partition, leader);
      if (!(handed instanceof OrderResult.Done)) {
        return notYet(context, job, move, handed, move.from() + " still leads: " + handed);
      }
    }
    // A replica whose node died during a rebuild cannot rejoin. It is replaced after this move.
    // A voter that the map does not name stays, because the majority needs it.
    var remaining = without(leader.replica().voters(), move.from());
    var wanted =
        Stream.concat(replaced(partition, move).stream(), remaining.stream())
            .distinct()
            .filter(nodeId ->
                nodeId.equals(move.to())
                    || leader.replica().voters().contains(nodeId)
                    || !isDown(reports, context, image, nodeId))
            .toList();
    var changed = changeVoters(context, image, job, partition, wanted);
    if (!(changed instanceof OrderResult.Done)) {
      return notYet(context, job, move, changed, move.to() + " has no vote yet: " + changed);
    }
    stalls.clear(job.jobId());
    return context.propose(new ReplaceVoter(move.partitionId(), move.from(), move.to()))
        instanceof MetadataResult.Done;
  }

  /** The leader works on a voter change indefinitely, so its answer does not prove progress. */
  private boolean notYet(
      ReconcileContext context, JobRecord job, Move move, OrderResult result, String reason)
      throws InterruptedException {
    if (!(result instanceof OrderResult.Working)) {
      return retryOrFail(context, job, reason);
    }
    return stalls.stalledFor(job.jobId(), stallTimeout(job))
        && JobUpdates.failed(context, job, stalled(job, move));
  }

  private static Duration stallTimeout(JobRecord job) {
    return job.automatic() ? AUTOMATIC_STALL_TIMEOUT : STALL_TIMEOUT;
  }

  private String stalled(JobRecord job, Move move) {
    var target = reports.replica(move.to(), move.partitionId());
    var failure = target == null ? "" : target.snapshot().failure();
    return "Node %s has made no progress in catching up for %d minutes. %s"
        .formatted(
            move.to(),
            stallTimeout(job).toMinutes(),
            failure.isEmpty()
                ? "Check its log, or reduce writes to the partition, and try again."
                : "Its last snapshot transfer failed: " + failure);
  }

  private boolean retryOrFail(ReconcileContext context, JobRecord job, String reason)
      throws InterruptedException {
    LOG.info(
        "Job {} ({}) is not done yet: {}", job.jobId(), new Shareable(job.spec().text()), reason);
    return stalls.stalledFor(job.jobId(), stallTimeout(job))
        && JobUpdates.failed(context, job, reason);
  }

  /**
   * Removing the leader from the voters would leave the partition without a leader until an
   * election. The target becomes an extra voter and the leader only if no other voter may lead.
   */
  private OrderResult handOver(
      ReconcileContext context,
      ClusterImage image,
      JobRecord job,
      Move move,
      PartitionRecord partition,
      ServingLeader leader)
      throws InterruptedException {
    var voters = leader.replica().voters();
    var successor =
        Stream.concat(Stream.of(partition.firstLeader()), partition.replicas().stream())
            .filter(nodeId ->
                !nodeId.equals(move.from())
                    && voters.contains(nodeId)
                    && mayLead(context, image, nodeId, partition))
            .findFirst()
            .orElse(move.to());
    if (successor.equals(move.to())) {
      var withTarget = Stream.concat(voters.stream(), Stream.of(move.to())).distinct().toList();
      var added = changeVoters(context, image, job, partition, withTarget);
      if (!(added instanceof OrderResult.Done)) {
        return added;
      }
      if (partition.replicas().size() == 1 && verifiesVectors(context, image, move.to(), move)) {
        String progress = "builds the vector indexes on " + move.to();
        JobUpdates.progress(context, job, progress);
        stalls.clear(job.jobId());
        return new OrderResult.Working(progress);
      }
    }
    return context.orders().transferLeadership(leader.node(), partition.partitionId(), successor);
  }

  /** False if the node is unfit to lead, or its replica is stopped or missing. */
  private boolean mayLead(
      ReconcileContext context, ClusterImage image, String nodeId, PartitionRecord partition) {
    long partitionId = partition.partitionId();
    var replica = reports.replica(nodeId, partitionId);
    return !isDown(reports, context, image, nodeId)
        && !reports.unfitToLead(nodeId)
        && !reports.lacks(nodeId, partitionId)
        && (replica == null || replica.alive());
  }

  private OrderResult changeVoters(
      ReconcileContext context,
      ClusterImage image,
      JobRecord job,
      PartitionRecord partition,
      List<String> nodeIds)
      throws InterruptedException {
    return leaders.changeVoters(
        context, image, partition, nodeIds, JobUpdates.changes(context, job));
  }

  private static List<String> replaced(PartitionRecord partition, Move move) {
    return partition.replicas().stream()
        .map(nodeId -> nodeId.equals(move.from()) ? move.to() : nodeId)
        .toList();
  }

  /** A replica that is not removed now is removed as a stray when its node answers again. */
  private void removeOld(ReconcileContext context, ClusterImage image, Move move) {
    var source = image.nodes().get(move.from());
    if (source != null && source.replacedBy() == null && reports.alive(move.from())) {
      var removed = context.orders().removeReplica(source, move.partitionId());
      LOG.info(
          "Removing the replica of partition {} on {}: {}",
          move.partitionId(),
          move.from(),
          removed);
    }
  }
}
