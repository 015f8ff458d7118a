package dev.stator.control.core.reconcile.replica;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.model.settings.BalancerState;
import dev.stator.proto.node.OrderResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves leadership back to the preferred leader when failures have left the nodes unbalanced. It
 * moves one partition at a time, and only after the cluster has been healthy for a while, so that a
 * flapping node is ignored. It does nothing while the balancer is active, which places leaders by
 * load, while a zone is preferred, or if all nodes share one process.
 */
public final class LeaderSpreadReconciler implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderSpreadReconciler.class);
  private static final Duration HEALTHY_BEFORE = Duration.ofSeconds(10);
  private static final long LAG_ENTRIES_MAX = 1_000;

  /** A difference of one leadership cannot be improved. */
  private static final int IMBALANCE_MIN = 2;

  private final NodeReports reports;
  private final LongSupplier nanoTime;
  private @Nullable Long healthySinceNanos;

  public LeaderSpreadReconciler(NodeReports reports, LongSupplier nanoTime) {
    this.reports = reports;
    this.nanoTime = nanoTime;
  }

  @Override
  public synchronized List<Work> due(Metadata metadata) {
    boolean balanced =
        BalancerState.of(metadata.image()) == BalancerState.ACTIVE
            || !BalancerSettings.LEADER_ZONE.get(metadata.image()).isEmpty();
    var leaders = balanced || reports.sharesProcess() ? null : leadersWhenHealthy(metadata.image());
    if (leaders == null) {
      healthySinceNanos = null;
      return List.of();
    }
    var since = healthySinceNanos;
    if (since == null) {
      healthySinceNanos = nanoTime.getAsLong();
      return List.of();
    }
    if (nanoTime.getAsLong() - since < HEALTHY_BEFORE.toNanos()) {
      return List.of();
    }
    var misplaced = misplaced(metadata, leaders);
    return misplaced == null
        ? List.of()
        : List.of(
            new Work(
                Keys.partition(misplaced.partitionId()),
                "leader/" + misplaced.partitionId(),
                context -> transferBack(context, metadata.image(), misplaced, leaders)));
  }

  /** Returns the serving leader of every partition, or null if anything is unhealthy. */
  private @Nullable Map<Long, String> leadersWhenHealthy(ClusterImage image) {
    var leaders = new HashMap<Long, String>();
    for (var partition : image.partitions().values()) {
      var leader = reports.servingLeader(partition.partitionId());
      if (!partition.active() || leader == null || !replicasHealthy(partition, leader)) {
        return null;
      }
      leaders.put(partition.partitionId(), leader);
    }
    return leaders;
  }

  private boolean replicasHealthy(PartitionRecord partition, String leader) {
    var leading = reports.replica(leader, partition.partitionId());
    for (var nodeId : partition.replicas()) {
      var replica = reports.replica(nodeId, partition.partitionId());
      if (leading == null
          || replica == null
          || !reports.alive(nodeId)
          || !replica.alive()
          || replica.appliedIndex() + LAG_ENTRIES_MAX < leading.committedIndex()) {
        return false;
      }
    }
    return true;
  }

  private @Nullable PartitionRecord misplaced(Metadata metadata, Map<Long, String> leaders) {
    var image = metadata.image();
    var leads = new HashMap<String, Integer>();
    leaders.values().forEach(nodeId -> leads.merge(nodeId, 1, Integer::sum));
    for (var partition : image.partitions().values()) {
      var leader = leaders.getOrDefault(partition.partitionId(), "");
      int more = leads.getOrDefault(leader, 0) - leads.getOrDefault(partition.firstLeader(), 0);
      var preferred = image.nodes().get(partition.firstLeader());
      if (!leader.equals(partition.firstLeader())
          && more >= IMBALANCE_MIN
          && preferred != null
          && preferred.takesReplicas()
          && !reports.unfitToLead(preferred.nodeId())
          && !metadata.touchedByJob(partition.partitionId())) {
        return partition;
      }
    }
    return null;
  }

  private boolean transferBack(
      ReconcileContext context,
      ClusterImage image,
      PartitionRecord partition,
      Map<Long, String> leaders) {
    var leader = image.nodes().get(leaders.getOrDefault(partition.partitionId(), ""));
    synchronized (this) {
      healthySinceNanos = null;
    }
    // A node counts as alive for some seconds after it failed, and a transfer to such a node blocks
    // the partition for an election timeout.
    var target = image.nodes().get(partition.firstLeader());
    if (leader == null || target == null || context.orders().status(target) == null) {
      return false;
    }
    var result =
        context
            .orders()
            .transferLeadership(leader, partition.partitionId(), partition.firstLeader());
    LOG.info(
        "Transferring leadership of partition {} from {} back to {}: {}",
        partition.partitionId(),
        leader.nodeId(),
        partition.firstLeader(),
        result);
    return result instanceof OrderResult.Done;
  }
}
