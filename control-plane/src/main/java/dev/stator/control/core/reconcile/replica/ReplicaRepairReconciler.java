package dev.stator.control.core.reconcile.replica;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.ReplaceVoter;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.control.core.reconcile.ServingLeader;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.ReplicaReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the replicas of a replaced node to its successor. The successor joins the group, the leader
 * changes the voters, and the map is updated. If the replaced node returns, the replicas that have
 * left it are removed as strays, or move back to it if it takes the successor's address.
 */
public final class ReplicaRepairReconciler implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaRepairReconciler.class);

  private final PartitionLeaders leaders;

  /** The replicas that this reconciler has created for the repairs that are still due. */
  private final Set<Learner> joining = ConcurrentHashMap.newKeySet();

  private record Learner(long partitionId, String nodeId) {}

  public ReplicaRepairReconciler(PartitionLeaders leaders) {
    this.leaders = leaders;
  }

  @Override
  public List<Work> due(Metadata metadata) {
    var work = new ArrayList<Work>();
    var image = metadata.image();
    var affected = new TreeSet<>(Comparator.comparing(PartitionRecord::start));
    for (var node : image.nodes().values()) {
      if (node.replacedBy() != null) {
        affected.addAll(metadata.replicas().on(node.nodeId()).partitions());
      }
    }
    var learners = new HashSet<Learner>();
    for (var partition : affected) {
      var lost = lostReplica(image, partition);
      if (lost != null && partition.active() && !metadata.isMoved(partition.partitionId())) {
        var successor = successor(image, lost);
        learners.add(new Learner(partition.partitionId(), successor.nodeId()));
        work.add(
            new Work(
                Keys.partition(partition.partitionId()),
                "repair/" + partition.partitionId(),
                context -> replace(context, image, partition, lost, successor)));
      }
    }
    joining.retainAll(learners);
    return work;
  }

  /** Returns whether a replica of the partition is on a node that was replaced. */
  public static boolean hasLostReplica(ClusterImage image, PartitionRecord partition) {
    return lostReplica(image, partition) != null;
  }

  private static @Nullable NodeRecord lostReplica(ClusterImage image, PartitionRecord partition) {
    for (var nodeId : partition.replicas()) {
      var node = image.nodes().get(nodeId);
      if (node != null && node.replacedBy() != null) {
        return node;
      }
    }
    return null;
  }

  /** A successor may have lost its disk too, so this returns the last node of the chain. */
  public static NodeRecord successor(ClusterImage image, NodeRecord lost) {
    var node = lost;
    while (node.replacedBy() != null) {
      var next = image.nodes().get(node.replacedBy());
      if (next == null) {
        throw new IllegalStateException(
            "Node " + node.nodeId() + " was replaced by an unknown node");
      }
      node = next;
    }
    return node;
  }

  /**
   * The successor joins only a partition that has a serving leader, from which it can catch up.
   *
   * <p>A node that has returned can have its earlier replica. That one never joins: it may have
   * stopped, or hold entries that a recovery has since given up. It is removed once a serving
   * leader has confirmed that it has no vote.
   *
   * @return whether the successor can join
   */
  private boolean prepareToJoin(
      ReconcileContext context, ClusterImage image, PartitionRecord partition, NodeRecord successor)
      throws InterruptedException {
    long id = partition.partitionId();
    var status = context.orders().status(successor);
    if (status == null || !status.nodeId().equals(successor.nodeId())) {
      return false;
    }
    var replica = status.replica(id);
    if (replica != null
        && replica.alive()
        && joining.contains(new Learner(id, successor.nodeId()))) {
      return true;
    }
    var leader = ServingLeader.of(context, image, partition);
    if (replica == null || replica.role().equals(ReplicaReport.REMOVED)) {
      return leader != null;
    }
    if (leader == null
        || PartitionRecovery.isAbandoned(image.propertySet(), id, successor.nodeId())) {
      return false;
    }
    if (leader.replica().transition().isJoint()) {
      return false; // it ends without an order
    }
    var voters = leader.replica().voters();
    if (voters.contains(successor.nodeId()) || follows(replica, leader)) {
      return true;
    }
    // Setting the current voters ends a change that would add the successor.
    return leaders.changeVoters(context, image, partition, voters, _ -> {})
            instanceof OrderResult.Done
        && context.orders().removeReplica(successor, id) instanceof OrderResult.Done;
  }

  /** Such a learner was created under an earlier leader of the control plane. */
  private static boolean follows(ReplicaReport replica, ServingLeader leader) {
    return replica.alive()
        && replica.term() == leader.replica().term()
        && leader.node().nodeId().equals(replica.leader());
  }

  private boolean replace(
      ReconcileContext context,
      ClusterImage image,
      PartitionRecord partition,
      NodeRecord lost,
      NodeRecord successor)
      throws InterruptedException {
    var replicas = new ArrayList<>(partition.replicas());
    replicas.set(replicas.indexOf(lost.nodeId()), successor.nodeId());
    var repaired =
        new PartitionRecord(
            partition.partitionId(),
            partition.start(),
            partition.end(),
            partition.rangeEpoch(),
            replicas,
            partition.firstLeader(),
            partition.active());
    if (!prepareToJoin(context, image, partition, successor)) {
      return false;
    }
    var joined = context.orders().createReplica(successor, repaired, List.of(), false);
    if (!(joined instanceof OrderResult.Done)) {
      LOG.warn(
          "Node {} cannot join partition {}: {}",
          successor.nodeId(),
          partition.partitionId(),
          joined);
      return false;
    }
    joining.add(new Learner(partition.partitionId(), successor.nodeId()));
    var changed = leaders.changeVoters(context, image, partition, replicas, progress -> {});
    if (changed instanceof OrderResult.Working(var progress)) {
      LOG.info("Replacing a replica of partition {}: {}", partition.partitionId(), progress);
      return false;
    }
    if (!(changed instanceof OrderResult.Done)) {
      LOG.warn(
          "The voters of partition {} are not changed yet: {}", partition.partitionId(), changed);
      return false;
    }
    var noted =
        context.propose(
            new ReplaceVoter(partition.partitionId(), lost.nodeId(), successor.nodeId()));
    LOG.info(
        "Partition {}: node {} has replaced {}",
        partition.partitionId(),
        successor.nodeId(),
        lost.nodeId());
    return noted instanceof MetadataResult.Done;
  }
}
