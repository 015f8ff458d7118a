package dev.stator.control.core.reconcile;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.TestMetadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The metadata and reports of a healthy cluster in three zones, for tests of how costs grow. */
public final class LargeCluster {
  /** {@link NodeReports} reads the clock once for each node that it examines. */
  private long clockReads;

  public final NodeReports reports = new NodeReports(this::readClock, () -> 0);
  public final Metadata metadata;

  /**
   * @param nodeCount a multiple of three. The nodes are n0, n1 and so on
   */
  public LargeCluster(int nodeCount, int partitionCount) {
    var nodes = new HashMap<String, NodeRecord>();
    Map<String, List<ReplicaReport>> replicas = new HashMap<>();
    for (int i = 0; i < nodeCount; i++) {
      String id = "n" + i;
      nodes.put(id, new NodeRecord(id, "r", "az" + (i % 3), id, "", "", "", null, false));
      replicas.put(id, new ArrayList<>());
    }
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    for (int i = 0; i < partitionCount; i++) {
      var voters =
          List.of("n" + (i % nodeCount), "n" + ((i + 1) % nodeCount), "n" + ((i + 2) % nodeCount));
      var end = i == partitionCount - 1 ? null : start(i + 1);
      var partition =
          new PartitionRecord(i + 1L, start(i), end, 1, voters, voters.getFirst(), true);
      partitions.put(partition.start(), partition);
      voters.forEach(id -> replicas.get(id).add(replica(partition, id)));
    }
    metadata =
        TestMetadata.of(
            new ClusterImage("cluster", 1, nodes, partitions, Map.of())
                .withClusterVersion(ClusterVersion.LATEST));
    replicas.forEach((id, held) -> reports.reported(new NodeReport(id, 0, held)));
  }

  /** Returns how often an action examines the state of a node. */
  public long nodeVisits(Runnable action) {
    long before = clockReads;
    action.run();
    return clockReads - before;
  }

  private long readClock() {
    clockReads++;
    return 0;
  }

  private static Bytes start(int index) {
    return index == 0 ? Bytes.EMPTY : Bytes.wrap(ByteBuffer.allocate(4).putInt(index).array());
  }

  private static ReplicaReport replica(PartitionRecord partition, String nodeId) {
    boolean leads = partition.firstLeader().equals(nodeId);
    return new ReplicaReport(
        partition.partitionId(),
        leads ? "LEADER" : "FOLLOWER",
        partition.firstLeader(),
        leads,
        1,
        1,
        1,
        partition.replicas(),
        0,
        true,
        1,
        partition.start(),
        partition.end(),
        0,
        0,
        0,
        "");
  }
}
