package dev.stator.model.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The control plane's record of a storage node.
 *
 * @param nodeId for example n1; a node whose disk was wiped comes back under a new one
 * @param raftAddress host:port of its Raft peer server
 * @param serviceAddress host:port of its gRPC services
 * @param metricsAddress host:port of its /metrics
 * @param replacedBy the node that has taken its place, or null. It is cleared if this one returns
 * @param draining whether its replicas are being or have been moved away. It then gets no new ones
 */
public record NodeRecord(
    String nodeId,
    String region,
    String az,
    String host,
    String raftAddress,
    String serviceAddress,
    String metricsAddress,
    @Nullable String replacedBy,
    boolean draining) {

  /** Whether the node may receive replicas while it is alive. */
  public boolean takesReplicas() {
    return replacedBy == null && !draining;
  }

  public NodeRecord withReplacedBy(String successor) {
    return new NodeRecord(
        nodeId, region, az, host, raftAddress, serviceAddress, metricsAddress, successor, draining);
  }

  public NodeRecord withDraining(boolean draining) {
    return new NodeRecord(
        nodeId,
        region,
        az,
        host,
        raftAddress,
        serviceAddress,
        metricsAddress,
        replacedBy,
        draining);
  }
}
