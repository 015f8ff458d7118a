package dev.stator.chaos.scale;

import com.google.protobuf.ByteString;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.HeatReport;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.heat.HeatCodec;
import dev.stator.proto.node.ClockReport;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaProgress;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.proto.node.ReportChangesCodec;
import dev.stator.proto.node.SnapshotProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The Raft groups of all simulated nodes. They hold no data, and every change commits at once. Not
 * thread-safe.
 */
final class SimulatedPartitions {
  private static final long PARTITION_BYTES = 1_000_000_000;

  /** The first leader in a record is the group's current leader. */
  private final Map<Long, PartitionRecord> groups = new HashMap<>();

  private final Map<Long, Long> terms = new HashMap<>();
  private final Map<String, Set<Long>> held = new HashMap<>();
  private final Map<String, Reports> reports = new HashMap<>();

  /**
   * The encoded reports of a node, without times and IDs. Encoding them for each call would take
   * more CPU than the control plane does.
   *
   * @param changes an idle node's heartbeat, in which the ages of all followers have changed
   */
  record Reports(ByteString complete, ByteString changes, ByteString heat) {}

  void create(PartitionRecord partition) {
    put(partition);
    partition.replicas().forEach(nodeId -> addReplica(nodeId, partition.partitionId()));
  }

  private void put(PartitionRecord partition) {
    var before = groups.put(partition.partitionId(), partition);
    partition.replicas().forEach(reports::remove);
    if (before != null) {
      before.replicas().forEach(reports::remove);
    }
  }

  void addReplica(String nodeId, long id) {
    held.computeIfAbsent(nodeId, _ -> new TreeSet<>()).add(id);
    reports.remove(nodeId);
  }

  void removeReplica(String nodeId, long id) {
    held.get(nodeId).remove(id);
    reports.remove(nodeId);
  }

  String leader(long id) {
    return groups.get(id).firstLeader();
  }

  void elect(long id, String nodeId) {
    terms.put(id, terms.getOrDefault(id, 1L) + 1);
    put(groups.get(id).withFirstLeader(nodeId));
  }

  void changeVoters(long id, List<String> voters) {
    put(groups.get(id).withReplicas(voters));
  }

  void split(long id, Bytes at, long childId) {
    if (!groups.containsKey(childId)) {
      var parent = groups.get(id);
      long epoch = parent.rangeEpoch() + 1;
      put(new PartitionRecord(id, parent.start(), at, epoch, parent.replicas(), leader(id), true));
      create(
          new PartitionRecord(
              childId, at, parent.end(), epoch, parent.replicas(), leader(id), true));
    }
  }

  /** Elects another voter wherever a node leads. */
  void replaceLeader(String nodeId) {
    for (long id : held.get(nodeId)) {
      if (leader(id).equals(nodeId)) {
        var others =
            groups.get(id).replicas().stream().filter(each -> !each.equals(nodeId)).toList();
        elect(id, others.get((int) (id % others.size())));
      }
    }
  }

  /** Returns the same object until a replica of the node changes. */
  Reports reports(String nodeId) {
    return reports.computeIfAbsent(
        nodeId,
        _ -> {
          var report = report(nodeId, 100);
          return new Reports(
              NodeCodec.encode(report).toByteString(),
              ReportChangesCodec.encode(report(nodeId, 300), report, 0).toByteString(),
              HeatCodec.encode(heat(nodeId)).toByteString());
        });
  }

  private NodeReport report(String nodeId, long followerAgeMillis) {
    var replicas =
        held.get(nodeId).stream()
            .map(id -> replica(groups.get(id), nodeId, followerAgeMillis))
            .toList();
    return new NodeReport(
        nodeId,
        0,
        replicas,
        ClusterVersion.supported(),
        List.of(),
        ClockReport.NORMAL,
        ReplicasPerNode.MAX);
  }

  private ReplicaReport replica(PartitionRecord group, String nodeId, long followerAgeMillis) {
    boolean leads = group.firstLeader().equals(nodeId);
    long ageMillis = leads ? 0 : followerAgeMillis;
    long index = 1_000_000;
    return new ReplicaReport(
        group.partitionId(),
        leads ? "LEADER" : "FOLLOWER",
        group.firstLeader(),
        leads,
        terms.getOrDefault(group.partitionId(), 1L),
        index,
        index,
        group.replicas(),
        ageMillis,
        true,
        group.rangeEpoch(),
        group.start(),
        group.end(),
        index,
        index,
        0,
        "",
        SnapshotProgress.NONE,
        ClusterVersion.LATEST,
        false,
        new ReplicaProgress(ageMillis, false, List.of()));
  }

  private HeatReport heat(String nodeId) {
    var sizes = new HashMap<Long, Long>();
    var led = new ArrayList<PartitionHeat>();
    for (long id : held.get(nodeId)) {
      sizes.put(id, PARTITION_BYTES);
      if (leader(id).equals(nodeId)) {
        led.add(
            new PartitionHeat(
                id,
                groups.get(id).rangeEpoch(),
                nodeId,
                HeatRates.ZERO,
                PARTITION_BYTES,
                PARTITION_BYTES / 1_000,
                PARTITION_BYTES,
                0,
                SplitAdvice.NONE,
                List.of()));
      }
    }
    return new HeatReport(
        new NodeHeat(
            nodeId, 0.01, 0.01, sizes.size() * PARTITION_BYTES, 2_000 * PARTITION_BYTES, sizes),
        2_000,
        led,
        List.of());
  }
}
