package dev.stator.replication;

import dev.stator.replication.ratis.RatisProcess;
import dev.stator.runtime.observe.RaftTimings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Replication by Apache Ratis: one Raft server per process, one division per group.
 *
 * <p>No group is reopened automatically. {@link #unopened} lists those that are only on disk.
 */
public final class RatisReplication implements Replication {
  private final RatisProcess process;

  private RatisReplication(RatisProcess process) {
    this.process = process;
  }

  /** Starts the Raft server of this process, without opening any group. */
  public static RatisReplication start(ReplicationConfig config) throws IOException {
    return new RatisReplication(RatisProcess.start(config));
  }

  /**
   * {@inheritDoc}
   *
   * <p>{@code peers} is used only to create the replica. A reopened replica uses its stored
   * configuration.
   */
  @Override
  public <R> ReplicatedLog<R> open(UUID groupId, List<Peer> peers, ReplicatedState<R> state)
      throws IOException {
    return process.open(groupId, peers, state);
  }

  @Override
  public void remove(UUID groupId) throws IOException {
    process.remove(groupId);
  }

  @Override
  public LogComparison compareWithVoters(UUID groupId, List<Peer> voters) throws IOException {
    return process.compareWithVoters(groupId, voters);
  }

  @Override
  public void closeGroup(UUID groupId) throws IOException {
    process.closeGroup(groupId);
  }

  @Override
  public Set<UUID> unopened() throws IOException {
    return process.unopened();
  }

  /**
   * Whether this process still follows {@code leader}, or knows a successor. Peers that run an
   * earlier release ask this before they campaign.
   */
  public boolean seesLeader(UUID groupId, String leader) {
    return process.seesLeader(groupId, leader);
  }

  /**
   * Declares that this process's directory is an old copy (INV-9). Every replica that is open, or
   * is opened or created while this is set, votes only once it has compared its log with all other
   * voters. Clearing it ends no restriction.
   */
  public void setLogsOutdated(boolean outdated) {
    process.setLogsOutdated(outdated);
  }

  /**
   * Declares that this process's directory may still turn out to be an old copy. A replica that
   * votes meanwhile is then suspended until it has compared the logs of all voters.
   */
  public void setLogsUnchecked(boolean unchecked) {
    process.setLogsUnchecked(unchecked);
  }

  public GroupRecovery recovery() {
    return process.recovery();
  }

  public RaftTimings timings() {
    return process.timings();
  }

  public LogUsage logUsage() {
    return process.logUsage();
  }

  /** Returns why this process needs a restart, or null. A stopped group is not a reason. */
  public @Nullable String notAliveBecause() {
    return process.notAliveBecause();
  }

  /**
   * Prepares for {@link #close}: transfers all leaderships, for at most {@code timeout}, and
   * accepts no new one. The replicas keep following and voting.
   */
  public void drain(Duration timeout) {
    process.drain(timeout);
  }

  @Override
  public void close() {
    process.close();
  }

  /** Closes with another limit for the leadership transfers. */
  void close(long transferTimeoutMillis) {
    process.close(transferTimeoutMillis);
  }
}
