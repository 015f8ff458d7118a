package dev.stator.control.cluster.membership;

import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.model.Bytes;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.replication.GroupStatus;

/** The control plane's Raft group, as membership changes use it. */
public interface ControlPlaneGroup {
  GroupStatus status();

  /** Whether this member leads, or has recently heard from the leader. */
  boolean inTouch();

  /** Returns the term in which this member leads, or 0. */
  long servingTerm();

  /**
   * Commits a command and returns its result, or throws if this member does not lead.
   *
   * @param term see {@link dev.stator.replication.ReplicatedLog#propose}
   */
  MetadataResult propose(long term, Bytes requestId, MetadataCommand command)
      throws InterruptedException;

  /**
   * Gives one member a vote or takes it away. A leader that is to lose its vote transfers its
   * leadership instead.
   *
   * @param members supplies the addresses of all voters
   * @return true if the change is committed and no other is in progress
   */
  boolean setVoter(long term, String memberId, boolean votes, ControlPlaneMembers members)
      throws InterruptedException;
}
