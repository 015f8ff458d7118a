package dev.stator.control.cluster.recovery;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Placement;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.control.core.reconcile.ServingLeader;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.node.OrderResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes abandoned replicas; their nodes keep the files. They are the only other replicas if the
 * survivor is lost, so none is removed while the partition has no leader. While it has a single
 * voter, one is removed only if its node is needed for the second.
 */
final class DeletionSteps {
  private static final Logger LOG = LoggerFactory.getLogger(DeletionSteps.class);

  private final NodeReports reports;

  DeletionSteps(NodeReports reports) {
    this.reports = reports;
  }

  /** Returns null if no abandoned replica can be deleted now. */
  Reconciler.@Nullable Step due(Metadata metadata, PartitionRecovery recovery) {
    var nodes = recovery.restored() ? deletable(metadata, recovery) : List.<NodeRecord>of();
    return nodes.isEmpty() ? null : context -> delete(context, metadata.image(), recovery, nodes);
  }

  private List<NodeRecord> deletable(Metadata metadata, PartitionRecovery recovery) {
    var image = metadata.image();
    var running =
        recovery.abandoned().stream()
            .map(image.nodes()::get)
            .filter(
                node -> node != null && node.replacedBy() == null && reports.alive(node.nodeId()))
            .toList();
    var partition = image.partition(recovery.partitionId());
    if (running.isEmpty() || partition == null) {
      return running;
    }
    String leader = reports.servingLeader(partition.partitionId());
    var leading = leader == null ? null : reports.replica(leader, partition.partitionId());
    if (leading == null || !partition.replicas().contains(leader)) {
      return List.of();
    }
    if (leading.voters().size() > 1 || recovery.replicasWanted() == 1) {
      return running;
    }
    boolean needsNode =
        partition.replicas().size() == 1
            && Placement.target(metadata, partition, "", reports) == null;
    return needsNode
        ? running.stream().filter(NodeRecord::takesReplicas).limit(1).toList()
        : List.of();
  }

  private static boolean delete(
      ReconcileContext context,
      ClusterImage image,
      PartitionRecovery recovery,
      List<NodeRecord> nodes)
      throws InterruptedException {
    // Heartbeats still show a leader for some seconds after it has failed.
    var owner = image.partitionOrSurvivor(recovery.partitionId());
    if (owner != null && ServingLeader.of(context, image, owner) == null) {
      return false;
    }
    var remaining = new ArrayList<>(recovery.abandoned());
    for (var node : nodes) {
      if (context.orders().setAsideReplica(node, recovery.partitionId())
          instanceof OrderResult.Done) {
        LOG.warn(
            "Removed the abandoned replica of partition {} on {}. The node's log says where its files are kept",
            recovery.partitionId(),
            node.nodeId());
        remaining.remove(node.nodeId());
      }
    }
    var change = recovery.withAbandoned(remaining).replacing(recovery);
    return !remaining.equals(recovery.abandoned())
        && context.propose(new MetadataCommand.ChangeProperties(List.of(change)))
            instanceof MetadataResult.Done;
  }
}
