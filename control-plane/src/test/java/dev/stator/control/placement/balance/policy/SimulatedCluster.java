package dev.stator.control.placement.balance.policy;

import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.placement.balance.policy.model.ClusterSnapshot;
import dev.stator.control.placement.balance.policy.model.NodeState;
import dev.stator.control.placement.balance.policy.model.PartitionState;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.version.ClusterVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The nodes and partitions of a {@link Simulation}. */
final class SimulatedCluster {
  static final long KEYS_PER_PARTITION = 1L << 32;

  final NavigableMap<String, SimulatedNode> nodes = new TreeMap<>();
  final NavigableMap<Long, SimulatedPartition> byStart = new TreeMap<>();
  final Map<Long, SimulatedPartition> byId = new HashMap<>();
  final SimulatedLoad load;
  private final Random random;
  private long lastPartitionId;

  SimulatedCluster(Random random) {
    this.random = random;
    this.load = new SimulatedLoad(random);
  }

  /** Adds nodes that are named after their zone: a0, a1 and so on. */
  void addNodes(String zone, int count) {
    for (int i = 0; i < count; i++) {
      var id = zone + inZone(zone).size();
      nodes.put(id, new SimulatedNode(id, zone));
    }
  }

  List<SimulatedNode> inZone(String zone) {
    return nodes.values().stream().filter(node -> node.zone.equals(zone)).toList();
  }

  SimulatedNode node(String id) {
    return nodes.get(id);
  }

  Collection<SimulatedPartition> partitions() {
    return byStart.values();
  }

  /** Appends an empty, idle partition that the first node leads. */
  SimulatedPartition addPartition(List<String> replicas) {
    long start = byStart.isEmpty() ? 0 : byStart.lastEntry().getValue().end;
    var partition =
        new SimulatedPartition(drawPartitionId(), start, start + KEYS_PER_PARTITION, replicas);
    put(partition);
    return partition;
  }

  long drawPartitionId() {
    return ++lastPartitionId;
  }

  void put(SimulatedPartition partition) {
    byStart.put(partition.start, partition);
    byId.put(partition.id, partition);
  }

  /**
   * Appends partitions with log-normal loads and sizes on random nodes of zones a, b and c. Zone a
   * leads about two thirds of them. Two in every hundred are idle, empty and can be merged. One in
   * five hundred is hot enough to be split.
   */
  void addRandomPartitions(int count) {
    var zones = Stream.of("a", "b", "c").map(this::inZone).toList();
    var held = new HashMap<String, Integer>();
    for (int i = 0; i < count; i++) {
      var replicas = new ArrayList<String>();
      for (var zone : zones) {
        String id;
        do {
          id = zone.get(random.nextInt(zone.size())).id;
        } while (held.getOrDefault(id, 0) >= node(id).replicasMax);
        held.merge(id, 1, Integer::sum);
        replicas.add(id);
      }
      var partition = addPartition(replicas);
      partition.leader = replicas.get(random.nextBoolean() ? 0 : random.nextInt(3));
      partition.startMadeByBalancer = true;
      if (i % 100 >= 2) {
        // Noise splits or merges a partition near a threshold at a random time, so none is near.
        double writeUnits = Math.min(1_500, 60 * Math.exp(random.nextGaussian()));
        partition.writeUnits = i % 500 == 350 ? 3_200 : writeUnits;
        partition.readUnits = 150 * Math.exp(random.nextGaussian());
        partition.bytes = (long) Math.max(1e8, 1e9 * Math.exp(random.nextGaussian(0, 0.8)));
      }
    }
  }

  boolean hasMajority(SimulatedPartition partition) {
    return upReplicas(partition).size() * 2 > partition.replicas.size();
  }

  List<String> upReplicas(SimulatedPartition partition) {
    return partition.replicas.stream().filter(id -> node(id).up).toList();
  }

  long zones(Collection<String> nodeIds) {
    return nodeIds.stream().map(id -> node(id).zone).distinct().count();
  }

  long replicas(String nodeId) {
    return partitions().stream().filter(each -> each.replicas.contains(nodeId)).count();
  }

  long leaders(String nodeId) {
    return partitions().stream().filter(each -> each.leader.equals(nodeId)).count();
  }

  Map<String, Long> bytesByNode() {
    var bytes = new HashMap<String, Long>();
    nodes.values().forEach(node -> bytes.put(node.id, node.foreignBytes));
    partitions()
        .forEach(each -> each.replicas.forEach(id -> bytes.merge(id, each.bytes, Long::sum)));
    return bytes;
  }

  double diskUsed(String nodeId) {
    return (double) bytesByNode().get(nodeId) / node(nodeId).diskBytes;
  }

  /** Returns how far the true load of the worst running node is from the mean, as a share. */
  double loadDeviation() {
    var all = nodeLoads();
    return Math.max(all.getMax() / all.getAverage() - 1, 1 - all.getMin() / all.getAverage());
  }

  /** Returns the true loads of the running nodes. */
  DoubleSummaryStatistics nodeLoads() {
    var loads = new TreeMap<String, Double>();
    nodes.values().stream().filter(node -> node.up).forEach(node -> loads.put(node.id, 0.0));
    for (var partition : partitions()) {
      double writes = load.writeUnits(partition);
      for (var id : upReplicas(partition)) {
        boolean leads = id.equals(partition.leader);
        loads.merge(id, leads ? writes + partition.readUnits / 3 : writes / 2, Double::sum);
      }
    }
    return loads.values().stream().mapToDouble(Double::doubleValue).summaryStatistics();
  }

  /** Sends heartbeats, elects leaders and returns what the control plane would see. */
  ClusterSnapshot snapshot(List<JobRecord> jobs, List<JobSpec> refused, long nowMillis) {
    var bytes = bytesByNode();
    var nodeStates = new ArrayList<NodeState>();
    for (var node : nodes.values()) {
      node.lastHeartbeatMillis = node.up ? nowMillis : node.lastHeartbeatMillis;
      long silentMillis = nowMillis - node.lastHeartbeatMillis;
      nodeStates.add(
          new NodeState(
              node.id,
              node.zone,
              node.draining,
              silentMillis <= NodeReports.SILENCE_MAX.toMillis(),
              silentMillis,
              node.cpuBusy,
              node.cpuBusy,
              node.diskBytes,
              node.diskBytes - bytes.get(node.id),
              node.unfitToLead,
              node.replicasMax));
    }
    int hotPartitions = (int) partitions().stream().filter(load::isInHotRange).count();
    var states = new ArrayList<PartitionState>();
    for (var partition : partitions()) {
      var up = upReplicas(partition);
      boolean serves = up.size() * 2 > partition.replicas.size();
      if (serves && !up.contains(partition.leader)) {
        partition.leader = up.get(random.nextInt(up.size()));
      }
      boolean measured = serves && nowMillis >= partition.measuredFromMillis;
      states.add(
          new PartitionState(
              partition.record(),
              serves ? partition.leader : null,
              up,
              partition.startMadeByBalancer,
              /* bulkPutRunning= */ false,
              measured ? load.measure(partition, hotPartitions, byId.size()) : null));
    }
    return new ClusterSnapshot(nodeStates, states, jobs, refused, ClusterVersion.LATEST);
  }
}
