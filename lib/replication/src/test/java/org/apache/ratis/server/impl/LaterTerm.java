package org.apache.ratis.server.impl;

import org.apache.ratis.server.RaftServer;

/** Raises a follower's term, as a request for its vote does. */
public final class LaterTerm {
  private LaterTerm() {}

  public static void enter(RaftServer.Division division) {
    var state = ((RaftServerImpl) division).getState();
    state.updateCurrentTerm(state.getCurrentTerm() + 1);
  }
}
