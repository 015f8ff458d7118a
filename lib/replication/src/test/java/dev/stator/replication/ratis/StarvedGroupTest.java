package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.RpcHooks;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A lack of CPU changes no leader, but a failure still does. */
@Slow
@Execution(ExecutionMode.CONCURRENT)
class StarvedGroupTest {
  private static final Duration TIMEOUT = Duration.ofMillis(100);

  /** Lengthens a shorter election timeout to 30 seconds. */
  private static final Duration PAUSE = Duration.ofSeconds(6);

  private static final List<String> NODES = List.of("n1", "n2", "n3");

  @TempDir Path dir;

  @Test
  void starvedReplicasKeepASilentLeaderUntilTheyHaveCpuAgain() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).electionTimeout(TIMEOUT).startAll();
        var hooks = new RpcHooks()) {
      cluster.putOnAll("before");
      NODES.forEach(id -> cluster.server(id).timings().recordPauses(PAUSE));
      String leader = assertKeepsSilentLeader(cluster, hooks);

      var properties = division(cluster, leader).properties();
      assertEquals(100, properties.minRpcTimeoutMs(), "heartbeats stay as frequent");
      assertEquals(60_000, properties.maxRpcTimeoutMs());

      var followers = NODES.stream().filter(id -> !id.equals(leader)).toList();
      followers.forEach(id -> cluster.server(id).timings().recordPauses(Duration.ZERO));
      cluster.await(
          "a follower serves",
          () -> followers.stream().anyMatch(id -> cluster.log(id).status().serving()));
    }
  }

  @Test
  void replicasInOneProcessReplaceOnlyALeaderThatHasStopped() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).electionTimeout(TIMEOUT);
        var hooks = new RpcHooks()) {
      cluster.inSharedProcess().startAll().putOnAll("before");
      String leader = assertKeepsSilentLeader(cluster, hooks);

      var follower = group(cluster, leader.equals("n1") ? "n2" : "n1");
      assertThrows(IOException.class, follower.log()::beforePreVote);
      assertEquals(List.of(), cluster.server(leader).timings().peers(6), "nothing is compared");

      group(cluster, leader).stop(new IOException("the disk has failed"));
      cluster.put("after");
      assertNotEquals(leader, cluster.awaitServing());
    }
  }

  @Test
  void aStarvedFollowerIsGivenNoLeadership() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      var leader = cluster.log("n1");
      NODES.forEach(id -> cluster.server(id).timings().recordPauses(PAUSE));
      cluster.putOnAll("starved");
      cluster.await("both notices", () -> !leader.isFitToLead("n2") && !leader.isFitToLead("n3"));
      assertFalse(Futures.get(leader.handOver()));

      cluster.server("n3").timings().recordPauses(Duration.ZERO);
      cluster.putOnAll("recovered");
      cluster.await("the notice of n3", () -> leader.isFitToLead("n3"));
      assertTrue(Futures.get(leader.handOver()));
      assertEquals("n3", cluster.awaitServing());
    }
  }

  /** Drops all further requests of the leader, and watches it for ten timeouts. Returns its ID. */
  private static String assertKeepsSilentLeader(LoopbackCluster cluster, RpcHooks hooks)
      throws IOException {
    cluster.putOnAll("held");
    cluster.await("both followers hold their timers", () -> heldTimers(cluster) == 2);
    String leader = cluster.awaitServing();
    long term = cluster.log(leader).status().term();
    hooks.onAppend(
        cluster,
        (_, request) -> {
          if (request.getLeaderTerm() == term) {
            throw new IllegalStateException("the request is lost");
          }
        });
    cluster.log(leader).renew(); // an idle group would use batched heartbeats
    var division = division(cluster, leader);
    Await.throughout(
        leader + " leads",
        TIMEOUT.multipliedBy(10),
        () ->
            division.getInfo().isLeader()
                && cluster.logs().values().stream().allMatch(log -> log.status().term() == term));
    assertEquals(2, heldTimers(cluster));
    return leader;
  }

  /** Ticks first, so that a request in progress is not taken for a hold. */
  private static int heldTimers(LoopbackCluster cluster) throws IOException {
    int held = 0;
    for (String id : NODES) {
      group(cluster, id).log().updateElectionTimer();
      if (cluster.log(id).status().leader() != null
          && DivisionState.isElectionTimerHeld(division(cluster, id))) {
        held++;
      }
    }
    return held;
  }

  private static RatisGroup<String> group(LoopbackCluster cluster, String id) {
    return (RatisGroup<String>) cluster.log(id);
  }

  private static RaftServer.Division division(LoopbackCluster cluster, String id)
      throws IOException {
    return group(cluster, id).log().division();
  }
}
