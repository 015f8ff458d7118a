package dev.stator.rpc.health;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The cluster map and each storage node's report at one moment. Immutable. */
public final class ClusterSnapshot {
  private final ClusterImage image;
  private final Map<String, NodeReport> reports;

  private final Map<String, NodeReport> laterReports;
  private final Map<Long, String> leaders;

  /**
   * @param reports by node ID; a node that did not respond is absent
   */
  public ClusterSnapshot(ClusterImage image, Map<String, NodeReport> reports) {
    this(image, reports, Map.of(), leaders(reports));
  }

  private ClusterSnapshot(
      ClusterImage image,
      Map<String, NodeReport> reports,
      Map<String, NodeReport> laterReports,
      Map<Long, String> leaders) {
    this.image = image;
    this.reports = Collections.unmodifiableMap(new HashMap<>(reports));
    this.laterReports = new HashMap<>(laterReports);
    this.leaders = leaders;
  }

  private static Map<Long, String> leaders(Map<String, NodeReport> reports) {
    var leaders = new HashMap<Long, String>();
    reports.forEach((nodeId, report) -> {
      for (var replica : report.replicas()) {
        if (replica.serving()) {
          String other = leaders.get(replica.partitionId());
          var rival = other == null ? null : find(reports, other, replica.partitionId());
          if (rival == null || replica.term() > rival.term()) {
            leaders.put(replica.partitionId(), nodeId);
          }
        }
      }
    });
    return leaders;
  }

  private static @Nullable ReplicaReport find(
      Map<String, NodeReport> reports, String nodeId, long partitionId) {
    var report = reports.get(nodeId);
    return report == null ? null : report.replica(partitionId);
  }

  /** Adds a second report of some nodes, which shows whether their replicas make progress. */
  public ClusterSnapshot withLaterReports(Map<String, NodeReport> laterReports) {
    return new ClusterSnapshot(image, reports, laterReports, leaders);
  }

  /** Returns the second report of a replica, or null if there is none. */
  @Nullable ReplicaReport laterReplica(String nodeId, long partitionId) {
    return find(laterReports, nodeId, partitionId);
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
    return find(reports, nodeId, partitionId);
  }

  /**
   * Returns the serving leader's node ID, or null. If two nodes claim to serve, the later term
   * wins.
   */
  public @Nullable String servingLeader(long partitionId) {
    return leaders.get(partitionId);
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
