package org.apache.ratis.server.impl;

import dev.stator.replication.ratis.election.VotingRules;
import dev.stator.replication.ratis.internals.RatisField;
import java.io.IOException;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LeaderElection.Phase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link VotingRules} to a Ratis division. Raft's rules still hold: one persisted vote in a
 * term, and none for an older log.
 */
public final class VoteBridge {
  private VoteBridge() {}

  /**
   * Grants a vote to a candidate outside this member's configuration, if the rules accept it.
   *
   * @return null if the vote is not granted here
   */
  public static @Nullable RequestVoteReplyProto voteForUnknownVoter(
      RaftServer.Division division, RequestVoteRequestProto request) throws IOException {
    var server = (RaftServerImpl) division;
    var candidate = candidate(request);
    synchronized (server) {
      if (!(server.isRunning() || isLearner(server)) || hasLeader(server)) {
        return null;
      }
      var state = server.getState();
      if (!rules(server)
          .acceptsUnknownCandidate(candidate, lastEntry(request), state.getLastEntry())) {
        return null;
      }
      if (!request.getPreVote()) {
        long term = request.getCandidateTerm();
        boolean votedForOther =
            state.getVotedFor() != null && !candidate.equals(state.getVotedFor());
        if (term < state.getCurrentTerm() || (term == state.getCurrentTerm() && votedForOther)) {
          return null;
        }
        state.updateCurrentTerm(term); // persisted below, together with the vote
        // The future only reports that this member's own election thread has ended.
        var _ = server.changeToFollowerAndPersistMetadata(term, false, "candidate:" + candidate);
        state.grantVote(candidate);
        state.persistMetadata();
        var _ = server.updateLastRpcTime(FollowerState.UpdateType.REQUEST_VOTE);
      }
      return reply(server, request, true);
    }
  }

  private static boolean hasLeader(RaftServerImpl server) {
    return server.getInfo().isLeader()
        || (server.getState().getLeaderId() != null
            && server
                .getRole()
                .getFollowerState()
                .filter(FollowerState::isCurrentLeaderValid)
                .isPresent());
  }

  /**
   * Returns the vote of a learner that has part of the log, or null if this member is not one.
   *
   * <p>It stays a learner: as a follower outside the configuration it would campaign and then
   * close. It can be a departing voter, whose vote Ratis would deny to an equal log.
   */
  public static @Nullable RequestVoteReplyProto voteAsLearner(
      RaftServer.Division division, RequestVoteRequestProto request) throws IOException {
    var server = (RaftServerImpl) division;
    synchronized (server) {
      var state = server.getState();
      var own = isLearner(server) ? state.getLastEntry() : null;
      if (own == null) {
        return null;
      }
      var phase = request.getPreVote() ? Phase.PRE_VOTE : Phase.ELECTION;
      var vote = new VoteContext(server, phase, candidate(request));
      var candidate = vote.recognizeCandidate(request.getCandidateTerm());
      boolean granted = candidate != null && own.compareTo(lastEntry(request)) <= 0;
      if (candidate != null && phase == Phase.ELECTION) {
        state.updateCurrentTerm(request.getCandidateTerm());
        if (granted) {
          state.grantVote(candidate.getId());
        }
        state.persistMetadata();
      }
      return reply(server, request, granted);
    }
  }

  /** Before it has a role, a starting member may not have read how it voted. */
  private static boolean isLearner(RaftServerImpl server) {
    return server.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
        && server.getInfo().getCurrentRole() != null;
  }

  private static void startElectionTimer(RaftServerImpl server) {
    var lifeCycle = (LifeCycle) Objects.requireNonNull(RatisField.DIVISION_LIFE_CYCLE.get(server));
    if (lifeCycle.compareAndTransition(LifeCycle.State.STARTING, LifeCycle.State.RUNNING)) {
      server.getRole().startFollowerState(server, "joins the voters");
    }
  }

  private static RaftPeerId candidate(RequestVoteRequestProto request) {
    return RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
  }

  private static TermIndex lastEntry(RequestVoteRequestProto request) {
    return TermIndex.valueOf(request.getCandidateLastEntry());
  }

  private static RequestVoteReplyProto reply(
      RaftServerImpl server, RequestVoteRequestProto request, boolean granted) {
    return ServerProtoUtils.toRequestVoteReplyProto(
        candidate(request),
        server.getMemberId(),
        granted,
        server.getState().getCurrentTerm(),
        false,
        server.getState().getLastEntry(),
        request.getServerRequest().getCallId());
  }

  /**
   * Keeps a departing voter from campaigning. In Ratis, a voter that has the entry that removes it
   * campaigns, finds that it is not a member, and closes. But until that entry is committed, an
   * election may need its vote.
   */
  public static void letNoLeaverCampaign(RaftServer.Division division) {
    var server = (RaftServerImpl) division;
    if (leaves(server) != server.getRole().getFollowerState().isPresent()) {
      return;
    }
    synchronized (server) {
      if (!server.isRunning() || !server.getInfo().isFollower()) {
        return; // a learner starts its election timer when it is promoted
      }
      if (leaves(server)) {
        server.getRole().shutdownFollowerState();
      } else if (server.getRole().getFollowerState().isEmpty()) {
        server.getRole().startFollowerState(server, "member again");
      }
    }
  }

  /** Starts the election timer of a learner that has the entry that adds it. */
  public static void letJoiningVoterCampaign(RaftServer.Division division) {
    var server = (RaftServerImpl) division;
    if (isLearner(server)) {
      synchronized (server) {
        if (server.getState().getLastEntry() != null && rules(server).joins(server.getId())) {
          startElectionTimer(server);
        }
      }
    }
  }

  /** Runs for every append request, so the first check avoids an allocation. */
  private static boolean leaves(RaftServerImpl server) {
    return !server.getRaftConf().containsInConf(server.getId())
        && rules(server).departs(server.getId());
  }

  private static VotingRules<RaftPeerId> rules(RaftServerImpl server) {
    return VotingRules.of(server.getRaftConf());
  }
}
