package dev.stator.replication;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Slow
class RatisReplicationTest {
  @TempDir Path dir;

  @Test
  void commandsAreAppliedInOrderEverywhereAndReadOnTheLeader() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      var leader = cluster.awaitServing();
      var futures = new ArrayList<CompletableFuture<Proposal<String>>>();
      for (int i = 0; i < 500; i++) {
        futures.add(
            cluster.log(leader).propose(ANY_TERM, ("c" + i).getBytes(StandardCharsets.UTF_8)));
      }
      for (int i = 0; i < 500; i++) {
        var committed = assertInstanceOf(Proposal.Committed.class, Futures.get(futures.get(i)));
        assertEquals("c" + i + "!", committed.result());
      }
      var expected = IntStream.range(0, 500).mapToObj(i -> "c" + i).toList();
      var read = Futures.get(cluster.log(leader).read(() -> cluster.state(leader).entries()));
      assertEquals(new Reading.Value<>(expected), read);
      for (var state : cluster.states().values()) {
        Await.until("replicas equal", () -> state.size() == 500);
        assertEquals(expected, state.entries());
      }
      var other =
          cluster.logs().keySet().stream()
              .filter(id -> !id.equals(leader))
              .findFirst()
              .orElseThrow();
      assertEquals(
          new Proposal.NotLeader<String>(leader),
          Futures.get(cluster.log(other).propose(ANY_TERM, new byte[] {1})));
      assertEquals(
          new Reading.NotLeader<List<String>>(leader),
          Futures.get(cluster.log(other).read(() -> List.of())));
    }
  }

  /** Heartbeats are 30 seconds apart, so waiting for one after each write would time out. */
  @Test
  void followersLearnOfACommitWithoutWaitingForAHeartbeat() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      assertTimeoutPreemptively(
          Await.TIMEOUT,
          () -> {
            for (int i = 0; i < 20; i++) {
              var command = "write " + i;
              cluster.put(command);
              for (var state : cluster.states().values()) {
                cluster.await(command, () -> state.entries().contains(command));
              }
            }
          });
    }
  }

  @Test
  void aLeaderServesAgainAfterItCouldNotStampALeaseRelease() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 2, false).startWithStableLeader()) {
      cluster.put("before");
      var leader = cluster.log("n1");
      cluster.await("n1 has a lease", () -> leader.servingTerm() > 0);
      cluster
          .state("n1")
          .beforeStamp(() -> {
            throw new IllegalStateException("disputed");
          });
      assertFalse(Futures.get(leader.transferLeadership(ANY_TERM, "n2")));
      cluster.state("n1").beforeStamp(() -> {});

      cluster.put("after");

      var read = leader.read(cluster.state("n1")::entries);
      assertEquals(new Reading.Value<>(List.of("before", "after")), Futures.get(read));
    }
  }

  /** The sending thread is paused after the queue has checked the term. */
  @Test
  void anEntryIsNotAppendedInALaterTermOfItsLeader() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 2, false).startAll()) {
      var before = cluster.put("before").position();
      var leader = cluster.awaitServing();
      var other = cluster.peers().get(leader.equals("n1") ? 1 : 0);
      var log = cluster.log(leader);
      long term = log.status().term();
      var paused = new CompletableFuture<Void>();
      var resume = new CompletableFuture<Void>();
      cluster
          .state(leader)
          .beforeStamp(() -> {
            paused.complete(null);
            resume.join();
          });
      var late =
          CompletableFuture.supplyAsync(
              () -> log.propose(term, new byte[1]), Thread::startVirtualThread);
      try {
        cluster.await("the sender is paused", () -> paused.isDone() || late.isDone());
        cluster.stop(other.id());
        cluster.await("the leader steps down", () -> !log.status().role().equals("LEADER"));
        cluster.start(other, cluster.peers());
        cluster.await(
            "it leads again",
            () -> {
              Futures.get(cluster.log(other.id()).transferLeadership(ANY_TERM, leader));
              var status = log.status();
              return status.role().equals("LEADER")
                  && status.appliedIndex() > before.index()
                  && status.appliedIndex() == log.lastIndex();
            });
      } finally {
        resume.complete(null);
      }

      assertInstanceOf(Proposal.NotLeader.class, Futures.get(Futures.get(late)));
      cluster.put("after");
      assertEquals(List.of("before", "after"), cluster.state(cluster.awaitServing()).entries());
    }
  }
}
