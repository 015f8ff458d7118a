package org.apache.ratis.server.impl;

import dev.stator.replication.ratis.internals.RatisField;
import java.util.Objects;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LeaderStateImpl.StateUpdateEvent;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Advances a leader's commit index without waking its event thread, which Ratis does after every
 * fsync and every reply. The commit rule remains Ratis's own code. Thread-safe.
 *
 * <p>The log's thread raises the flush index and then reads the match indexes. A reply's thread
 * raises a match index and then reads the flush index. So one of them sees both changes.
 */
public final class CommitBridge {
  private CommitBridge() {}

  /**
   * Makes the log's thread wake the event thread only if that could commit something. A thread that
   * still sees Ratis's callback always wakes it, which is safe.
   */
  public static void install(RaftServer.Division division) {
    var server = (RaftServerImpl) division;
    Runnable fsynced =
        () -> {
          var leader = server.getRole().getLeaderState().orElse(null);
          if (leader != null && !waitsForFollowers(server, leader)) {
            leader.submitUpdateCommitEvent();
          }
        };
    RatisField.WORKER_COMMIT_SIGNAL.set(RatisField.LOG_WORKER.get(server.getRaftLog()), fsynced);
  }

  private static boolean waitsForFollowers(RaftServerImpl server, LeaderStateImpl leader) {
    long committed = server.getRaftLog().getLastCommittedIndex();
    return DivisionBridge.hasCommittedVoters(server)
        && server.getRaftConf().getCurrentPeers().size() > 1
        && leader
            .getLogAppenders()
            .allMatch(appender -> appender.getFollower().getMatchIndex() <= committed);
  }

  /**
   * Commits what a voter's reply has made committable. Takes the division's monitor, so the
   * appender's own thread must not call it.
   */
  public static void replied(LogAppender appender) {
    var server = (RaftServerImpl) appender.getServer();
    var leader = (LeaderStateImpl) appender.getLeaderState();
    var follower = appender.getFollower();
    if (follower.getMatchIndex() > server.getRaftLog().getLastCommittedIndex()) {
      synchronized (server) {
        // Committing a configuration can sleep and close the division, so the event thread does it.
        if (leader.isRunning() && leader.isReady() && DivisionBridge.hasCommittedVoters(server)) {
          ((StateUpdateEvent) Objects.requireNonNull(RatisField.COMMIT_EVENT.get(leader)))
              .execute();
        } else {
          leader.submitUpdateCommitEvent();
        }
      }
    }
    server.getTransferLeadership().onFollowerAppendEntriesReply(follower);
  }
}
