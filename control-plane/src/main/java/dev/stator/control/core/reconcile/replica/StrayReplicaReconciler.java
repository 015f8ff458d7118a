package dev.stator.control.core.reconcile.replica;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.control.core.reconcile.ReplicaMismatches;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.ReplicaReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes leftover replicas: those moved or merged away while their node was down, and the targets
 * of failed moves. Either the map and the group's configuration both exclude the replica and no
 * move has it as its target, or the map shows that the partition was merged.
 */
public final class StrayReplicaReconciler implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(StrayReplicaReconciler.class);

  /** Node reports can lag behind the map. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final NodeReports reports;
  private final ReplicaMismatches mismatches;
  private final LongSupplier nanoTime;
  private final Map<Stray, Long> sinceNanos = new HashMap<>();

  public StrayReplicaReconciler(NodeReports reports, LongSupplier nanoTime) {
    this.reports = reports;
    this.mismatches = new ReplicaMismatches(reports);
    this.nanoTime = nanoTime;
  }

  private record Stray(long partitionId, String nodeId) {}

  @Override
  public synchronized List<Work> due(Metadata metadata) {
    var image = metadata.image();
    var strays = new HashMap<Stray, Long>();
    var work = new ArrayList<Work>();
    for (var mismatch : mismatches.find(metadata)) {
      var node = image.nodes().get(mismatch.nodeId());
      var replica = reports.replica(mismatch.nodeId(), mismatch.partitionId());
      var partition = image.partition(mismatch.partitionId());
      if (node == null
          || replica == null
          || !(partition == null
              ? merged(metadata, node, replica)
              : stray(metadata, partition, node, replica))) {
        continue;
      }
      var stray = new Stray(replica.partitionId(), node.nodeId());
      long since = sinceNanos.getOrDefault(stray, nanoTime.getAsLong());
      strays.put(stray, since);
      if (nanoTime.getAsLong() - since >= GRACE.toNanos()) {
        work.add(
            new Work(
                Keys.partition(replica.partitionId()),
                "stray/" + replica.partitionId() + "/" + node.nodeId(),
                context -> remove(context, node, replica.partitionId())));
      }
    }
    sinceNanos.clear();
    sinceNanos.putAll(strays);
    return work;
  }

  /**
   * Returns whether the replica's partition was merged into another. That one must have a leader:
   * if it has lost its replicas, this may be the last copy of the rows.
   */
  private boolean merged(Metadata metadata, NodeRecord node, ReplicaReport replica) {
    if (node.replacedBy() != null
        || replica.role().equals(ReplicaReport.REMOVED)
        || !reports.alive(node.nodeId())) {
      return false;
    }
    var owner = metadata.image().partitionOrSurvivor(replica.partitionId());
    return owner != null && reports.servingLeader(owner.partitionId()) != null;
  }

  private boolean stray(
      Metadata metadata, PartitionRecord partition, NodeRecord node, ReplicaReport replica) {
    if (partition.replicas().contains(node.nodeId())) {
      return false;
    }
    long partitionId = partition.partitionId();
    var leader = reports.servingLeader(partitionId);
    var leading = leader == null ? null : reports.replica(leader, partitionId);
    return partition.active()
        && node.replacedBy() == null
        && !replica.role().equals(ReplicaReport.REMOVED)
        && !ReplicaRepairReconciler.hasLostReplica(metadata.image(), partition)
        && !PartitionRecovery.isAbandoned(
            metadata.image().propertySet(), partitionId, node.nodeId())
        && !isMoveTarget(metadata, partitionId, node.nodeId())
        && reports.alive(node.nodeId())
        && leading != null
        && !leading.allVoters().contains(node.nodeId());
  }

  private static boolean isMoveTarget(Metadata metadata, long partitionId, String nodeId) {
    return metadata.runningJobs().stream()
        .anyMatch(job ->
            job.spec() instanceof JobSpec.Move move
                && move.partitionId() == partitionId
                && move.to().equals(nodeId));
  }

  private static boolean remove(ReconcileContext context, NodeRecord node, long partitionId) {
    var result = context.orders().removeReplica(node, partitionId);
    LOG.info(
        "Removing the stray replica of partition {} on {}: {}", partitionId, node.nodeId(), result);
    return result instanceof OrderResult.Done;
  }
}
