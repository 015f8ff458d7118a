package dev.stator.replication;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** The Raft server of one process and the groups in it. */
public interface Replication extends AutoCloseable {
  /**
   * Creates or reopens this process's replica of a group.
   *
   * @param peers all voters when the group is created or reopened; empty when this replica joins a
   *     running group
   */
  <R> ReplicatedLog<R> open(UUID groupId, List<Peer> peers, ReplicatedState<R> state)
      throws IOException;

  /** Stops this process's replica of a group and deletes its log, but not its state. */
  void remove(UUID groupId) throws IOException;

  /**
   * Compares this process's replica of a group, open or not, with the given voters. Call it before
   * {@link #remove}. Blocks for a few seconds at most.
   */
  default LogComparison compareWithVoters(UUID groupId, List<Peer> voters) throws IOException {
    return LogComparison.CONTAINED;
  }

  /** Closes a group's replica and keeps its log, so that it can be opened again. */
  void closeGroup(UUID groupId) throws IOException;

  /** Returns the groups that have a log on disk but are not open. {@link #remove} deletes one. */
  Set<UUID> unopened() throws IOException;

  /** Closes all replicas of this process, after up to a second of transferring their leadership. */
  @Override
  void close();
}
