package dev.stator.control;

import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.model.table.Slices;
import dev.stator.replication.Peer;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.security.Security;
import io.prometheus.client.CollectorRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Everything that a member of the control plane is told when it starts.
 *
 * @param data the member's folder; it belongs to one member of one cluster for ever
 * @param memberId for example c1
 * @param az the availability zone, or empty
 * @param host name or address under which members, nodes and routers reach this member
 * @param bind the address to listen on
 * @param raftPort 0: pick a free one at the first start and keep it in the data folder (only for a
 *     single member)
 * @param servicePort of the member's gRPC services; 0 as with raftPort
 * @param members all members, this one included, the same everywhere; empty for a single member
 * @param join service addresses of a running control plane that an empty directory joins, or empty
 * @param rejoins this member's data is lost, so it joins again with an empty data directory
 * @param autoRejoins with an empty data directory, this member starts a {@link Rejoin} if the other
 *     {@code members} have a leader
 * @param initialNodes how many storage nodes must have registered before the keyspace is cut into
 *     partitions
 * @param initialZones in how many availability zones these nodes must be
 * @param initialPartitions how many partitions the keyspace is cut into at first
 * @param replicationFactor replicas of each partition
 * @param splitNewTables into how many parts, a power of two, every new table is cut at creation
 * @param streamRetention how long the changes in streams can be read, the same on all members
 * @param settings start-up values of cluster settings by name, the same on all members
 * @param unsetSettings the names of the settings whose recorded values this member does not change
 * @param electionTimeout silence after which members campaign
 * @param durable false: nothing is forced to disk, nothing survives (in-memory mode)
 * @param metrics where this member registers its collectors
 * @param security the certificates and keys of this process
 * @param objectStore where backups, exports and imports are stored
 * @param sharedProcess whether all nodes of the cluster run in this process (local mode)
 */
public record ControlPlaneConfig(
    Path data,
    String memberId,
    String az,
    String host,
    String bind,
    int raftPort,
    int servicePort,
    List<Peer> members,
    List<String> join,
    boolean rejoins,
    boolean autoRejoins,
    int initialNodes,
    int initialZones,
    int initialPartitions,
    int replicationFactor,
    int splitNewTables,
    Duration streamRetention,
    Map<String, String> settings,
    Set<String> unsetSettings,
    Duration electionTimeout,
    boolean durable,
    CollectorRegistry metrics,
    Security security,
    ObjectStoreConfig objectStore,
    boolean sharedProcess) {
  public static final Duration STREAM_RETENTION = Duration.ofHours(24);

  public ControlPlaneConfig {
    members = List.copyOf(members);
    join = List.copyOf(join);
    settings = Map.copyOf(settings);
    unsetSettings = Set.copyOf(unsetSettings);
    require(
        memberId.matches("[A-Za-z0-9._-]+"),
        "id must consist of letters, digits, '.', '_' and '-', not '" + memberId + "'");
    require(!host.isBlank(), "host must not be empty");
    requirePort("raft-port", raftPort);
    requirePort("service-port", servicePort);
    require(
        members.isEmpty() || members.size() == 1 || members.size() == 3,
        "members must name 1 or 3 members of the control plane, not " + members.size());
    require(
        members.isEmpty() || join.isEmpty(),
        "members starts a new control plane and join enters a running one; give only one of them");
    require(
        !rejoins || members.size() == 3,
        "rejoin needs three members, because the lost data is copied from the other two");
    require(
        members.isEmpty() || members.stream().anyMatch(member -> member.id().equals(memberId)),
        "members must name this member, " + memberId);
    require(
        members.stream().map(Peer::id).distinct().count() == members.size(),
        "members must have distinct ids");
    require(
        replicationFactor == 1 || replicationFactor == 3 || replicationFactor == 5,
        "replicas must be 1, 3 or 5, not " + replicationFactor);
    require(
        initialNodes >= replicationFactor,
        "initial-nodes must be at least replicas, " + replicationFactor + ", not " + initialNodes);
    require(
        initialZones >= 1 && initialZones <= initialNodes,
        "initial-zones must be 1 to initial-nodes, " + initialNodes + ", not " + initialZones);
    require(
        initialPartitions >= 1 && initialPartitions <= 10_000,
        "initial-partitions must be 1 to 10000, not " + initialPartitions);
    requireValidSplitNewTables(splitNewTables);
    require(streamRetention.toMillis() > 0, "stream-retention must be at least 1 millisecond");
    require(
        electionTimeout.toMillis() >= 100 && electionTimeout.toMillis() <= 60_000,
        "election-timeout-ms must be 100 to 60000, not " + electionTimeout.toMillis());
  }

  /** Whether both routers on loopback and unauthenticated remote callers can reach this member. */
  boolean isExposedByBind() {
    return !security.enabled() && isExposed(host, bind);
  }

  /** A bound host name exposes nothing if a router can reach it over loopback. */
  static boolean isExposed(String host, String bind) {
    return Hosts.isWildcard(bind) || (!bind.equals(host) && !Hosts.isLoopback(bind));
  }

  /** Throws IllegalArgumentException unless a new table can have this many partitions. */
  public static void requireValidSplitNewTables(int splitNewTables) {
    require(
        splitNewTables >= 1
            && splitNewTables <= Slices.COUNT_MAX
            && Integer.bitCount(splitNewTables) == 1,
        "split-new-tables must be a power of two from 1 to "
            + Slices.COUNT_MAX
            + ", not "
            + splitNewTables);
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
