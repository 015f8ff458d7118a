package org.apache.ratis.server.impl;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LeaderState.StepDownReason;

/** Makes a leader step down as it does when its followers have been silent for too long. */
public final class LostMajority {
  private LostMajority() {}

  public static void stepDown(RaftServer.Division leader) {
    ((RaftServerImpl) leader)
        .getRole()
        .getLeaderStateNonNull()
        .submitStepDownEvent(StepDownReason.LOST_MAJORITY_HEARTBEATS);
  }
}
