package dev.stator.storage.node;

import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.replication.SharedProcess;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.runtime.security.Security;
import dev.stator.storage.planted.PlantedBug;
import dev.stator.storage.store.resources.StoreLimits;
import io.prometheus.client.CollectorRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a storage node.
 *
 * @param data the node's directory; it belongs permanently to one node of one cluster
 * @param az the availability zone, for example A; a partition's replicas are spread over zones
 * @param host the name or address at which peers and routers reach this node
 * @param bind the address to listen on
 * @param raftPort 0 picks a free port at the first start and stores it in the data directory
 * @param servicePort the port of the gRPC services; 0 as for raftPort
 * @param metricsAddress host:port of this process's /metrics, reported to the control plane; empty
 *     if there is none
 * @param controlPlane host:port of each control plane member
 * @param replaces the ID of a lost node whose replicas this new node takes over; if empty, it
 *     replaces only a node that had the same address
 * @param electionTimeout the silence after which followers campaign; the lease is 0.4 of it
 * @param quorumReads whether consistent reads contact a majority instead of relying on clocks
 * @param consistentLimitedReads whether every read under a capacity limit is strongly consistent,
 *     whatever it is charged as (local mode)
 * @param durable false disables fsync, so that nothing survives (in-memory mode)
 * @param expiryInterval how often the node scans for expired items
 * @param memory the memory budget of this process
 * @param plantedBugs empty, except when the chaos tests verify their checkers
 * @param metrics the registry for this node's collectors
 * @param security the certificates and keys of this process
 * @param objectStore where backups, exports and imports are stored
 * @param sharedProcess null unless all nodes of the cluster run in this process (local mode)
 */
public record StorageNodeConfig(
    Path data,
    String region,
    String az,
    String host,
    String bind,
    int raftPort,
    int servicePort,
    String metricsAddress,
    List<String> controlPlane,
    String replaces,
    Duration electionTimeout,
    boolean quorumReads,
    boolean consistentLimitedReads,
    boolean durable,
    Duration expiryInterval,
    StoreLimits limits,
    MemoryBudget memory,
    Set<PlantedBug> plantedBugs,
    CollectorRegistry metrics,
    Security security,
    ObjectStoreConfig objectStore,
    @Nullable SharedProcess sharedProcess) {
  public static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(1);

  public StorageNodeConfig {
    controlPlane = List.copyOf(controlPlane);
    plantedBugs = Set.copyOf(plantedBugs);
    require(!region.isBlank(), "region must not be empty");
    require(!az.isBlank(), "az must not be empty: name the availability zone, for example --az A");
    require(!host.isBlank(), "host must not be empty");
    require(!controlPlane.isEmpty(), "control-plane must name at least one host:port");
    requirePort("raft-port", raftPort);
    requirePort("service-port", servicePort);
    require(
        electionTimeout.toMillis() >= 100 && electionTimeout.toMillis() <= 60_000,
        "election-timeout-ms must be 100 to 60000, not " + electionTimeout.toMillis());
    require(expiryInterval.isPositive(), "expiry-interval must be at least 1 millisecond");
  }

  /** A node on loopback with free ports and every other setting at its default. */
  public static StorageNodeConfig of(
      Path data, String az, List<String> controlPlane, Security security) {
    return new StorageNodeConfig(
        data,
        "us-east-1",
        az,
        "127.0.0.1",
        "127.0.0.1",
        0,
        0,
        "",
        controlPlane,
        "",
        Duration.ofSeconds(1),
        /* quorumReads= */ true,
        false,
        true,
        EXPIRY_INTERVAL,
        StoreLimits.DEFAULT,
        MemoryBudget.forStorageNode(MemoryBudget.heapBytes()),
        Set.of(),
        new CollectorRegistry(),
        security,
        ObjectStoreConfig.NONE,
        /* sharedProcess= */ null);
  }

  private static void requirePort(String name, int port) {
    require(port >= 0 && port <= 65535, name + " must be 0 (pick one) to 65535, not " + port);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
