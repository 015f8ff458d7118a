package org.apache.ratis.server.impl;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.Timestamp;

/** Shows the effects of {@link DivisionBridge} that Ratis's public API does not. */
public final class DivisionState {
  private DivisionState() {}

  public static Timestamp electionTimerStart(RaftServer.Division follower) {
    return ((RaftServerImpl) follower).getRole().getFollowerState().orElseThrow().getLastRpcTime();
  }

  public static boolean hasTransaction(RaftServer.Division division, TermIndex entry) {
    return ((RaftServerImpl) division).getTransactionManager().get(entry) != null;
  }
}
