package dev.stator.router.request.routing;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.router.request.routing.exchange.RetryTokens;
import dev.stator.router.request.routing.exchange.RoutingLimits;
import dev.stator.rpc.node.MergedPartitionPruner;
import dev.stator.runtime.concurrent.Scheduler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * Limits the calls that all requests of a router repeat. Thread-safe.
 *
 * <p><b>Overload.</b> One refused call is repeated promptly for every ten that are answered.
 *
 * <p><b>Failover.</b> A partition without a leader answers nothing, so its budget is a rate. A few
 * requests ask its replicas, and the others wait until one of those has an answer. No request fails
 * for lack of this budget.
 */
final class RetryBudget {
  static final int OVERLOAD_BURST = 100;
  static final int ROUNDS_BURST = 10;

  final RetryTokens afterOverload = new RetryTokens(10, OVERLOAD_BURST);

  private final Scheduler scheduler;
  private final long roundNanos;
  private final Map<Long, Rounds> byPartition = new ConcurrentHashMap<>();
  private final MergedPartitionPruner pruner = new MergedPartitionPruner(byPartition);
  private final LongPredicate exists;

  /** The rounds over the replicas of one partition. */
  final class Rounds {
    private long dueNanos = scheduler.nanoTime();
    private volatile long answeredNanos = dueNanos;

    synchronized boolean tryStart() {
      long nowNanos = scheduler.nanoTime();
      long aheadNanos = Math.max(0, dueNanos - nowNanos);
      if (aheadNanos > (ROUNDS_BURST - 1) * roundNanos) {
        return false;
      }
      dueNanos = nowNanos + aheadNanos + roundNanos;
      return true;
    }

    /** Records that a repeated read which needs no leader has succeeded. */
    void replicaAnswered() {
      answeredNanos = scheduler.nanoTime();
    }

    boolean hasReplicaAnsweredSince(long nanos) {
      return answeredNanos - nanos > 0;
    }
  }

  /**
   * @param exists whether the cluster map has the partition with an ID
   */
  RetryBudget(RoutingLimits limits, Scheduler scheduler, LongPredicate exists) {
    this.scheduler = scheduler;
    this.exists = exists;
    this.roundNanos = TimeUnit.MILLISECONDS.toNanos(4 * limits.firstPauseMillis());
  }

  Rounds rounds(PartitionRecord partition) {
    pruner.pruneIfLarge(exists);
    return byPartition.computeIfAbsent(partition.partitionId(), _ -> new Rounds());
  }
}
