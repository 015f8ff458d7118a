package dev.stator.control.placement.balance.policy.state;

import dev.stator.control.placement.balance.policy.model.ClusterSnapshot;
import dev.stator.control.placement.balance.policy.model.PolicySettings;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * What the policy remembers of the cluster. {@link #next} returns a new history, which one round
 * may change. It is never changed after that round.
 *
 * <p>Cooldowns and backoff start when a job is seen to end, whoever submitted it. So the history
 * stays correct when planned actions are not submitted.
 */
public final class History {
  /**
   * A load report covers this long, however rare the rounds are. With more weight than that, its
   * noise would keep replicas moving.
   */
  private static final long MEASURED_MILLIS_MAX = 2_000;

  private final Map<Long, PartitionHistory> partitions = new HashMap<>();
  private final Map<String, NodeHistory> nodes = new HashMap<>();
  private final Map<String, Long> outageMillisByZone = new HashMap<>();
  private final Set<Long> endedJobIds = new HashSet<>();
  private long moveWantedSinceMillis = Long.MAX_VALUE;
  private long roundMillis = PartitionHistory.LONG_AGO;
  private long rebalancedMillis = PartitionHistory.LONG_AGO;

  /** Returns the history that includes the snapshot. */
  public History next(ClusterSnapshot snapshot, PolicySettings settings, long nowMillis) {
    var next = new History();
    next.roundMillis = nowMillis;
    next.moveWantedSinceMillis = moveWantedSinceMillis;
    next.rebalancedMillis = rebalancedMillis;
    next.outageMillisByZone.putAll(outageMillisByZone);
    for (var node : snapshot.nodes()) {
      next.nodes.put(
          node.nodeId(),
          NodeHistory.next(nodes.get(node.nodeId()), node, nowMillis, nowMillis - roundMillis));
    }
    long measuredMillis = Math.min(nowMillis - roundMillis, MEASURED_MILLIS_MAX);
    double weight = Math.min(1, (double) measuredMillis / settings.loadWindowMillis());
    for (var partition : snapshot.partitions()) {
      var previous = partitions.get(partition.partitionId());
      var history =
          previous == null
              ? new PartitionHistory(partition.record().rangeEpoch(), nowMillis)
              : new PartitionHistory(previous);
      history.observe(partition, weight, nowMillis);
      next.partitions.put(partition.partitionId(), history);
    }
    boolean firstRound = roundMillis == PartitionHistory.LONG_AGO;
    for (var job : snapshot.jobs()) {
      if (!job.runs()) {
        next.endedJobIds.add(job.jobId());
        if (!firstRound && !endedJobIds.contains(job.jobId())) {
          next.jobEnded(job.spec(), job.state() == JobRecord.State.DONE, settings);
        }
      }
    }
    snapshot.refused().forEach(job -> next.jobEnded(job, false, settings));
    return next;
  }

  private void jobEnded(JobSpec job, boolean succeeded, PolicySettings settings) {
    var kind = JobKind.of(job, this::isUp);
    if (kind == null) {
      return;
    }
    for (long partitionId : job.partitions()) {
      var partition = partitions.get(partitionId);
      if (partition != null && succeeded) {
        partition.jobSucceeded(kind, roundMillis);
        if (job instanceof JobSpec.Move move) {
          partition.replicaMoved(move, settings.cooldownMillis(), roundMillis);
        }
      } else if (partition != null) {
        partition.jobFailed(kind, settings.retryDelayMillis(), roundMillis);
      }
    }
    if (job instanceof JobSpec.Move move) {
      targetTried(move.to(), succeeded, settings);
    } else if (job instanceof JobSpec.Transfer transfer) {
      targetTried(transfer.to(), succeeded, settings);
    } else if (succeeded && job instanceof JobSpec.Split split && split.at() != null) {
      linkHalves(split);
    }
  }

  private void targetTried(String nodeId, boolean succeeded, PolicySettings settings) {
    var node = nodes.get(nodeId);
    if (node != null) {
      var afterFailure = node.retryDelay().afterFailure(settings.retryDelayMillis(), roundMillis);
      nodes.put(nodeId, node.withRetryDelay(succeeded ? RetryDelay.NONE : afterFailure));
    }
  }

  private void linkHalves(JobSpec.Split split) {
    var parent = partitions.get(split.partitionId());
    var child = partitions.get(split.childId());
    if (parent != null && child != null) {
      child.splitFrom(split.partitionId(), parent.splitDelay());
      parent.splitFrom(split.childId(), parent.splitDelay());
    }
  }

  boolean isUp(String nodeId) {
    var node = nodes.get(nodeId);
    return node != null && node.up();
  }

  NodeHistory node(String nodeId) {
    return Objects.requireNonNull(nodes.get(nodeId));
  }

  PartitionHistory partition(long partitionId) {
    return Objects.requireNonNull(partitions.get(partitionId));
  }

  /** Records whether a zone is affected by an outage. Returns the time since it last was. */
  public long trackOutage(String zone, boolean affected) {
    if (affected) {
      outageMillisByZone.put(zone, roundMillis);
    }
    return roundMillis - outageMillisByZone.getOrDefault(zone, PartitionHistory.LONG_AGO);
  }

  /** Records that a move would improve the balance. Returns for how long that has been so. */
  public long trackMoveWanted() {
    moveWantedSinceMillis = Math.min(moveWantedSinceMillis, roundMillis);
    return roundMillis - moveWantedSinceMillis;
  }

  public void clearMoveWanted() {
    moveWantedSinceMillis = Long.MAX_VALUE;
  }

  /** Records that rebalancing is in progress. */
  public void markRebalancing() {
    rebalancedMillis = roundMillis;
  }

  public long millisSinceRebalancing() {
    return roundMillis - rebalancedMillis;
  }
}
