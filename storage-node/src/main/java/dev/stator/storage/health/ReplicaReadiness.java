package dev.stator.storage.health;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.replication.GroupStatus;
import dev.stator.replication.LagLimits;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.Replicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node's replicas have caught up, so that another node can be restarted.
 * Thread-safe.
 *
 * <p>The cluster map says which replicas count. This excludes learners and replicas that were moved
 * away, and includes replicas that the node lacks, also those of a node that it replaces.
 *
 * <p>A replica that is verifying an active vector index has not caught up, because it may be unable
 * to answer searches.
 *
 * <p>A ready node tolerates more lag, and gives a new partition the same time to start. Elections,
 * splits and moves therefore do not make it unready. A partition counts as new only if a recent
 * check did not see it, because checks can be days apart.
 */
public final class ReplicaReadiness {
  private static final int REASONS_MAX = 3;

  /**
   * The state of an open replica.
   *
   * @param lag see {@link dev.stator.replication.ReplicatedLog#lag}
   * @param verifyingVectors how long it has been verifying an active vector index, or null
   */
  record Progress(
      GroupStatus status, @Nullable Duration lag, @Nullable Duration verifyingVectors) {}

  private final String nodeId;
  private final LagLimits limits;
  private final LongFunction<@Nullable Progress> replicas;
  private final LongSupplier nanoClock;
  private Map<Long, Long> graceEndNanos = Map.of();
  private long checkedNanos;
  private boolean ready;

  /**
   * @param replicas returns null for a partition without an open replica
   */
  ReplicaReadiness(
      String nodeId,
      LagLimits limits,
      LongFunction<@Nullable Progress> replicas,
      LongSupplier nanoClock) {
    this.nodeId = nodeId;
    this.limits = limits;
    this.replicas = replicas;
    this.nanoClock = nanoClock;
  }

  /**
   * @param verifyingVectors see {@link Progress}
   */
  public static ReplicaReadiness of(
      String nodeId,
      Duration electionTimeout,
      Replicas replicas,
      Function<OpenReplica, @Nullable Duration> verifyingVectors) {
    return new ReplicaReadiness(
        nodeId,
        LagLimits.of(electionTimeout),
        id -> progress(replicas.get(id), verifyingVectors),
        System::nanoTime);
  }

  private static @Nullable Progress progress(
      @Nullable OpenReplica replica, Function<OpenReplica, @Nullable Duration> verifyingVectors) {
    if (replica == null) {
      return null;
    }
    var log = replica.partition().log();
    return new Progress(log.status(), log.lag(), verifyingVectors.apply(replica));
  }

  /** Returns why the node is not ready, or null. */
  public synchronized @Nullable String notReadyBecause(ClusterImage map) {
    if (!map.nodes().containsKey(nodeId)) {
      return "the cluster map does not list this node yet";
    }
    var ids = ownAndReplacedIds(map);
    long nowNanos = nanoClock.getAsLong();
    long graceNanos = limits.toStayReady().toNanos();
    long newGraceEnd = nowNanos - checkedNanos <= graceNanos ? nowNanos + graceNanos : nowNanos;
    checkedNanos = nowNanos;
    var seen = new HashMap<Long, Long>();
    var reasons = new ArrayList<String>();
    for (var partition : map.partitions().values()) {
      if (partition.replicas().stream().anyMatch(ids::contains)) {
        long graceEnd =
            ready ? graceEndNanos.getOrDefault(partition.partitionId(), newGraceEnd) : nowNanos;
        seen.put(partition.partitionId(), graceEnd);
        String reason = graceEnd - nowNanos > 0 ? null : behindBecause(partition);
        if (reason != null) {
          reasons.add("partition " + partition.partitionId() + " " + reason);
        }
      }
    }
    graceEndNanos = seen;
    ready = reasons.isEmpty();
    return ready ? null : summary(reasons, seen.size());
  }

  /** A replacement can itself be replaced before it has copied everything. */
  private Set<String> ownAndReplacedIds(ClusterImage map) {
    var ids = new HashSet<>(Set.of(nodeId));
    int known;
    do {
      known = ids.size();
      for (var node : map.nodes().values()) {
        if (node.replacedBy() != null && ids.contains(node.replacedBy())) {
          ids.add(node.nodeId());
        }
      }
    } while (ids.size() > known);
    return ids;
  }

  private @Nullable String behindBecause(PartitionRecord partition) {
    if (!partition.replicas().contains(nodeId)) {
      return "is being copied to replace a lost node";
    }
    var replica = replicas.apply(partition.partitionId());
    if (replica == null) {
      return "is not open";
    }
    var status = replica.status();
    if (!status.alive()) {
      return "has stopped";
    }
    if (!ready && !status.voters().contains(nodeId)) {
      return "is not a voter yet";
    }
    if (!limits.allows(replica.lag(), ready)) {
      return status.leader() == null ? "has no leader" : "is behind its leader " + status.leader();
    }
    var verifying = replica.verifyingVectors();
    return verifying == null || (ready && verifying.compareTo(limits.toStayReady()) <= 0)
        ? null
        : "is comparing a vector index with its table";
  }

  private static String summary(List<String> reasons, int replicaCount) {
    return "%d of %d replicas have not caught up: %s%s"
        .formatted(
            reasons.size(),
            replicaCount,
            reasons.stream().limit(REASONS_MAX).collect(Collectors.joining(", ")),
            reasons.size() > REASONS_MAX ? ", ..." : "");
  }
}
