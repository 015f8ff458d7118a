package dev.stator.control.core.reconcile;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobSpec;
import dev.stator.rpc.health.ZoneTolerance;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the drains and moves that would let one zone stop a partition, and so need the operator's
 * confirmation. Each method returns the message for the operator, or null if there is no such risk.
 */
public final class ZoneRisk {
  private ZoneRisk() {}

  /** Assumes that a drain moves each replica to the node that placement prefers now. */
  public static @Nullable String of(Metadata metadata, JobSpec spec, NodeReports reports) {
    return switch (spec) {
      case JobSpec.Move move -> of(metadata.image(), List.of(move));
      case JobSpec.Drain(var nodeId) -> of(metadata.image(), moves(metadata, nodeId, reports));
      case JobSpec.Split _, JobSpec.Merge _, JobSpec.Transfer _, JobSpec.Undrain _ -> null;
    };
  }

  private static List<JobSpec.Move> moves(Metadata metadata, String nodeId, NodeReports reports) {
    var moves = new ArrayList<JobSpec.Move>();
    for (var partition : metadata.replicas().on(nodeId).partitions()) {
      var target = Placement.target(metadata, partition, nodeId, reports);
      if (target != null) {
        moves.add(new JobSpec.Move(partition.partitionId(), nodeId, target.nodeId()));
      }
    }
    return moves;
  }

  /**
   * @param moves all from one node
   */
  public static @Nullable String of(ClusterImage image, List<JobSpec.Move> moves) {
    var zones = new TreeSet<String>();
    var partitionIds = new TreeSet<Long>();
    for (var move : moves) {
      var partition = image.partition(move.partitionId());
      if (partition == null || partition.replicas().contains(move.to())) {
        continue;
      }
      var replicas =
          partition.replicas().stream().map(id -> id.equals(move.from()) ? move.to() : id).toList();
      var after = ZoneTolerance.ofReplicas(image, replicas);
      if (image.nodes().containsKey(move.to())
          && after.isWorseThan(ZoneTolerance.ofReplicas(image, partition.replicas()))) {
        zones.addAll(after.criticalZones());
        partitionIds.add(move.partitionId());
      }
    }
    var source = partitionIds.isEmpty() ? null : image.nodes().get(moves.getFirst().from());
    return source == null
        ? null
        : "Without %s, the loss of zone %s would stop %s. To avoid that, start another storage node in zone %s first."
            .formatted(
                source.nodeId(),
                String.join(" or ", zones),
                ZoneTolerance.listPartitions(List.copyOf(partitionIds)),
                source.az());
  }
}
