package dev.stator.control.cluster.membership;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.RemoveNode;
import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Placement;
import dev.stator.control.core.reconcile.ZoneRisk;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.membership.RemovedNodes;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.control.RefusedException.ZoneRiskException;
import dev.stator.rpc.membership.NodeRemoval;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the next step of a storage node's removal on the leader: it starts a drain while the node
 * holds replicas, and removes the node once nothing involves it. Refusals throw {@link
 * RefusedException}.
 */
public final class NodeRemover {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRemover.class);

  private final ControlPlaneGroup group;
  private final Supplier<Metadata> metadata;
  private final NodeReports reports;
  private final Runnable wakeReconcilers;

  public NodeRemover(
      ControlPlaneGroup group,
      Supplier<Metadata> metadata,
      NodeReports reports,
      Runnable wakeReconcilers) {
    this.group = group;
    this.metadata = metadata;
    this.reports = reports;
    this.wakeReconcilers = wakeReconcilers;
  }

  public NodeRemoval remove(String nodeId, boolean acceptZoneRisk) throws InterruptedException {
    long term = group.servingTerm();
    var current = metadata.get();
    var image = current.image();
    MemberChanges.requireFinalized(image, "Removing a node");
    if (RemovedNodes.contains(image, nodeId)) {
      return new NodeRemoval.Removed();
    }
    var node = image.nodes().get(nodeId);
    if (node == null) {
      throw new RefusedException(
          "There is no node %s. 'stator cluster status' lists them.".formatted(nodeId));
    }
    var drain = new JobSpec.Drain(nodeId);
    for (var job : current.runningJobs()) {
      if (job.spec().equals(drain)) {
        return new NodeRemoval.Draining(job);
      }
    }
    var held =
        image.partitions().values().stream()
            .filter(each -> each.replicas().contains(nodeId))
            .toList();
    if (!held.isEmpty() && node.replacedBy() == null) {
      held.forEach(partition -> requireTarget(current, partition, nodeId));
      String risk = acceptZoneRisk ? null : ZoneRisk.of(current, drain, reports);
      if (risk != null) {
        throw new ZoneRiskException(risk);
      }
      return submit(term, SubmitJob.ofOperator(drain, acceptZoneRisk));
    }
    var voting = partitionWhereItVotes(nodeId);
    if (voting != null) {
      return new NodeRemoval.Waiting(
          "%s is still a voter of partition %d.".formatted(nodeId, voting));
    }
    if (group.propose(term, Bytes.EMPTY, new RemoveNode(nodeId))
        instanceof MetadataResult.Refused(var reason)) {
      return new NodeRemoval.Waiting(reason);
    }
    LOG.info("Removed node {} at {}", nodeId, node.serviceAddress());
    return new NodeRemoval.Removed();
  }

  private void requireTarget(Metadata current, PartitionRecord partition, String nodeId) {
    if (Placement.target(current, partition, nodeId, reports) == null) {
      throw new RefusedException(Placement.noTarget(partition, nodeId));
    }
  }

  private NodeRemoval submit(long term, SubmitJob drain) throws InterruptedException {
    var result = group.propose(term, Bytes.EMPTY, drain);
    wakeReconcilers.run();
    return switch (result) {
      case MetadataResult.Job(var job) -> new NodeRemoval.Draining(job);
      case MetadataResult.Refused(var reason) -> new NodeRemoval.Waiting(reason);
      default -> throw new IllegalStateException("Expected a job, got " + result);
    };
  }

  /** During a move, a node can be a voter of a partition although the map does not list it. */
  private @Nullable Long partitionWhereItVotes(String nodeId) {
    return reports.latest().stream()
        .filter(report -> reports.alive(report.nodeId()))
        .flatMap(report -> report.replicas().stream())
        .filter(replica -> replica.serving() && replica.allVoters().contains(nodeId))
        .map(ReplicaReport::partitionId)
        .findFirst()
        .orElse(null);
  }
}
