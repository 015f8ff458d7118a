package dev.stator.control.placement.job;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Placement;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Rejects jobs because of the nodes' current state, which only the leader knows. Rules that depend
 * only on the metadata are checked when the job is applied.
 */
public final class JobAdmission {
  private final NodeReports reports;

  public JobAdmission(NodeReports reports) {
    this.reports = reports;
  }

  /** Returns the reason to reject the job, for the operator, or null. */
  public @Nullable String refusal(Metadata metadata, JobSpec spec) {
    return switch (spec) {
      case JobSpec.Move move -> {
        var unreachable = unreachable(metadata, move.to());
        yield unreachable == null ? crowding(metadata, move) : unreachable;
      }
      case JobSpec.Transfer(_, var to) -> unreachable(metadata, to);
      case JobSpec.Drain(var nodeId) -> missingTarget(metadata, nodeId);
      case JobSpec.Split _, JobSpec.Merge _, JobSpec.Undrain _ -> null;
    };
  }

  private @Nullable String unreachable(Metadata metadata, String nodeId) {
    return metadata.image().nodes().containsKey(nodeId) && !reports.alive(nodeId)
        ? "Node " + nodeId + " does not answer."
        : null;
  }

  /**
   * A move must not go to a zone while one with fewer replicas of the partition has room. Other
   * replicas may have moved since the job was submitted, so this is checked again before the target
   * joins.
   */
  @Nullable String crowding(Metadata metadata, JobSpec.Move move) {
    var image = metadata.image();
    var partition = image.partition(move.partitionId());
    var target = image.nodes().get(move.to());
    if (partition == null || target == null) {
      return null;
    }
    var peers = Placement.zonePeers(image, partition, move.from(), target);
    if (peers.isEmpty()) {
      return null;
    }
    Predicate<NodeRecord> hasFewerPeers =
        node -> Placement.zonePeers(image, partition, move.from(), node).size() < peers.size();
    var better = Placement.target(metadata, partition, move.from(), reports);
    var source = image.nodes().get(move.from());
    boolean sourceUsable =
        source != null
            && source.takesReplicas()
            && reports.alive(move.from())
            && hasFewerPeers.test(source);
    boolean room = better != null && hasFewerPeers.test(better);
    if (!sourceUsable && !room) {
      return null;
    }
    boolean one = peers.size() == 1;
    return "Partition %s has %s in %s already, on %s: %s in one zone would be lost together."
            .formatted(
                move.partitionId(),
                one ? "a replica" : peers.size() + " replicas",
                target.az(),
                String.join(", ", peers),
                one ? "two" : peers.size() + 1)
        + (room && better != null
            ? " " + better.az() + " has room, on " + better.nodeId() + "."
            : " Only " + (one ? "that one" : "one of those") + " can go to " + move.to() + ".");
  }

  private @Nullable String missingTarget(Metadata metadata, String nodeId) {
    for (var partition : metadata.replicas().on(nodeId).partitions()) {
      if (Placement.target(metadata, partition, nodeId, reports) == null) {
        return Placement.noTarget(partition, nodeId);
      }
    }
    return null;
  }
}
