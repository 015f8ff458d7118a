package dev.stator.control.core.reconcile.replica;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.ActivatePartition;
import dev.stator.control.core.metadata.MetadataCommand.CutKeyspace;
import dev.stator.control.core.metadata.MetadataCommand.ReplaceVoter;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.control.core.reconcile.Placement;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the first partitions. Once enough nodes have registered, it divides the keyspace, creates
 * each partition's replicas with the full voter list, lets the preferred leader campaign, and
 * activates the partition when a leader serves.
 *
 * <p>No other code creates a replica with a voter list; later replicas join a running group. The
 * nodes ensure that a late order cannot bootstrap a group twice: they reject old fencing tokens,
 * orders for another node ID, and groups that they have removed.
 */
public final class InitialPartitionsReconciler implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(InitialPartitionsReconciler.class);
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration NODE_START_TIMEOUT = Duration.ofMillis(300);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /**
   * A node creates replicas one at a time. With hundreds of orders at once, most would time out,
   * and their retries would delay the rest further.
   */
  private static final int CONCURRENT_CREATIONS_MIN = 8;

  /**
   * A node that has registered before it could inherit the cluster's region corrects that within
   * this time. Until then it looks like a node of a further zone.
   */
  private static final Duration REGION_CORRECTION_TIME = Duration.ofSeconds(15);

  private final AtomicBoolean attempted = new AtomicBoolean();
  private final Semaphore creations;
  private final NodeReports reports;
  private final int initialNodes;
  private final int initialZones;
  private final int initialPartitions;
  private final int replicationFactor;
  private final LongSupplier nanoClock;
  private Set<String> zonesSeen = Set.of();
  private long zonesSeenNanos;

  public InitialPartitionsReconciler(
      NodeReports reports,
      int initialNodes,
      int initialZones,
      int initialPartitions,
      int replicationFactor,
      LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.creations = new Semaphore(Math.max(CONCURRENT_CREATIONS_MIN, initialNodes), true);
    this.reports = reports;
    this.initialNodes = initialNodes;
    this.initialZones = initialZones;
    this.initialPartitions = initialPartitions;
    this.replicationFactor = replicationFactor;
  }

  @Override
  public List<Work> due(Metadata metadata) {
    if (metadata.image().clusterId().isEmpty()) {
      return List.of();
    }
    if (metadata.image().partitions().isEmpty()) {
      var nodes = usable(metadata);
      return !awaitsRegions(nodes) && suffice(nodes)
          ? List.of(new Work("cut-keyspace", context -> divideKeyspace(context, nodes)))
          : List.of();
    }
    if (metadata.replicas().inactive() == 0) {
      return List.of();
    }
    var work = new ArrayList<Work>();
    for (var partition : metadata.image().partitions().values()) {
      if (!partition.active()) {
        work.add(
            new Work(
                Keys.partition(partition.partitionId()),
                context -> create(context, metadata, partition)));
      }
    }
    return List.copyOf(work);
  }

  private List<NodeRecord> usable(Metadata metadata) {
    return metadata.image().nodes().values().stream()
        .filter(node -> node.takesReplicas() && reports.alive(node.nodeId()))
        .sorted(Comparator.comparing(NodeRecord::nodeId))
        .toList();
  }

  private boolean suffice(List<NodeRecord> nodes) {
    long zones = nodes.stream().map(Placement::zone).distinct().count();
    return nodes.size() >= initialNodes && zones >= initialZones;
  }

  /** Whether two zones differ only in their region, and the zones have changed recently. */
  private synchronized boolean awaitsRegions(List<NodeRecord> nodes) {
    var zones = nodes.stream().map(Placement::zone).collect(Collectors.toSet());
    if (!zones.equals(zonesSeen)) {
      zonesSeen = zones;
      zonesSeenNanos = nanoClock.getAsLong();
    }
    return nodes.stream().map(NodeRecord::az).distinct().count() < zones.size()
        && nanoClock.getAsLong() - zonesSeenNanos < REGION_CORRECTION_TIME.toNanos();
  }

  /** Returns null unless the node runs under this ID. It may never have received the ID. */
  private static @Nullable NodeReport status(ReconcileContext context, NodeRecord node) {
    var report = context.orders().status(node);
    return report != null && report.nodeId().equals(node.nodeId()) ? report : null;
  }

  private boolean divideKeyspace(ReconcileContext context, List<NodeRecord> registered)
      throws InterruptedException {
    if (!attempted.getAndSet(true)) {
      // The last node has only just registered. A retry's backoff would delay the first write.
      var _ =
          Poll.of(NODE_START_TIMEOUT, POLL_INTERVAL)
              .until(() -> registered.stream().allMatch(node -> status(context, node) != null));
    }
    var limits = new ConcurrentHashMap<String, Integer>();
    var running =
        Parallel.map(
            registered,
            node -> {
              var report = status(context, node);
              if (report != null) {
                limits.put(node.nodeId(), report.replicasMax());
              }
              return report != null;
            });
    var nodes =
        IntStream.range(0, registered.size())
            .filter(running::get)
            .mapToObj(registered::get)
            .toList();
    if (!suffice(nodes)) {
      LOG.info(
          "Waiting to create the first partitions: {} of {} registered nodes answer",
          nodes.size(),
          registered.size());
      return false;
    }
    var partitions =
        Placement.initial(
            nodes, initialPartitions, replicationFactor, id -> limits.getOrDefault(id, 0));
    if (partitions.size() < initialPartitions) {
      LOG.warn(
          "Creating {} partitions instead of {}: the nodes' replica limits are {}. Raise initial-nodes for more",
          partitions.size(),
          initialPartitions,
          limits);
    }
    var result = context.propose(new CutKeyspace(partitions));
    LOG.info(
        "Divided the keyspace into {} partitions over {} nodes: {}",
        partitions.size(),
        nodes.size(),
        result);
    return result instanceof MetadataResult.Done;
  }

  private boolean create(ReconcileContext context, Metadata metadata, PartitionRecord partition)
      throws InterruptedException {
    var voters = new ArrayList<NodeRecord>();
    for (var nodeId : partition.replicas()) {
      var node = metadata.image().nodes().get(nodeId);
      if (node == null) {
        throw new IllegalStateException(
            "Partition " + partition.partitionId() + " names no known node: " + nodeId);
      }
      voters.add(node);
    }
    // A node that lost its disk before the group started gets no replica; repair replaces it later.
    var present = voters.stream().filter(node -> node.replacedBy() == null).toList();
    if (present.size() * 2 <= voters.size()) {
      return replaceLostVoter(context, metadata.image(), partition, voters);
    }
    creations.acquire();
    try {
      if (!createReplicas(context, partition, voters, present)
          || !awaitLeader(context, partition, present)) {
        return false;
      }
    } finally {
      creations.release();
    }
    return context.propose(new ActivatePartition(partition.partitionId()))
        instanceof MetadataResult.Done;
  }

  /**
   * Gives a replaced voter's place to its successor, because the group has no majority to start
   * with. No remaining voter may have a replica: it could hold entries, and would refuse the
   * successor its vote. Each step replaces one voter, so that the voters stop changing as soon as
   * replicas can be created.
   */
  private static boolean replaceLostVoter(
      ReconcileContext context,
      ClusterImage image,
      PartitionRecord partition,
      List<NodeRecord> voters)
      throws InterruptedException {
    long id = partition.partitionId();
    for (var node : voters) {
      if (node.replacedBy() == null && !lacksReplica(status(context, node), id)) {
        LOG.warn(
            "Partition {} cannot start: most of its nodes {} were replaced, and {} is down or has an earlier log. Start that node. If it is running and the cluster has no data yet, move its directory aside and restart it",
            id,
            partition.replicas(),
            node.nodeId());
        return false;
      }
    }
    var lost = voters.stream().filter(node -> node.replacedBy() != null).findFirst().orElseThrow();
    String successor = ReplicaRepairReconciler.successor(image, lost).nodeId();
    LOG.info("Partition {} has never started: {} replaces {}", id, successor, lost.nodeId());
    return context.propose(new ReplaceVoter(id, lost.nodeId(), successor))
        instanceof MetadataResult.Done;
  }

  private static boolean lacksReplica(@Nullable NodeReport report, long partitionId) {
    return report != null
        && report.replicas().stream().noneMatch(replica -> replica.partitionId() == partitionId);
  }

  private static boolean createReplicas(
      ReconcileContext context,
      PartitionRecord partition,
      List<NodeRecord> voters,
      List<NodeRecord> present)
      throws InterruptedException {
    // If the first leader's node were still starting, a follower would time out and win instead.
    if (present.stream().anyMatch(node -> status(context, node) == null)) {
      LOG.info("Partition {} is waiting for its nodes to start", partition.partitionId());
      return false;
    }
    var peers = voters.stream().map(Keys::peer).toList();
    var followers =
        present.stream().filter(node -> !node.nodeId().equals(partition.firstLeader())).toList();
    var leaders =
        present.stream().filter(node -> node.nodeId().equals(partition.firstLeader())).toList();
    // Create the followers first, so that the first leader's campaign finds them.
    return createAll(context, partition, peers, followers, false)
        && createAll(context, partition, peers, leaders, true);
  }

  private static boolean createAll(
      ReconcileContext context,
      PartitionRecord partition,
      List<PeerAddress> peers,
      List<NodeRecord> nodes,
      boolean campaign)
      throws InterruptedException {
    var results =
        Parallel.map(
            nodes, node -> context.orders().createReplica(node, partition, peers, campaign));
    for (int i = 0; i < results.size(); i++) {
      if (!(results.get(i) instanceof OrderResult.Done)) {
        LOG.warn(
            "Node {} has not created its replica of partition {}: {}",
            nodes.get(i).nodeId(),
            partition.partitionId(),
            results.get(i));
        return false;
      }
    }
    return true;
  }

  /** Queries the nodes directly, because a heartbeat may be a second late. */
  private static boolean awaitLeader(
      ReconcileContext context, PartitionRecord partition, List<NodeRecord> nodes)
      throws InterruptedException {
    long deadline = System.nanoTime() + LEADER_TIMEOUT.toNanos();
    do {
      for (var node : nodes) {
        var report = context.orders().status(node);
        if (report != null && serves(report, partition.partitionId())) {
          return true;
        }
      }
      Thread.sleep(POLL_INTERVAL);
    } while (System.nanoTime() < deadline);
    LOG.warn("Partition {} has no leader yet", partition.partitionId());
    return false;
  }

  private static boolean serves(NodeReport report, long partitionId) {
    return report.replicas().stream()
        .anyMatch(replica -> replica.partitionId() == partitionId && replica.serving());
  }
}
