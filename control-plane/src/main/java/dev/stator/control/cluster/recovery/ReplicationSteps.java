package dev.stator.control.cluster.recovery;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.ChangeReplicas;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.Placement;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.control.core.reconcile.ServingLeader;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.PartitionRecovery.Phase;
import dev.stator.proto.node.OrderResult;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds replicas to a recovered partition, one at a time. A node enters the map first, so that the
 * choice survives a failover and its learner is not removed as a stray.
 */
final class ReplicationSteps {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationSteps.class);

  private final NodeReports reports;
  private final PartitionLeaders leaders;

  ReplicationSteps(NodeReports reports) {
    this.reports = reports;
    this.leaders = new PartitionLeaders(reports);
  }

  /** Returns null while the partition waits for a node, or for a job that depends on its voters. */
  Reconciler.@Nullable Step due(
      Metadata metadata, PartitionRecord partition, PartitionRecovery recovery) {
    long id = partition.partitionId();
    if (metadata.isMoved(id)
        || metadata.runningJobs().stream()
            .anyMatch(
                job -> job.spec() instanceof JobSpec.Split split && split.partitionId() == id)) {
      return null;
    }
    var target = Placement.target(metadata, partition, "", reports);
    String leader = reports.servingLeader(id);
    var leading = leader == null ? null : reports.replica(leader, id);
    if (leading == null
        || (target == null
            && partition.replicas().size() < recovery.replicasWanted()
            && leading.voters().containsAll(partition.replicas()))) {
      return null;
    }
    return context -> step(context, metadata, partition, recovery, target);
  }

  private static boolean isMerging(Metadata metadata, long leftId) {
    return metadata.runningJobs().stream()
        .anyMatch(job -> job.spec() instanceof JobSpec.Merge merge && merge.leftId() == leftId);
  }

  private boolean step(
      ReconcileContext context,
      Metadata metadata,
      PartitionRecord partition,
      PartitionRecovery recovery,
      @Nullable NodeRecord target)
      throws InterruptedException {
    var image = metadata.image();
    var leader = ServingLeader.of(context, image, partition);
    if (leader == null) {
      return false;
    }
    var voters = leader.replica().voters();
    for (String nodeId : partition.replicas()) {
      if (!voters.contains(nodeId)) {
        return join(context, image, partition, recovery, voters, nodeId);
      }
    }
    if (partition.replicas().size() >= recovery.replicasWanted()) {
      // A merge that repeats a lost commit must not be cancelled, as it could be afterwards.
      if (isMerging(metadata, partition.partitionId())) {
        return false;
      }
      LOG.info("Partition {} has all its replicas again", partition.partitionId());
      return save(
          context,
          partition,
          partition.replicas(),
          recovery.withPhase(Phase.DONE).replacing(recovery));
    }
    // The target may have a leftover replica with entries that the recovery lost.
    return target != null
        && (voters.contains(target.nodeId())
            || context.orders().setAsideReplica(target, partition.partitionId())
                instanceof OrderResult.Done)
        && save(
            context,
            partition,
            with(partition.replicas(), target.nodeId()),
            recovery.replacing(recovery));
  }

  private boolean join(
      ReconcileContext context,
      ClusterImage image,
      PartitionRecord partition,
      PartitionRecovery recovery,
      List<String> voters,
      String nodeId)
      throws InterruptedException {
    var node = image.nodes().get(nodeId);
    if (node == null
        || node.replacedBy() != null
        || (!reports.alive(nodeId) && context.orders().status(node) == null)) {
      var others = partition.replicas().stream().filter(each -> !each.equals(nodeId)).toList();
      return save(context, partition, others, recovery.replacing(recovery));
    }
    var result = context.orders().createReplica(node, partition, List.of(), false);
    if (result instanceof OrderResult.Done) {
      result = leaders.changeVoters(context, image, partition, with(voters, nodeId), _ -> {});
    }
    LOG.info("Adding a replica of partition {} on {}: {}", partition.partitionId(), nodeId, result);
    return result instanceof OrderResult.Done;
  }

  private static List<String> with(List<String> nodeIds, String nodeId) {
    return Stream.concat(nodeIds.stream(), Stream.of(nodeId)).toList();
  }

  private static boolean save(
      ReconcileContext context,
      PartitionRecord partition,
      List<String> replicas,
      PropertyChange recovery)
      throws InterruptedException {
    var change = new ChangeReplicas.Change(partition.partitionId(), partition.replicas(), replicas);
    return context.propose(new ChangeReplicas(List.of(change), List.of(recovery)))
        instanceof MetadataResult.Done;
  }
}
