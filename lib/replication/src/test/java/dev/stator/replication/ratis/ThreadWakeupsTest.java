package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.RpcHooks;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * The bridges that keep Ratis's threads asleep. A race can still wake a thread, so each test
 * repeats its step until none does. Without the bridge, that never happens.
 */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class ThreadWakeupsTest extends FollowerFixture {
  private static final String LOG_WRITER = "SegmentedRaftLogWorker";

  /** Longer than both of Ratis's polling intervals. */
  private static final Duration IDLE_PERIOD = Duration.ofMillis(1_500);

  @Test
  void theApplyThreadOfAnIdleReplicaSleeps() throws Exception {
    awaitSleep("StateMachineUpdater");
  }

  @Test
  void theLogWriterOfAnIdleReplicaSleeps() throws Exception {
    awaitSleep(LOG_WRITER);
  }

  private void awaitSleep(String role) throws Exception {
    Futures.get(send(new PeerAnswers(follower()), -1, 1));
    var thread = thread(division(), role);
    var waits = new AtomicLong(-1);
    Await.until(
        role + " sleeps for a whole period",
        Await.TIMEOUT,
        IDLE_PERIOD,
        () -> waits.getAndSet(waitsOf(thread)) == waits.get());
  }

  @Test
  void aFollowerRepliesOnTheThreadThatFsynced() throws Exception {
    var answers = new PeerAnswers(follower());
    var log = division().getRaftLog();
    Await.until(
        "the log's writer replies",
        () -> {
          stallFsync();
          var replier =
              send(answers, log.getNextIndex() - 1, 1).thenApply(_ -> Thread.currentThread());
          resumeFsync();
          return Futures.get(replier).getName().contains(LOG_WRITER);
        });
  }

  @Test
  void aCommitDoesNotWakeTheLeadersEventThread() throws Exception {
    try (var cluster = new LoopbackCluster(dir.resolve("pair"), 2, false).startWithStableLeader();
        var hooks = new RpcHooks()) {
      var leader = ((RatisGroup<?>) cluster.log("n1")).log().division();
      var log = leader.getRaftLog();
      hooks.onAppend(
          cluster,
          (_, request) -> {
            long last = request.getPreviousLog().getIndex() + request.getEntriesCount();
            Await.until("the leader has fsynced first", () -> log.getFlushIndex() >= last);
          });
      var events = thread(leader, "LeaderStateImpl");
      Await.until(
          "a series of commits without the event thread",
          () -> {
            long waits = waitsOf(events);
            for (int i = 0; i < 5; i++) {
              cluster.put("after " + log.getNextIndex());
            }
            return waitsOf(events) == waits;
          });
    }
  }

  private static Thread thread(RaftServer.Division division, String role) {
    var threads =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().startsWith(division.getMemberId() + "-" + role))
            .toList();
    assertEquals(1, threads.size(), role + ": " + threads);
    return threads.getFirst();
  }

  /** Counts how often a thread has gone to sleep. */
  private static long waitsOf(Thread thread) {
    return ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId()).getWaitedCount();
  }
}
