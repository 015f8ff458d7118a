package dev.stator.proto.node;

import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.version.VersionRange;
import org.jspecify.annotations.Nullable;

/**
 * What a storage node tells the control plane when it starts.
 *
 * @param clusterId from the node's data folder; empty when the folder is empty
 * @param nodeId from the node's data folder; empty when the folder is empty
 * @param replaces the ID of a node with a lost disk that this node replaces, or empty
 * @param supportedVersions the cluster versions that the node supports
 */
public record Registration(
    String clusterId,
    String nodeId,
    String region,
    String az,
    String host,
    String raftAddress,
    String serviceAddress,
    String metricsAddress,
    String replaces,
    VersionRange supportedVersions) {
  /** The registration of a node that runs this release. */
  public Registration(
      String clusterId,
      String nodeId,
      String region,
      String az,
      String host,
      String raftAddress,
      String serviceAddress,
      String metricsAddress,
      String replaces) {
    this(
        clusterId,
        nodeId,
        region,
        az,
        host,
        raftAddress,
        serviceAddress,
        metricsAddress,
        replaces,
        ClusterVersion.supported());
  }

  public Registration {
    if (clusterId.isEmpty() != nodeId.isEmpty()) {
      throw new IllegalArgumentException(
          "A data folder holds both a cluster id and a node id, or neither");
    }
  }

  public boolean hasAddressesOf(NodeRecord node) {
    return node.raftAddress().equals(raftAddress) && node.serviceAddress().equals(serviceAddress);
  }

  /** Returns another node that has one of these addresses and has not been replaced, or null. */
  public @Nullable NodeRecord otherAtItsAddress(Iterable<NodeRecord> nodes) {
    for (var each : nodes) {
      if (each.replacedBy() == null
          && !each.nodeId().equals(nodeId)
          && (each.raftAddress().equals(raftAddress)
              || each.serviceAddress().equals(serviceAddress))) {
        return each;
      }
    }
    return null;
  }
}
