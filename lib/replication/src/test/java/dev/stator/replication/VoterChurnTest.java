package dev.stator.replication;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.testing.Slow;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Voters leave a group and come back with the log that they had, while somebody writes all the
 * time: as when a replica that was moved away is moved back before it was deleted.
 */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class VoterChurnTest {
  private static final int ROUNDS = Tier.choose(5, 15);

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVoterThatLeftAndComesBackGoesOnWithItsLog(boolean restarted) throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startAll()) {
      cluster.log("n1").campaign();
      var acknowledged = new ArrayList<String>();
      if (restarted) {
        acknowledged.add("before");
        cluster.putOnAll("before");
        restartAll(cluster);
      }
      var ended = new AtomicBoolean();
      var writing = Futures.runAsync(() -> write(cluster, acknowledged, ended));
      var voters = new ArrayList<>(cluster.peers());
      var joining = cluster.newPeer("n4");
      cluster.start(joining, List.of());
      for (int i = 0; i < ROUNDS; i++) {
        joining = exchange(cluster, voters, joining);
        if (restarted) {
          // Its own log begins with what it was given, not with the first entry.
          lead(cluster, voters.getLast());
          cluster.stop(joining.id());
          cluster.start(joining, List.of());
        }
      }
      ended.set(true);
      Futures.get(writing);
      for (var peer : voters) {
        cluster.await(
            peer.id() + " holds all",
            () -> cluster.state(peer.id()).entries().contains(acknowledged.getLast()));
        assertEquals(acknowledged, cluster.state(peer.id()).entries().stream().distinct().toList());
      }
    }
  }

  /**
   * A node is killed, its replica is moved away, and back. What it held is in its log, but only the
   * beginning of that is in its state, and the leader's log begins in between.
   */
  @Test
  void aVoterThatWasKilledBeforeItLeftComesBack() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startAll()) {
      cluster.log("n1").campaign();
      cluster.putOnAll("first");
      var killed = cluster.peers().getLast();
      var flushed = cluster.state(killed.id()).base(false);
      cluster.put("second");
      var voters = new ArrayList<>(cluster.peers());
      var leader = cluster.newPeer("n4"); // its log begins behind the copy that it gets
      cluster.start(leader, List.of());
      voters.add(leader);
      change(cluster, voters);
      lead(cluster, leader);
      cluster.put("third");
      cluster.await("all hold it", () -> cluster.state(killed.id()).entries().contains("third"));
      cluster.stop(killed.id());
      cluster.setDisk(killed.id(), flushed);

      voters.remove(killed);
      change(cluster, voters);
      cluster.start(killed, List.of());
      voters.add(killed);
      change(cluster, voters);
      cluster.put("last");
      cluster.await(
          "it holds all",
          () ->
              cluster
                  .state(killed.id())
                  .entries()
                  .equals(List.of("first", "second", "third", "last")));
    }
  }

  /** No other change can begin while it goes on. */
  @Test
  void aChangeEndsIfTheLearnerNeverAnswers() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startAll()) {
      var leader = cluster.log(cluster.awaitServing());
      var voters = new ArrayList<>(cluster.peers());
      voters.add(cluster.newPeer("silent"));
      assertFalse(Futures.get(leader.changeVoters(ANY_TERM, voters)));

      voters.set(3, cluster.newPeer("n4"));
      cluster.start(voters.getLast(), List.of());
      change(cluster, voters);
    }
  }

  @Test
  void aCopyIsPutInPlaceThoughTheNextLeaderHasAllOfTheLog() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startAll()) {
      var voters = new ArrayList<>(cluster.peers());
      lead(cluster, voters.getFirst());
      cluster.putOnAll("first");
      var away = voters.getLast();
      cluster.stop(away.id());
      cluster.put("second");
      var late = cluster.newPeer("n4"); // its log begins behind the copy that it gets
      cluster.start(late, List.of());
      voters.add(late);
      change(cluster, voters);
      lead(cluster, late);

      var asked = new CompletableFuture<Boolean>();
      var given = new CompletableFuture<Boolean>();
      cluster
          .state(late.id())
          .beforeCopies(() -> {
            asked.complete(true);
            Futures.get(given);
          });
      cluster.start(away, List.of());
      Futures.get(asked);
      lead(cluster, voters.getFirst());
      cluster.put("third");
      given.complete(true);
      cluster.await(
          "it holds all",
          () -> cluster.state(away.id()).entries().equals(List.of("first", "second", "third")));
    }
  }

  private static void change(LoopbackCluster cluster, List<Peer> voters) {
    cluster.await(
        voters + " vote",
        () -> Futures.get(cluster.log(cluster.awaitServing()).changeVoters(ANY_TERM, voters)));
  }

  private static void lead(LoopbackCluster cluster, Peer heir) {
    cluster.await(
        heir.id() + " leads",
        () -> {
          var leader = cluster.awaitServing();
          return leader.equals(heir.id())
              || Futures.get(cluster.log(leader).transferLeadership(ANY_TERM, heir.id()));
        });
  }

  /** From then on their logs do not begin with the first entry. */
  private static void restartAll(LoopbackCluster cluster) throws IOException {
    for (var peer : cluster.peers()) {
      cluster.stop(peer.id());
    }
    for (var peer : cluster.peers()) {
      cluster.start(peer, List.of());
    }
  }

  private static void write(
      LoopbackCluster cluster, List<String> acknowledged, AtomicBoolean ended) {
    for (int i = 0; !ended.get(); i++) {
      cluster.put("write " + i);
      acknowledged.add("write " + i);
    }
  }

  /** Gives a follower's vote to another; returns who lost it. */
  private static Peer exchange(LoopbackCluster cluster, List<Peer> voters, Peer joining) {
    var leader = cluster.awaitServing();
    var leaving =
        voters.stream().filter(peer -> !peer.id().equals(leader)).findFirst().orElseThrow();
    voters.remove(leaving);
    voters.add(joining);
    change(cluster, voters);
    return leaving;
  }
}
