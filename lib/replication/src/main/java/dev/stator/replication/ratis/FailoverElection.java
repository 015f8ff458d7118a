package dev.stator.replication.ratis;

import dev.stator.replication.ratis.election.Candidacy;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.impl.DivisionBridge;
import org.apache.ratis.server.protocol.RaftServerProtocol;

/**
 * One replica's part in the election that follows the exit of a leader's process. Thread-safe.
 *
 * <p>All survivors notice the exit at the same time. Staggering their campaigns by a delay is not
 * enough: on a busy machine they still split the vote, or depose the winner. Instead, every attempt
 * starts with a pre-vote, which changes no term. Raft denies a pre-vote if the voter still has a
 * leader or has a more recent log. This class also denies it if the logs are equal and the voter
 * has the lower id and is campaigning itself. Of two survivors, only one can therefore pass.
 *
 * <p>Real votes and leases are not affected, so safety does not depend on this class.
 */
final class FailoverElection {
  private final RatisLog log;
  private final AtomicInteger activeFailovers = new AtomicInteger();

  FailoverElection(RatisLog log) {
    this.log = log;
  }

  /** Stops following the exited leader, and applies the tie-break until {@link #end}. */
  void begin(String exited) {
    activeFailovers.incrementAndGet();
    try {
      DivisionBridge.forgetLeader(log.division(), exited);
    } catch (IOException closed) {
      // A closed replica takes no part in elections.
    }
  }

  /** Starts a pre-vote, unless this replica is already a candidate or knows another leader. */
  void attempt(String exited) {
    try {
      var division = log.division();
      synchronized (division) {
        // A request that the leader sent before it exited may have been handled since begin().
        DivisionBridge.forgetLeader(division, exited);
        if (log.leader() == null) {
          log.candidacy()
              .starting(Candidacy.Cause.LEADER_EXITED, division.getInfo().getCurrentTerm());
          DivisionBridge.campaign(division, false);
        }
      }
    } catch (IOException closed) {
      // A closed replica takes no part in elections.
    }
  }

  void end() {
    activeFailovers.decrementAndGet();
  }

  /** Answers another replica's pre-vote request. */
  RequestVoteReplyProto preVote(RequestVoteRequestProto request) throws IOException {
    var division = log.division();
    var candidate = request.getServerRequest().getRequestorId().toStringUtf8();
    synchronized (division) {
      var reply = ((RaftServerProtocol) division).requestVote(request);
      boolean winsTie =
          activeFailovers.get() > 0
              && DivisionBridge.isElectable(division)
              && !LeaderResignation.isStalled(division)
              && reply.getLastEntry().equals(request.getCandidateLastEntry())
              && division.getId().toString().compareTo(candidate) < 0;
      return winsTie
          ? reply.toBuilder()
              .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
              .build()
          : reply;
    }
  }
}
