package org.apache.ratis.server.impl;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.Timestamp;

/** Shows the effects of the bridges that Ratis's public API does not. */
public final class DivisionState {
  private DivisionState() {}

  public static Timestamp electionTimerStart(RaftServer.Division follower) {
    return ((RaftServerImpl) follower).getRole().getFollowerState().orElseThrow().getLastRpcTime();
  }

  public static boolean hasElectionTimer(RaftServer.Division follower) {
    return ((RaftServerImpl) follower).getRole().getFollowerState().isPresent();
  }

  public static long randomElectionTimeoutMillis(RaftServer.Division division) {
    return ((RaftServerImpl) division).getRandomElectionTimeout().toLong(TimeUnit.MILLISECONDS);
  }

  public static boolean hasTransaction(RaftServer.Division division, TermIndex entry) {
    return ((RaftServerImpl) division).getTransactionManager().get(entry) != null;
  }

  /** Also true for the moment in which the follower handles a request. */
  public static boolean isElectionTimerHeld(RaftServer.Division follower) {
    return ((RaftServerImpl) follower)
        .getRole()
        .getFollowerState()
        .filter(timer -> timer.getOutstandingOp() > 0)
        .isPresent();
  }
}
