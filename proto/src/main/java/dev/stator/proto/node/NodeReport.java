package dev.stator.proto.node;

import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.version.VersionRange;
import java.time.Duration;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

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
    replicas = ReplicaList.copyOf(replicas);
    plantedBugs = List.copyOf(plantedBugs);
  }

  /** Returns the time between heartbeats: half a second, rising to one second at 1,000 nodes. */
  public static Duration interval(int nodes) {
    return Duration.ofMillis(Math.clamp(nodes, 500, 1_000));
  }

  /** Returns the node's replica of a partition, or null. */
  public @Nullable ReplicaReport replica(long partitionId) {
    return ReplicaList.copyOf(replicas).find(partitionId);
  }

  /** Returns the report with only the replicas of some partitions. */
  public NodeReport select(LongPredicate partitionIds) {
    return with(nodeId, ReplicaList.copyOf(replicas).select(partitionIds));
  }

  /**
   * Whether the replicas are known to differ from an earlier report's only in their counters and
   * ages. Takes constant time.
   */
  public boolean changesOnlyCountersOf(NodeReport earlier) {
    return ReplicaList.copyOf(replicas).sharesStatuses(ReplicaList.copyOf(earlier.replicas));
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
