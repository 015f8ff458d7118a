package dev.stator.proto.node;

import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.version.VersionRange;
import java.util.List;

/**
 * A storage node's status, sent in heartbeats and in replies to status calls.
 *
 * @param physicalMillis the node's wall clock, milliseconds since 1970
 * @param supportedVersions the cluster versions that the node supports
 * @param plantedBugs the names of the deliberate bugs that the node runs with
 * @param replicasMax how many replicas the node accepts
 */
public record NodeReport(
    String nodeId,
    long physicalMillis,
    List<ReplicaReport> replicas,
    VersionRange supportedVersions,
    List<String> plantedBugs,
    ClockReport clock,
    int replicasMax,
    LatencyReport latency) {
  /** A report without latencies. */
  public NodeReport(
      String nodeId,
      long physicalMillis,
      List<ReplicaReport> replicas,
      VersionRange supportedVersions,
      List<String> plantedBugs,
      ClockReport clock,
      int replicasMax) {
    this(
        nodeId,
        physicalMillis,
        replicas,
        supportedVersions,
        plantedBugs,
        clock,
        replicasMax,
        LatencyReport.NONE);
  }

  /** The report of a node without planted bugs. */
  public NodeReport(
      String nodeId,
      long physicalMillis,
      List<ReplicaReport> replicas,
      VersionRange supportedVersions) {
    this(
        nodeId,
        physicalMillis,
        replicas,
        supportedVersions,
        List.of(),
        ClockReport.NORMAL,
        ReplicasPerNode.DEFAULT);
  }

  /** The report of a node that runs this release. */
  public NodeReport(String nodeId, long physicalMillis, List<ReplicaReport> replicas) {
    this(nodeId, physicalMillis, replicas, ClusterVersion.supported());
  }

  public NodeReport {
    replicas = List.copyOf(replicas);
    plantedBugs = List.copyOf(plantedBugs);
  }

  NodeReport with(String nodeId, List<ReplicaReport> replicas) {
    return new NodeReport(
        nodeId,
        physicalMillis,
        replicas,
        supportedVersions,
        plantedBugs,
        clock,
        replicasMax,
        latency);
  }
}
