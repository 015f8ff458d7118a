package dev.stator.replication;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A replica that is forced to be the only voter, on real Ratis. */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class GroupRecoveryTest {
  private static final long TERM = 1_000;

  @TempDir Path dir;

  @Test
  void theSurvivorCommitsItsWholeLogOnceAndIgnoresAnAbandonedLeader() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startAll()) {
      cluster.putOnAll("committed");
      String id = cluster.awaitServing();
      var survivor =
          cluster.peers().stream().filter(peer -> peer.id().equals(id)).findFirst().orElseThrow();
      var lost = cluster.peers().stream().filter(peer -> !peer.equals(survivor)).toList();
      cluster.await(
          "all have applied it",
          () -> cluster.states().values().stream().allMatch(state -> state.size() == 1));
      lost.forEach(peer -> cluster.stop(peer.id()));
      force(cluster, survivor, TERM);
      cluster.put("after");
      assertEquals(List.of("committed", "marker", "after"), cluster.state(id).entries());

      var added = cluster.newPeer("n4");
      cluster.start(added, List.of());
      cluster.await(
          "n4 votes",
          () -> Futures.get(cluster.log(id).changeVoters(ANY_TERM, List.of(survivor, added))));
      force(cluster, survivor, TERM); // a late duplicate
      assertEquals(2, cluster.log(id).status().voters().size());

      var abandoned = lost.getFirst();
      cluster.server(id).recovery().rejectPeers(Map.of(cluster.groupId(), List.of(abandoned.id())));
      cluster.start(abandoned, cluster.peers());
      force(cluster, abandoned, 2 * TERM);
      cluster.await(
          "the abandoned replica leads", () -> cluster.log(abandoned.id()).status().serving());
      assertFalse(
          Futures.get(
              cluster.log(abandoned.id()).changeVoters(ANY_TERM, List.of(abandoned, survivor))));
      assertTrue(cluster.log(id).status().term() < 2 * TERM, cluster.statuses());
      assertEquals(List.of("committed", "marker", "after"), cluster.state(id).entries());
    }
  }

  @Test
  void anUncommittedEntryIsKeptAndTheConfigurationSurvivesARestart() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      cluster.put("committed");
      cluster.stop("n2");
      cluster.stop("n3");
      long committed = cluster.log("n1").lastIndex();
      var _ = cluster.log("n1").propose(ANY_TERM, bytes("uncommitted"));
      cluster.await("it is logged", () -> cluster.log("n1").lastIndex() > committed);
      assertEquals(List.of("committed"), cluster.state("n1").entries());

      var survivor = cluster.peers().getFirst();
      force(cluster, survivor, TERM);
      cluster.stop("n1");
      cluster
          .electionTimeout(ReplicationConfig.DEFAULT_ELECTION_TIMEOUT)
          .start(survivor, cluster.peers());
      cluster.await("it commits its log", () -> cluster.state("n1").size() == 3);
      assertEquals(List.of("committed", "uncommitted", "marker"), cluster.state("n1").entries());
      assertEquals(List.of("n1"), cluster.log("n1").status().voters());
    }
  }

  @Test
  void aLearnerCanBeTheSurvivor() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startAll()) {
      cluster.putOnAll("committed");
      var learner = cluster.newPeer("n4");
      cluster.start(learner, List.of());
      // The fifth peer never starts, so the change never gives the learner its vote.
      var wanted = new ArrayList<>(cluster.peers());
      wanted.addAll(List.of(learner, cluster.newPeer("n5")));
      var _ = cluster.log(cluster.awaitServing()).changeVoters(ANY_TERM, wanted);
      cluster.await("the learner has the entry", () -> cluster.state("n4").size() == 1);
      cluster.peers().forEach(peer -> cluster.stop(peer.id()));
      assertFalse(cluster.log("n4").status().voters().contains("n4"));

      force(cluster, learner, TERM);
      cluster.put("after");
      assertEquals(List.of("committed", "marker", "after"), cluster.state("n4").entries());
    }
  }

  @Test
  void anOldCopyCanBeTheSurvivor() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      cluster.put("committed");
      cluster.stop("n2");
      cluster.stop("n3");
      cluster.server("n1").setLogsOutdated(true);
      assertTrue(cluster.log("n1").isVoteRestricted());

      force(cluster, cluster.peers().getFirst(), TERM);

      cluster.put("after");
      assertEquals(List.of("committed", "marker", "after"), cluster.state("n1").entries());
    }
  }

  private static void force(LoopbackCluster cluster, Peer peer, long term) throws IOException {
    cluster
        .server(peer.id())
        .recovery()
        .forceSoleVoter(
            cluster.groupId(), peer, term, cluster.state(peer.id()), List.of(bytes("marker")));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
