package dev.stator.rpc.health;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The cluster map and each storage node's report at one moment. Immutable. */
public final class ClusterSnapshot {
  private final ClusterImage image;
  private final Map<String, NodeReport> reports;
  private final @Nullable ClusterSnapshot later;
  private final Map<String, Map<Long, ReplicaReport>> replicasByNode = new HashMap<>();

  /**
   * @param reports by node ID; a node that did not respond is absent
   */
  public ClusterSnapshot(ClusterImage image, Map<String, NodeReport> reports) {
    this(image, reports, null);
  }

  private ClusterSnapshot(
      ClusterImage image, Map<String, NodeReport> reports, @Nullable ClusterSnapshot later) {
    this.later = later;
    this.image = image;
    this.reports = Map.copyOf(reports);
    this.reports.forEach((nodeId, report) -> {
      var replicas = new HashMap<Long, ReplicaReport>();
      report.replicas().forEach(replica -> replicas.putIfAbsent(replica.partitionId(), replica));
      replicasByNode.put(nodeId, replicas);
    });
  }

  /** Adds a second report of some nodes, which shows whether their replicas make progress. */
  public ClusterSnapshot withLaterReports(Map<String, NodeReport> laterReports) {
    return new ClusterSnapshot(image, reports, new ClusterSnapshot(image, laterReports));
  }

  /** Returns the second report of a replica, or null if there is none. */
  @Nullable ReplicaReport laterReplica(String nodeId, long partitionId) {
    return later == null ? null : later.replica(nodeId, partitionId);
  }

  public ClusterImage image() {
    return image;
  }

  /** Returns the reports by node ID. A node that did not respond is absent. */
  public Map<String, NodeReport> reports() {
    return reports;
  }

  /** Returns the node's report of its replica, or null if there is none. */
  public @Nullable ReplicaReport replica(String nodeId, long partitionId) {
    return replicasByNode.getOrDefault(nodeId, Map.of()).get(partitionId);
  }

  /**
   * Returns the serving leader's node ID, or null. If two nodes claim to serve, the later term
   * wins.
   */
  public @Nullable String servingLeader(long partitionId) {
    String leader = null;
    long term = -1;
    for (var report : reports.values()) {
      var replica = replica(report.nodeId(), partitionId);
      if (replica != null && replica.serving() && replica.term() > term) {
        leader = report.nodeId();
        term = replica.term();
      }
    }
    return leader;
  }

  /** Returns whether the partition has a serving leader and all of its replicas are running. */
  public boolean whole(PartitionRecord partition) {
    long partitionId = partition.partitionId();
    return servingLeader(partitionId) != null
        && partition.replicas().stream()
            .map(nodeId -> replica(nodeId, partitionId))
            .allMatch(replica -> replica != null && replica.alive());
  }
}
