package dev.stator.replication.ratis.leader;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/**
 * A leader's knowledge of one follower's log. Each reply or failure yields the next value. It uses
 * no thread, clock or server.
 *
 * <p>The match index never exceeds what the follower has fsynced of this leader's log, even if
 * replies are lost, repeated or reordered (INV-3). The next index is only an estimate.
 *
 * @param admitted whether the follower has accepted this leader's history. Until then, each request
 *     has it. A follower that has restarted since refuses the next request
 * @param matchIndex the last entry that counts towards a commit
 * @param nextIndex the first entry of the next request
 * @param commitSent the commit index in the latest accepted request
 */
public record FollowerProgress(
    State state, boolean admitted, long matchIndex, long nextIndex, long commitSent) {
  private static final long NO_INDEX = -1;

  /** Decides what the follower is sent. */
  public enum State {
    /** Entries from the next index on. */
    REPLICATE,

    /**
     * Notifications to install a snapshot. The follower rejects entries until it has been notified
     * again after the installation.
     */
    SNAPSHOT,

    /** Only heartbeats, because a request has failed. Any reply leads to {@link #REPLICATE}. */
    PROBE,

    /** Like {@link #PROBE}, but any reply leads back to {@link #SNAPSHOT}. */
    PROBE_DURING_SNAPSHOT
  }

  /** Assumes that the follower has all entries before {@code nextIndex}. */
  public static FollowerProgress startingAt(long nextIndex) {
    return new FollowerProgress(State.REPLICATE, false, NO_INDEX, nextIndex, NO_INDEX);
  }

  public boolean isProbing() {
    return state == State.PROBE || state == State.PROBE_DURING_SNAPSHOT;
  }

  public boolean installsSnapshot() {
    return state == State.SNAPSHOT || state == State.PROBE_DURING_SNAPSHOT;
  }

  /** Whether the follower has acknowledged all that it was sent, and needs only new entries. */
  public boolean isSteady() {
    return state == State.REPLICATE && admitted && matchIndex + 1 == nextIndex;
  }

  /** A request got no valid reply. The follower may return with another directory. */
  public FollowerProgress failed() {
    var probe = installsSnapshot() ? State.PROBE_DURING_SNAPSHOT : State.PROBE;
    return new FollowerProgress(probe, false, matchIndex, nextIndex, commitSent);
  }

  /** The follower has replied to entries or to a heartbeat. */
  public FollowerProgress replied(
      AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    return switch (reply.getResult()) {
      case SUCCESS -> accepted(request, reply);
      case INCONSISTENCY -> rejected(reply.getNextIndex());
      case NOT_LEADER ->
          new FollowerProgress(responding(), true, matchIndex, nextIndex, commitSent);
      case UNRECOGNIZED -> failed();
    };
  }

  /**
   * An accepted heartbeat shows that the follower has the previous entry, but not that it has
   * fsynced it. It has fsynced what it has committed, which makes up for a lost reply to entries.
   */
  private FollowerProgress accepted(
      AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
    long fsynced = NO_INDEX;
    long next = nextIndex;
    if (request.getEntriesCount() > 0) {
      fsynced = reply.getMatchIndex();
      next = Math.max(nextIndex, fsynced + 1);
    } else if (request.hasPreviousLog()) {
      fsynced = Math.min(request.getPreviousLog().getIndex(), reply.getFollowerCommit());
    }
    return new FollowerProgress(
        responding(), true, Math.max(matchIndex, fsynced), next, request.getLeaderCommit());
  }

  /**
   * Lowers the next index even below the match index, because the follower may have lost its log. A
   * follower that rejects the very index that it asks for is installing a snapshot, possibly for an
   * earlier leader.
   */
  private FollowerProgress rejected(long wantedIndex) {
    return new FollowerProgress(
        wantedIndex == nextIndex ? State.SNAPSHOT : responding(),
        true,
        matchIndex,
        wantedIndex < 0 ? nextIndex : wantedIndex,
        commitSent);
  }

  private State responding() {
    return installsSnapshot() ? State.SNAPSHOT : State.REPLICATE;
  }

  /** The follower has answered a notification, and has not reported a snapshot of its own. */
  public FollowerProgress notified(boolean installing) {
    var answered = installing ? State.SNAPSHOT : State.REPLICATE;
    return new FollowerProgress(answered, admitted, matchIndex, nextIndex, commitSent);
  }

  /** The follower has answered a notification with a snapshot that ends at {@code index}. */
  public FollowerProgress snapshotInstalled(long index) {
    return new FollowerProgress(State.REPLICATE, admitted, index, index + 1, commitSent);
  }
}
