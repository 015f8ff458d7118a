package dev.stator.replication;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A leader that shuts down transfers leadership if it can, and stops even if it cannot. */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class HandOverTest {
  @TempDir Path dir;

  @Test
  void aLeaderThatStopsMakesAnotherOneLeader() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).manualElections()) {
      // Started last, n1 never finds a peer's port closed, which would make it skip the transfer.
      for (var peer : cluster.peers().reversed()) {
        cluster.start(peer, cluster.peers());
      }
      cluster.log("n1").campaign();
      cluster.put("before");
      var former = cluster.log("n1");
      cluster.stopAfterTransfer("n1");
      assertEquals(cluster.awaitServing(), former.status().leader(), "n1 saw its successor");
      cluster.put("after");
    }
  }

  @Test
  void aFollowerThatIsShuttingDownIsNotMadeLeader() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      var leader = cluster.awaitServing();
      var follower = leader.equals("n1") ? "n2" : "n1";
      cluster.server(follower).drain(Duration.ZERO);
      // The second entry is sent only after the leader has read the reply to the first.
      for (String command : List.of("first", "second")) {
        cluster.put(command);
        Await.until(command, () -> cluster.state(follower).entries().contains(command));
      }
      assertEquals(false, cluster.log(leader).transferLeadership(ANY_TERM, follower).getNow(null));

      // The third voter alone has no majority, so the leader does not wait for a transfer.
      cluster.server(leader).drain(Await.TIMEOUT);
      assertEquals(leader, cluster.awaitServing());
    }
  }

  @Test
  void aHandOverNeedsAFollowerThatIsFitToLead() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      String leader = cluster.awaitServing();
      var log = cluster.log(leader);
      var others = log.status().voters().stream().filter(id -> !id.equals(leader)).toList();
      others.forEach(id -> cluster.state(id).fitToLead = false);
      cluster.put("unfit");
      Await.until("both notices", () -> others.stream().noneMatch(log::isFitToLead));
      assertEquals(false, log.handOver().getNow(null));

      cluster.state(others.getLast()).fitToLead = true;
      cluster.put("fit");
      Await.until("the transfer", () -> Futures.get(log.handOver()));
      assertEquals(others.getLast(), cluster.awaitServing());
    }
  }

  @Test
  void aHandOverNeedsAFollowerWithDiskSpace() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      String leader = cluster.awaitServing();
      var log = cluster.log(leader);
      var others = log.status().voters().stream().filter(id -> !id.equals(leader)).toList();
      others.forEach(
          id -> cluster.state(id).reportDisk(new DiskNotice(DiskNotice.Level.LOW, Set.of())));
      cluster.put("full");
      Await.until("both notices", () -> log.followerDisks().size() == 2);
      assertEquals(false, log.handOver().getNow(null));

      cluster.state(others.getLast()).reportDisk(DiskNotice.NONE);
      cluster.put("room");
      Await.until("the transfer", () -> Futures.get(log.handOver()));
      assertEquals(others.getLast(), cluster.awaitServing());
    }
  }

  /** An attempt would block writes until it times out. */
  @Test
  void aTransferToAnExitedPeerIsRejectedWithoutAnAttempt() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startAll()) {
      cluster.putOnAll("before");
      cluster.stop("n1");
      Await.until(
          "a serving leader to reject the transfer synchronously",
          () -> {
            var leader = cluster.log(cluster.awaitServing());
            var transfer = leader.transferLeadership(ANY_TERM, "n1");
            boolean rejected = transfer.isDone() && leader.status().serving();
            assertFalse(Futures.get(transfer));
            return rejected;
          });
    }
  }

  @Test
  void theLastOneDoesNotWaitForAnybody() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 1, false).startAll()) {
      cluster.awaitServing();
      cluster.put("alone");
      stopTogether(cluster, List.of("n1"));
      cluster.start(cluster.peers().getFirst(), cluster.peers());
      cluster.put("again");
      assertEquals(List.of("alone", "again"), cluster.state("n1").entries());
    }
  }

  @Test
  void aLeaderWhoseFollowersAreGoneDoesNotWaitForThem() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      var leader = cluster.awaitServing();
      cluster.put("before");
      var others = cluster.peers().stream().map(Peer::id).filter(id -> !id.equals(leader)).toList();
      stopTogether(cluster, others);
      stopTogether(cluster, List.of(leader));
    }
  }

  @Test
  void aLeaderThatReachesNobodyDoesNotWaitForLong() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).behindLinks().startWithStableLeader()) {
      var leader = cluster.awaitServing();
      cluster.put("before");
      cluster.cutAll();
      stopTogether(cluster, List.of(leader));
    }
  }

  @Test
  void allStopAtTheSameTime() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startAll()) {
      cluster.log("n1").campaign();
      cluster.awaitServing();
      cluster.put("before");
      stopTogether(cluster, List.of("n1", "n2", "n3"));
      cluster.startAll();
      cluster.put("after");
      var leader = cluster.awaitServing();
      assertEquals(List.of("before", "after"), cluster.state(leader).entries());
    }
  }

  /** The replicas must stop while the links are still cut. */
  private static void stopTogether(LoopbackCluster cluster, List<String> ids) throws Exception {
    var logs = ids.stream().map(cluster::log).toList();
    var stopping = ids.stream().map(cluster::stopping).toList();
    Await.until("the end of " + ids, () -> logs.stream().noneMatch(log -> log.status().alive()));
    cluster.closeLinks();
    for (var thread : stopping) {
      thread.join();
    }
  }
}
