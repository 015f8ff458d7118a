package dev.stator.replication.ratis;

import dev.stator.replication.ratis.message.HeartbeatBatch;
import dev.stator.replication.ratis.message.HeartbeatBatch.Heartbeat;
import dev.stator.replication.retention.LogHolds;
import java.io.IOException;
import java.util.BitSet;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionBridge;

/**
 * Answers a {@link HeartbeatBatch}. A replica accepts a heartbeat only if an empty AppendEntries
 * would change nothing but its timers: it already follows that leader in that term, and has the
 * same commit index. It waits for no group, and wakes no thread.
 */
final class HeartbeatReceiver {
  private final RaftServer server;

  HeartbeatReceiver(RaftServer server) {
    this.server = server;
  }

  /** Returns the positions of the accepted heartbeats. */
  BitSet receive(HeartbeatBatch batch) throws IOException {
    if (!batch.follower().equals(server.getId().toString())) {
      throw new IOException("this is not " + batch.follower());
    }
    var leader = RaftPeerId.valueOf(batch.leader());
    var accepted = new BitSet();
    for (int i = 0; i < batch.heartbeats().size(); i++) {
      accepted.set(i, accept(leader, batch.heartbeats().get(i)));
    }
    return accepted;
  }

  private boolean accept(RaftPeerId leader, Heartbeat heartbeat) {
    try {
      var division = server.getDivision(RaftGroupId.valueOf(heartbeat.group()));
      var own = RatisStateMachine.of(division);
      if (!own.runs()) {
        return false;
      }
      own.log().peers().admit(leader);
      boolean accepted =
          !own.storage().history().isSuspended()
              && !own.log().notices().hasUnsent(own.isFitToLead())
              && !own.log().notices().disks().hasUnsent(own.diskNotice())
              && division.getRaftLog().getLastCommittedIndex() == heartbeat.commitIndex()
              && DivisionBridge.restartElectionTimer(division, leader, heartbeat.term());
      if (accepted) {
        own.log().peers().contactedByLeader();
        own.holds().announced(heartbeat.term(), LogHolds.NONE);
        own.lag().announced(heartbeat.term(), heartbeat.commitIndex());
      }
      return accepted;
    } catch (IOException notOpenOrNotAdmitted) {
      return false;
    }
  }
}
