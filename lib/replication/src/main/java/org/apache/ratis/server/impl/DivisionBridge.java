package org.apache.ratis.server.impl;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState.StepDownReason;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Exposes the internals of a Ratis division that Stator needs. It is in Ratis' package for that
 * reason, and makes no decisions itself.
 */
public final class DivisionBridge {
  private DivisionBridge() {}

  /**
   * Starts an election. Returns false unless this member is a follower and a voter.
   *
   * <p>The public {@code startLeaderElection} refuses if the last entry is from an earlier term.
   * That is the case after a failed election, when a retry is needed.
   *
   * @param deposes whether to skip the pre-vote, which can depose a leader. A group's first
   *     election always skips it, because there is no leader yet
   */
  public static boolean campaign(RaftServer.Division division, boolean deposes) {
    var server = (RaftServerImpl) division;
    synchronized (server) {
      boolean may = isElectable(server) && server.getInfo().isFollower();
      if (may) {
        server.changeToCandidate(deposes || server.getState().getCurrentTerm() == 0);
      }
      return may;
    }
  }

  /**
   * Starts a pre-vote if this member has just stepped down because its followers were silent. Ratis
   * would wait five seconds. If one follower is faulty and the other was only paused, this member
   * usually has the longest log, so that nobody else can win meanwhile.
   */
  public static void campaignAfterLostMajority(RaftServer.Division division) {
    var server = (RaftServerImpl) division;
    if (waitsAfterLostMajority(server)) {
      synchronized (server) {
        if (waitsAfterLostMajority(server)) {
          campaign(server, /* deposes= */ false);
        }
      }
    }
  }

  private static boolean waitsAfterLostMajority(RaftServerImpl server) {
    var leader = server.getState().getLeaderId();
    return (leader == null || leader.equals(server.getId()))
        && server
            .getRole()
            .getFollowerState()
            .filter(FollowerState::lostMajorityHeartbeatsRecently)
            .isPresent();
  }

  /** Whether this member is running and is a voter that is neither joining nor leaving. */
  public static boolean isElectable(RaftServer.Division division) {
    var server = (RaftServerImpl) division;
    return server.isRunning() && server.getRaftConf().containsInBothConfs(server.getId());
  }

  /**
   * If this member follows {@code leader}, clears that so that it can grant pre-votes. Term and
   * vote stay unchanged, and the leader's next request restores it.
   */
  public static void forgetLeader(RaftServer.Division division, String leader) {
    var server = (RaftServerImpl) division;
    synchronized (server) {
      if (RaftPeerId.valueOf(leader).equals(server.getState().getLeaderId())) {
        server.getState().setLeader(null, "connection refused");
      }
    }
  }

  /**
   * Drops a follower's transaction context, which keeps its entry on the heap. Ratis creates
   * another if it applies the entry later.
   */
  public static void forgetTransaction(RaftServer.Division division, TermIndex entry) {
    ((RaftServerImpl) division).getTransactionManager().remove(entry);
  }

  /**
   * Restarts the election timer, as a heartbeat does. Returns false, and does nothing, unless this
   * member is a running follower of {@code leader} in {@code term}. Does not block.
   */
  public static boolean restartElectionTimer(
      RaftServer.Division division, RaftPeerId leader, long term) {
    var server = (RaftServerImpl) division;
    return leader.equals(server.getState().getLeaderId())
        && server.getState().getCurrentTerm() == term
        // This type restarts the timer without counting a request in progress.
        && server.updateLastRpcTime(FollowerState.UpdateType.REQUEST_VOTE).isPresent();
  }

  /** Whether the follower is a voter and no change is under way. */
  public static boolean isStableVoter(RaftServer.Division division, RaftPeerId follower) {
    var configuration = ((RaftServerImpl) division).getRaftConf();
    return configuration.isStable() && configuration.containsInConf(follower);
  }

  /**
   * Whether the group has three voters, which include this follower, and no change is under way.
   */
  public static boolean isOneOfThreeVoters(RaftServer.Division division, RaftPeerId follower) {
    var configuration = ((RaftServerImpl) division).getRaftConf();
    return configuration.isStable()
        && configuration.containsInConf(follower)
        && configuration.getCurrentPeers().size() == 3;
  }

  /** Sends every follower a request now, which carries the commit index. */
  public static void nudgeFollowers(RaftServer.Division division) {
    ((RaftServerImpl) division)
        .getRole()
        .getLeaderState()
        .ifPresent(leader -> leader.getLogAppenders().forEach(LogAppender::triggerHeartbeat));
  }

  /** Whether the latest configuration is committed, and is not joint. */
  public static boolean hasCommittedVoters(RaftServer.Division division) {
    var configuration = ((RaftServerImpl) division).getRaftConf();
    return configuration.isStable()
        && configuration.getLogEntryIndex() <= division.getRaftLog().getLastCommittedIndex();
  }

  /** Makes the leader of {@code term} a follower once its monitor is free. Writes nothing. */
  public static void stepDown(RaftServer.Division division, long term) {
    ((RaftServerImpl) division)
        .getRole()
        .getLeaderState()
        .filter(leader -> leader.getCurrentTerm() == term)
        .ifPresent(leader -> leader.submitStepDownEvent(StepDownReason.FORCE));
  }

  /**
   * Transfers the leadership. Fails if another transfer is under way.
   *
   * <p>If the successor refuses before Ratis has started the timeout, Ratis reports the failure but
   * keeps the transfer pending. The leader would then reject every entry for as long as it leads.
   */
  public static CompletableFuture<RaftClientReply> transfer(
      RaftServer.Division division, TransferLeadershipRequest request) throws IOException {
    var server = (RaftServerImpl) division;
    synchronized (server) {
      if (server.isSteppingDown()) {
        throw new IOException("another transfer is under way");
      }
      boolean underWay = false;
      try {
        var reply = server.transferLeadershipAsync(request);
        underWay = !reply.isDone();
        return reply;
      } finally {
        if (!underWay) {
          server.getTransferLeadership().complete(TransferLeadership.Result.DIFFERENT_LEADER);
        }
      }
    }
  }

  /** Makes this member start no more elections. It still votes and follows. */
  public static void pauseElections(RaftServer.Division division) {
    ((RaftServerImpl) division).getRole().setLeaderElectionPause(true);
  }

  /**
   * Returns the followers that have not replied for a while; empty if this member does not lead.
   */
  public static Set<RaftPeerId> silentFollowers(RaftServer.Division division, long millis) {
    return ((RaftServerImpl) division)
        .getRole().getLeaderState().stream()
            .flatMap(LeaderStateImpl::getLogAppenders)
            .filter(each -> each.getFollower().getLastRpcResponseTime().elapsedTimeMs() > millis)
            .map(LogAppender::getFollowerId)
            .collect(Collectors.toSet());
  }

  /** Returns the {@link #matchIndexes}, and the last index that this member has fsynced. */
  public static Map<RaftPeerId, Long> fsyncedIndexes(RaftServer.Division division) {
    var indexes = new HashMap<>(matchIndexes(division));
    indexes.put(division.getId(), division.getRaftLog().getFlushIndex());
    return indexes;
  }

  /** Returns the appender of each follower; empty if this member does not lead. */
  public static List<LogAppender> appenders(RaftServer.Division division) {
    var leader = ((RaftServerImpl) division).getRole().getLeaderState().orElse(null);
    return leader == null ? List.of() : leader.getLogAppenders().toList();
  }

  /** Returns the match index of each follower; empty if this member does not lead. */
  public static Map<RaftPeerId, Long> matchIndexes(RaftServer.Division division) {
    var leader = ((RaftServerImpl) division).getRole().getLeaderState().orElse(null);
    if (leader == null) {
      return Map.of();
    }
    return leader
        .getLogAppenders()
        .collect(
            Collectors.toMap(
                appender -> appender.getFollower().getId(),
                appender -> appender.getFollower().getMatchIndex(),
                Math::max));
  }
}
