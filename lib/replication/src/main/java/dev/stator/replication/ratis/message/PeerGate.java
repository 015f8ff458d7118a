package dev.stator.replication.ratis.message;

import java.io.IOException;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeerId;

/** Decides which peers may send a replica requests, and records when a leader last did. */
public final class PeerGate {
  private volatile Predicate<String> rejected = _ -> false;
  private volatile long leaderContactMillis;

  public void reject(Predicate<String> nodeIds) {
    rejected = nodeIds;
  }

  /**
   * Replicas that a recovery abandoned can still elect a leader among themselves. Ratis would
   * follow it if its term were higher.
   */
  public void admit(RaftPeerId peer) throws IOException {
    if (!admits(peer.toString())) {
      throw new IOException("the replica on " + peer + " was abandoned by a recovery");
    }
  }

  public boolean admits(String peerId) {
    return !rejected.test(peerId);
  }

  public void contactedByLeader() {
    leaderContactMillis = System.currentTimeMillis();
  }

  /** Returns milliseconds since 1970, or 0 if no leader has contacted the replica. */
  public long leaderContactMillis() {
    return leaderContactMillis;
  }
}
