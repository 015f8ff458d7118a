package dev.stator.replication;

import dev.stator.runtime.security.Security;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replication settings of one process.
 *
 * @param dir the directory of the Raft logs and their metadata
 * @param nodeId this process's ID in its groups. A process that has lost its directory must use a
 *     new one
 * @param host address to listen on
 * @param raftPort port to listen on, as the other members know it
 * @param electionTimeout the shortest time without a leader's request before a replica campaigns;
 *     the longest is twice that. A lease lasts 0.4 of it. Must be equal on all members
 * @param quorumReads whether each strong read contacts a majority instead of relying on a lease
 * @param fsync if false, writes are acknowledged before they are fsynced, and can be lost
 * @param logLimits heap and disk for the logs of all groups
 * @param security the certificates and keys of this process
 * @param clusterId returns the cluster of this process, so that it calls no peer of another
 *     cluster; empty while that is unknown, or if the group IDs differ between clusters
 * @param sharedProcess null unless all members of this server's groups run in this process
 */
public record ReplicationConfig(
    Path dir,
    String nodeId,
    String host,
    int raftPort,
    Duration electionTimeout,
    boolean quorumReads,
    boolean fsync,
    LogLimits logLimits,
    Security security,
    Supplier<String> clusterId,
    @Nullable SharedProcess sharedProcess) {

  public static final Duration DEFAULT_ELECTION_TIMEOUT = Duration.ofSeconds(1);

  public ReplicationConfig {
    if (nodeId.isEmpty() || !nodeId.matches("[A-Za-z0-9._-]+")) {
      throw new IllegalArgumentException(
          "nodeId must consist of letters, digits, '.', '_' and '-': " + nodeId);
    }
    if (raftPort < 1 || raftPort > 65535) {
      throw new IllegalArgumentException("raftPort must be between 1 and 65535: " + raftPort);
    }
    if (electionTimeout.toMillis() < 100 || electionTimeout.toMillis() > 60_000) {
      throw new IllegalArgumentException(
          "electionTimeout must be between 100 ms and 60 s: " + electionTimeout);
    }
  }

  /** Creates the configuration of a process whose group IDs differ between clusters. */
  public ReplicationConfig(
      Path dir,
      String nodeId,
      String host,
      int raftPort,
      Duration electionTimeout,
      boolean quorumReads,
      boolean fsync,
      LogLimits logLimits,
      Security security) {
    this(
        dir,
        nodeId,
        host,
        raftPort,
        electionTimeout,
        quorumReads,
        fsync,
        logLimits,
        security,
        () -> "",
        /* sharedProcess= */ null);
  }

  /** Returns the default configuration, with fsync and quorum reads. */
  public static ReplicationConfig of(Path dir, String nodeId, String host, int raftPort) {
    return new ReplicationConfig(
        dir,
        nodeId,
        host,
        raftPort,
        DEFAULT_ELECTION_TIMEOUT,
        /* quorumReads= */ true,
        true,
        LogLimits.withOwnAccount(),
        Security.NONE);
  }

  /** Returns this configuration for a secure process. */
  public ReplicationConfig withSecurity(Security other) {
    return new ReplicationConfig(
        dir,
        nodeId,
        host,
        raftPort,
        electionTimeout,
        quorumReads,
        fsync,
        logLimits,
        other,
        clusterId,
        sharedProcess);
  }

  /** Returns this configuration with another {@link #sharedProcess}. */
  public ReplicationConfig withSharedProcess(@Nullable SharedProcess other) {
    return new ReplicationConfig(
        dir,
        nodeId,
        host,
        raftPort,
        electionTimeout,
        quorumReads,
        fsync,
        logLimits,
        security,
        clusterId,
        other);
  }
}
