package dev.stator.router.request.routing.replica;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.rpc.node.MergedPartitionPruner;
import dev.stator.runtime.concurrent.Scheduler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The last known leader of each partition. It is only a hint. Thread-safe. */
public final class LeaderCache {
  private static final long RESOLUTION_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final Scheduler scheduler;
  private final LongPredicate exists;
  private final Map<Long, Leader> leaders = new ConcurrentHashMap<>();
  private final MergedPartitionPruner pruner = new MergedPartitionPruner(leaders);

  /**
   * The node to try first.
   *
   * @param answered whether any node has answered as the partition's leader
   * @param confirmed whether this node has, and no call to it has failed since
   * @param confirmedNanos about when a leader last answered, if one has
   */
  private record Leader(String nodeId, boolean answered, boolean confirmed, long confirmedNanos) {}

  /**
   * @param exists whether the cluster map has the partition with an ID
   */
  public LeaderCache(Scheduler scheduler, LongPredicate exists) {
    this.scheduler = scheduler;
    this.exists = exists;
  }

  /** The node to ask first. */
  public String of(PartitionRecord partition) {
    var leader = leaders.get(partition.partitionId());
    return leader != null ? leader.nodeId : partition.firstLeader();
  }

  /**
   * Returns the node that answered last as the leader, or null if a call to it has failed since.
   */
  public @Nullable String confirmed(PartitionRecord partition) {
    var leader = leaders.get(partition.partitionId());
    return leader != null && leader.confirmed ? leader.nodeId : null;
  }

  /** Whether a call has failed, and no leader has answered since. */
  public boolean isDoubted(PartitionRecord partition) {
    var leader = leaders.get(partition.partitionId());
    return leader != null && !leader.confirmed;
  }

  /** Whether the confirmed leader has answered since a {@link System#nanoTime}. */
  public boolean hasAnsweredSince(PartitionRecord partition, long nanos) {
    var leader = leaders.get(partition.partitionId());
    return leader != null && leader.confirmed && leader.confirmedNanos - nanos > 0;
  }

  /** Like {@link #hasAnsweredSince}, but also for a leader that has been doubted since. */
  public boolean hadLeaderSince(PartitionRecord partition, long nanos) {
    var leader = leaders.get(partition.partitionId());
    return leader != null && leader.answered && leader.confirmedNanos - nanos > 0;
  }

  /** Whether no node has answered as the leader yet, as for a new partition. */
  public boolean isNew(PartitionRecord partition) {
    var leader = leaders.get(partition.partitionId());
    return leader == null || !leader.answered;
  }

  /** {@code nodeId} answered as the leader. */
  public void learn(long partitionId, String nodeId) {
    var known = leaders.get(partitionId);
    if (known == null) {
      pruner.pruneIfLarge(exists);
    }
    long nowNanos = scheduler.nanoTime();
    if (known == null
        || !known.confirmed
        || nowNanos - known.confirmedNanos > RESOLUTION_NANOS
        || !nodeId.equals(known.nodeId)) {
      leaders.put(partitionId, new Leader(nodeId, true, true, nowNanos));
    }
  }

  /**
   * {@code nodeId} did not answer as the leader: unless another one did meanwhile, {@code next} is
   * asked first.
   */
  public void doubt(PartitionRecord partition, String nodeId, String next) {
    if (nodeId.equals(of(partition))) {
      leaders.compute(
          partition.partitionId(),
          (id, known) -> {
            if (known == null) {
              return new Leader(next, false, false, 0);
            }
            return nodeId.equals(known.nodeId)
                ? new Leader(next, known.answered, false, known.confirmedNanos)
                : known;
          });
    }
  }

  public Map<Long, String> all() {
    return leaders.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, leader -> leader.getValue().nodeId));
  }
}
