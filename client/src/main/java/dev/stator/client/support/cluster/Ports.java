package dev.stator.client.support.cluster;

import java.util.Map;

/**
 * A server's listening ports.
 *
 * @param raft for its Raft peers; 0 for a router
 * @param service gRPC, or HTTP for a router
 * @param metrics /metrics, /health and /ready
 * @param others the gRPC ports of the member and the node in a router's process
 */
record Ports(int raft, int service, int metrics, Map<ServerRole, Integer> others) {
  Ports(int raft, int service, int metrics) {
    this(raft, service, metrics, Map.of());
  }
}
