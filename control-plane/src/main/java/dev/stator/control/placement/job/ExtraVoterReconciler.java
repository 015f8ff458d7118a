package dev.stator.control.placement.job;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.control.core.reconcile.ReplicaMismatches;
import dev.stator.control.core.reconcile.ServingLeader;
import dev.stator.control.core.reconcile.replica.ReplicaRepairReconciler;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.OrderResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a voter that the map does not name. A move leaves one behind if it fails while the leader
 * is adding its target. Such a group tolerates no more failures than before, but needs one more
 * replica for a majority.
 */
public final class ExtraVoterReconciler implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(ExtraVoterReconciler.class);

  private final NodeReports reports;
  private final ReplicaMismatches mismatches;
  private final PartitionLeaders leaders;

  public ExtraVoterReconciler(NodeReports reports, PartitionLeaders leaders) {
    this.reports = reports;
    this.mismatches = new ReplicaMismatches(reports);
    this.leaders = leaders;
  }

  @Override
  public List<Work> due(Metadata metadata) {
    var image = metadata.image();
    var work = new ArrayList<Work>();
    for (var mismatch : mismatches.find(metadata)) {
      var replica = reports.replica(mismatch.nodeId(), mismatch.partitionId());
      var partition = image.partition(mismatch.partitionId());
      if (replica != null
          && replica.serving()
          && partition != null
          && hasExtraVoter(partition, replica.voters())
          && reports.alive(mismatch.nodeId())
          && !metadata.touchedByJob(partition.partitionId())
          && !ReplicaRepairReconciler.hasLostReplica(image, partition)) {
        work.add(
            new Work(
                Keys.partition(partition.partitionId()),
                "extra-voter/" + partition.partitionId(),
                context -> remove(context, image, partition)));
      }
    }
    return work;
  }

  /** A group that also lacks a voter is corrected by the rebuild or the move of that replica. */
  private static boolean hasExtraVoter(PartitionRecord partition, List<String> voters) {
    return voters.size() > partition.replicas().size() && voters.containsAll(partition.replicas());
  }

  /** Returns a voter other than {@code joining} that the map does not name, or null. */
  static @Nullable String extraVoter(
      PartitionRecord partition, List<String> voters, String joining) {
    return voters.stream()
        .filter(nodeId -> !nodeId.equals(joining) && !partition.replicas().contains(nodeId))
        .findFirst()
        .orElse(null);
  }

  /** Asks the leader first, because its last heartbeat may precede the end of a move. */
  private boolean remove(ReconcileContext context, ClusterImage image, PartitionRecord partition)
      throws InterruptedException {
    var leader = ServingLeader.of(context, image, reports, partition);
    if (leader == null || !hasExtraVoter(partition, leader.replica().voters())) {
      return false;
    }
    var voters = new ArrayList<>(leader.replica().voters());
    var extra = extraVoter(partition, voters, "");
    voters.remove(extra);
    var changed = leaders.changeVoters(context, image, partition, voters, progress -> {});
    LOG.info(
        "Removing {} from the voters of partition {}: {}", extra, partition.partitionId(), changed);
    return changed instanceof OrderResult.Done;
  }
}
