package dev.stator.replication.ratis;

import dev.stator.replication.ratis.leader.HeartbeatSender;
import dev.stator.replication.ratis.message.HeartbeatBatch;
import dev.stator.replication.ratis.message.HeartbeatBatch.Heartbeat;
import dev.stator.replication.retention.LogHolds;
import java.io.IOException;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionBridge;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * Lets the {@link HeartbeatSender} send the heartbeats of one {@link Appender} while its group is
 * idle: the leader has fsynced and committed its whole log, and the follower knows that.
 * Thread-safe. It takes neither the division's monitor nor the log's lock, which a slow disk holds.
 */
final class BatchedHeartbeat implements HeartbeatSender.Member {
  private static final long SLEEP_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final LogAppender appender;
  private final RatisStateMachine<?> stateMachine;
  private final BooleanSupplier upToDate;
  private final Runnable wake;
  private final long term;
  private volatile boolean batched;

  /**
   * @param upToDate whether the follower responds, installs no snapshot, and has been sent the
   *     commit index
   * @param wake makes the appender call {@link #sleepNanos} again
   */
  BatchedHeartbeat(LogAppender appender, BooleanSupplier upToDate, Runnable wake) {
    this.appender = appender;
    this.stateMachine = RatisStateMachine.of(appender.getServer());
    this.upToDate = upToDate;
    this.wake = wake;
    this.term = appender.getServer().getInfo().getCurrentTerm();
  }

  /** Returns how long the appender may sleep if its next heartbeat is due in {@code dueNanos}. */
  long sleepNanos(long dueNanos) {
    return batched && dueNanos > 0 ? SLEEP_NANOS : dueNanos;
  }

  @Override
  public @Nullable Heartbeat heartbeat() {
    var division = appender.getServer();
    var follower = appender.getFollower();
    long committed = division.getRaftLog().getLastCommittedIndex();
    boolean idle =
        appender.isRunning()
            && upToDate.getAsBoolean()
            && division.getRaftLog().getFlushIndex() == committed
            && follower.getMatchIndex() == committed
            && follower.getNextIndex() == committed + 1
            && !appender.getLeaderState().isFollowerBootstrapping(follower)
            && stateMachine.runs()
            && stateMachine.holds().recoveryIndex() == LogHolds.NONE;
    return idle
        ? new Heartbeat(division.getMemberId().getGroupId().getUuid(), term, committed)
        : null;
  }

  @Override
  public void accepted(Heartbeat heartbeat, long sentNanos) {
    var follower = appender.getFollower();
    follower.updateLastRpcResponseTime();
    stateMachine.log().acks().accepted(follower.getId(), term, sentNanos);
    stateMachine.holds().responded(follower.getId().toString());
    setBatched(true);
  }

  @Override
  public void release() {
    setBatched(false);
  }

  private synchronized void setBatched(boolean value) {
    if (batched != value) {
      batched = value;
      wake.run();
    }
  }

  /**
   * On a follower: returns the positions of the accepted heartbeats. A replica accepts one only if
   * an empty AppendEntries would change nothing but its timers: it already follows that leader in
   * that term, and has the same commit index. It waits for no group, and wakes no thread.
   */
  static BitSet receive(RaftServer server, HeartbeatBatch batch) throws IOException {
    if (!batch.follower().equals(server.getId().toString())) {
      throw new IOException("this is not " + batch.follower());
    }
    var leader = RaftPeerId.valueOf(batch.leader());
    var accepted = new BitSet();
    for (int i = 0; i < batch.heartbeats().size(); i++) {
      accepted.set(i, accept(server, leader, batch.heartbeats().get(i)));
    }
    return accepted;
  }

  private static boolean accept(RaftServer server, RaftPeerId leader, Heartbeat heartbeat) {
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
