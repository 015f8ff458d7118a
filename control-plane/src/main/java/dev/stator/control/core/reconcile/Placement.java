package dev.stator.control.core.reconcile;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.NodePeers;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.model.recovery.PartitionRecovery;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Chooses the nodes for replicas. Has no state or side effects. */
public final class Placement {

  private static final long TABLE_ID_END = 1L << 32;

  private Placement() {}

  /**
   * Divides the keyspace evenly by table id. Each partition's replicas are spread evenly over the
   * zones, and each node gets about as many replicas and first leaders as any other.
   *
   * @param nodes at least {@code replicas} of them
   * @param partitionsWanted reduced if a node would exceed its limit
   * @param replicasMax returns the replica limit of a node ID
   */
  public static List<PartitionRecord> initial(
      List<NodeRecord> nodes,
      int partitionsWanted,
      int replicas,
      ToIntFunction<String> replicasMax) {
    var groups = groupsThatFit(nodes, partitionsWanted, replicas, replicasMax);
    int partitions = groups.size();
    var leads = new HashMap<String, Integer>();
    var records = new ArrayList<PartitionRecord>();
    for (int i = 0; i < partitions; i++) {
      var voters = groups.get(i);
      var first =
          voters.stream()
              .min(Comparator.comparing((String id) -> leads.getOrDefault(id, 0)))
              .orElseThrow();
      leads.merge(first, 1, Integer::sum);

      var start = i == 0 ? Bytes.EMPTY : bound(i, partitions);
      var end = i == partitions - 1 ? null : bound(i + 1, partitions);
      records.add(new PartitionRecord(0, start, end, 1, voters, first, false));
    }
    return records;
  }

  /** Returns the voters of each partition. */
  private static List<List<String>> groupsThatFit(
      List<NodeRecord> nodes, int wanted, int replicas, ToIntFunction<String> replicasMax) {
    var load = new HashMap<String, Integer>();
    var peers = new NodePeers(_ -> Map.of());
    var groups = new ArrayList<List<String>>();
    while (groups.size() < wanted) {
      var voters = voters(nodes, replicas, load, peers);
      for (var nodeId : voters) {
        if (load.merge(nodeId, 1, Integer::sum) > replicasMax.applyAsInt(nodeId)) {
          return groups;
        }
      }
      groups.add(voters);
    }
    return groups;
  }

  /** A node's rank as the next replica of a partition. The least is the best. */
  private record Candidate(
      NodeRecord node, int replicasInZone, boolean full, int excessPeers, int replicas) {
    static final Comparator<Candidate> BEST_FIRST =
        Comparator.comparingInt(Candidate::replicasInZone)
            .thenComparing(Candidate::full)
            .thenComparingInt(Candidate::excessPeers)
            .thenComparingInt(Candidate::replicas);
  }

  private static int countInZone(List<NodeRecord> nodes, NodeRecord target) {
    int count = 0;
    for (var node : nodes) {
      count += node.az().equals(target.az()) && node.region().equals(target.region()) ? 1 : 0;
    }
    return count;
  }

  /**
   * Chooses the least loaded nodes within the limit of peers, each in a zone with the fewest
   * replicas so far.
   */
  private static List<String> voters(
      List<NodeRecord> nodes, int replicas, Map<String, Integer> load, NodePeers peers) {
    if (nodes.size() < replicas) {
      throw new IllegalArgumentException(
          nodes.size() + " nodes cannot hold " + replicas + " replicas");
    }
    var chosen = new ArrayList<String>();
    var chosenNodes = new ArrayList<NodeRecord>();
    while (chosen.size() < replicas) {
      var best =
          nodes.stream()
              .filter(node -> !chosen.contains(node.nodeId()))
              .map(node ->
                  new Candidate(
                      node,
                      countInZone(chosenNodes, node),
                      /* full= */ false,
                      peers.excess(chosen, "", node.nodeId()),
                      load.getOrDefault(node.nodeId(), 0)))
              .min(Candidate.BEST_FIRST)
              .orElseThrow()
              .node();
      peers.add(chosen, "", best.nodeId());
      chosen.add(best.nodeId());
      chosenNodes.add(best);
    }
    return chosen;
  }

  /**
   * Chooses the target for the partition's replica on {@code leaving}. It prefers zones with the
   * fewest other replicas of the partition, then nodes within the limit of peers, and then the node
   * with the fewest replicas, including pending moves.
   *
   * @return null if there is no such node, or all nodes of the preferred zones have reached their
   *     limits
   */
  public static @Nullable NodeRecord target(
      Metadata metadata, PartitionRecord partition, String leaving, NodeReports reports) {
    var image = metadata.image();
    var pending = pendingChanges(metadata);
    var peers = peersAfterMoves(metadata);
    var staying =
        partition.replicas().stream()
            .filter(id -> !id.equals(leaving))
            .map(image.nodes()::get)
            .filter(Objects::nonNull)
            .toList();
    var counts = new ReplicaCounts(metadata, reports);
    var recovery = PartitionRecovery.of(image.propertySet(), partition.partitionId());
    var abandoned = recovery == null ? List.<String>of() : recovery.abandoned();
    return image.nodes().values().stream()
        .filter(node ->
            node.takesReplicas()
                && reports.alive(node.nodeId())
                && !abandoned.contains(node.nodeId())
                && !partition.replicas().contains(node.nodeId()))
        .map(node ->
            new Candidate(
                node,
                countInZone(staying, node),
                counts.isFull(node.nodeId()),
                peers.excess(partition.replicas(), leaving, node.nodeId()),
                metadata.replicas().of(node.nodeId()) + pending.getOrDefault(node.nodeId(), 0)))
        .min(Candidate.BEST_FIRST.thenComparing(each -> each.node().nodeId()))
        .filter(best -> !best.full())
        .map(Candidate::node)
        .orElse(null);
  }

  private static NodePeers peersAfterMoves(Metadata metadata) {
    var peers = new NodePeers(nodeId -> metadata.replicas().on(nodeId).peers());
    for (var job : metadata.runningJobs()) {
      if (job.spec() instanceof JobSpec.Move(var partitionId, var from, var to)) {
        var partition = metadata.image().partition(partitionId);
        if (partition != null) {
          peers.add(partition.replicas(), from, to);
        }
      }
    }
    return peers;
  }

  /** The message for the operator when there is no target. */
  public static String noTarget(PartitionRecord partition, String leaving) {
    return "There is no node that the replica of partition "
        + partition.partitionId()
        + " on "
        + leaving
        + " could go to: every living node that takes replicas has one of that partition, or has"
        + " reached its replica limit. Start another storage node first.";
  }

  /**
   * Returns the nodes other than {@code leaving} and {@code target} that have a replica of the
   * partition in the zone of {@code target}.
   */
  public static List<String> zonePeers(
      ClusterImage image, PartitionRecord partition, String leaving, NodeRecord target) {
    var peers = new ArrayList<String>();
    for (var nodeId : partition.replicas()) {
      var node = image.nodes().get(nodeId);
      if (node != null
          && !nodeId.equals(leaving)
          && !nodeId.equals(target.nodeId())
          && node.az().equals(target.az())
          && node.region().equals(target.region())) {
        peers.add(nodeId);
      }
    }
    return peers;
  }

  /** Returns how the pending moves change the number of replicas on each node. */
  private static Map<String, Integer> pendingChanges(Metadata metadata) {
    var changes = new HashMap<String, Integer>();
    for (var job : metadata.runningJobs()) {
      if (job.spec() instanceof JobSpec.Move(_, var from, var to)) {
        changes.merge(from, -1, Integer::sum);
        changes.merge(to, 1, Integer::sum);
      }
    }
    return changes;
  }

  /** Identifies the node's availability zone across regions. */
  public static String zone(NodeRecord node) {
    return node.region() + "/" + node.az();
  }

  private static Bytes bound(int part, int of) {
    long tableId = Keyspace.TABLE_ID_MIN + (TABLE_ID_END - Keyspace.TABLE_ID_MIN) * part / of;
    return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt((int) tableId).array());
  }
}
