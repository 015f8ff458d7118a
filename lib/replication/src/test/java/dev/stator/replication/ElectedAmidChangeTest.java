package dev.stator.replication;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.replica.ReplicaLimits;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A leader ends when only one other holds the entry by which a voter leaves; that one leads next,
 * and the voter comes back: as when a replica is moved back to the node that it just left.
 */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class ElectedAmidChangeTest {
  /** These tests need elections by timeout, but none while they prepare the logs. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

  @TempDir Path dir;
  @AutoClose private final RpcHooks hooks = new RpcHooks();

  @Test
  void whoLeftAsTheLeaderChangedCanComeBack() throws Exception {
    try (var cluster =
        new LoopbackCluster(dir, 4, false).electionTimeout(ELECTION_TIMEOUT).startAll()) {
      cluster.log("n1").campaign();
      var leader = cluster.awaitServing();
      cluster.putOnAll("before");
      var others = cluster.peers().stream().filter(peer -> !peer.id().equals(leader)).toList();
      var heir = others.getFirst().id();
      var staying =
          cluster.peers().stream().filter(peer -> !peer.equals(others.getLast())).toList();
      hooks.onAppend(
          cluster,
          (follower, request) -> {
            assertTrue(follower.equals(heir) || !changesVoters(request), "dropped");
          });

      var _ = cluster.log(leader).changeVoters(ANY_TERM, staying);
      cluster.await(
          heir + " holds the entry",
          () -> cluster.log(heir).status().voters().size() == staying.size());
      cluster.stop(leader);
      hooks.removeAppendHook();
      cluster.log(heir).campaign();
      cluster.put("between");

      cluster.await(
          "all of the others vote",
          () -> Futures.get(cluster.log(cluster.awaitServing()).changeVoters(ANY_TERM, others)));
      cluster.put("after");
      var back = cluster.state(others.getLast().id());
      cluster.await(
          "who came back holds all",
          () -> back.entries().equals(List.of("before", "between", "after")));
    }
  }

  /**
   * All end when a voter is dead and another was to join, who had not heard of that yet: then
   * nobody is elected without the vote of the one who joins.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whoHasNotHeardOfItsVoteGivesIt(boolean copied) throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startAll()) {
      cluster.log("n1").campaign();
      cluster.putOnAll("before");
      if (copied) {
        restart(cluster, cluster.peers()); // no log begins with the first entry any more
      }
      cluster.stop("n3");
      var joining = cluster.newPeer("n4");
      cluster.start(joining, List.of());
      var voters = List.of(cluster.peers().get(0), cluster.peers().get(1), joining);
      var heldBy = ConcurrentHashMap.newKeySet();
      hooks.onAppend(
          cluster,
          (follower, request) -> {
            boolean changes = changesVoters(request);
            assertTrue(!changes || !follower.equals("n4"), "dropped");
            if (changes) {
              heldBy.add(follower);
            }
          });

      var _ = cluster.log(cluster.awaitServing()).changeVoters(ANY_TERM, voters);
      cluster.await("the follower holds the entry", () -> !heldBy.isEmpty());
      restart(cluster, voters);
      cluster.put("after");
    }
  }

  /**
   * All but one voter hold the entry by which another one leaves, and one of them dies: nobody is
   * elected without the vote of the one who is to leave.
   */
  @Test
  void whoIsToLeaveStillVotes() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 0, false).electionTimeout(ELECTION_TIMEOUT)) {
      for (var id : List.of("v1", "v2", "v3", "v4")) { // unique ids for counting vote requests
        cluster.peers().add(cluster.newPeer(id));
      }
      cluster.startAll().log("v1").campaign();
      cluster.putOnAll("before");
      var leader = cluster.awaitServing();
      var others = cluster.peers().stream().filter(peer -> !peer.id().equals(leader)).toList();
      var leaving = others.getFirst();
      var candidate = others.getLast().id();
      hooks.onAppend(
          cluster,
          (follower, request) -> {
            assertTrue(!follower.equals(candidate) || !changesVoters(request), "dropped");
          });
      var asked = hooks.countVoteRequests((voter, _, _) -> voter.equals(leaving.id()));

      var staying = cluster.peers().stream().filter(peer -> !peer.equals(leaving)).toList();
      var _ = cluster.log(leader).changeVoters(ANY_TERM, staying);
      cluster.await(
          leaving + " holds the entry",
          () -> cluster.log(leaving.id()).status().voters().size() == staying.size());
      cluster.stop(others.get(1).id());
      cluster.stop(leader);
      cluster.await(
          candidate + " campaigns",
          () -> asked.get() >= 3 || !cluster.log(leaving.id()).status().alive());
      hooks.removeAppendHook();
      cluster.start(peer(cluster, leader), List.of());

      cluster.put("after");
    }
  }

  /** Nobody who stays has heard of the change when the leader dies: the others go on without it. */
  @Test
  void whoIsToLeaveHoldsNoMoreThanWhoStays() throws Exception {
    try (var cluster =
        new LoopbackCluster(dir, 4, false).electionTimeout(ELECTION_TIMEOUT).startAll()) {
      cluster.log("n1").campaign();
      cluster.putOnAll("before");
      var leader = cluster.awaitServing();
      var leaving =
          cluster.peers().stream()
              .filter(peer -> !peer.id().equals(leader))
              .findFirst()
              .orElseThrow();
      var offered = new AtomicInteger();
      hooks.onAppend(
          cluster,
          (follower, request) -> {
            boolean heard = follower.equals(leaving.id()) || !changesVoters(request);
            assertTrue(heard || offered.incrementAndGet() < 0, "dropped");
          });
      var staying = cluster.peers().stream().filter(peer -> !peer.equals(leaving)).toList();
      var _ = cluster.log(leader).changeVoters(ANY_TERM, staying);
      cluster.await("those who stay are told of it", () -> offered.get() >= 4);

      cluster.stop(leader);
      hooks.removeAppendHook();
      cluster.put("after");
    }
  }

  /** The two remaining voters are a majority, but only the new one has the log. */
  @Test
  void aVoterThatWasDownDuringAMoveElectsTheNewVoter() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startAll()) {
      cluster.putOnAll("before");
      var absent = peer(cluster, "n2");
      cluster.stop("n2");
      cluster.put("missed");
      var joining = cluster.newPeer("n4");
      cluster.start(joining, List.of());
      var voters = List.of(absent, peer(cluster, "n3"), joining);
      cluster.await(
          "n4 has replaced n1",
          () -> Futures.get(cluster.log(cluster.awaitServing()).changeVoters(ANY_TERM, voters)));
      List.of("n1", "n3", "n4").forEach(cluster::stop);

      cluster.start(absent, List.of());
      cluster.start(joining, List.of());
      cluster.put("after");
      awaitEntries(cluster, "n2", "before", "missed", "after");
    }
  }

  /** Two voters are added. The first misses both changes, and only the second has the log. */
  @Test
  void aLearnerElectsAVoterThatItDoesNotKnow() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      cluster.put("before");
      hooks.onAppend(
          cluster,
          (follower, request) -> {
            assertTrue(!follower.equals("n4") || !changesVoters(request), "dropped");
          });
      var voters = new ArrayList<>(cluster.peers());
      for (var id : List.of("n4", "n5")) {
        voters.add(cluster.newPeer(id));
        cluster.start(voters.getLast(), List.of());
        cluster.await(
            id + " votes", () -> Futures.get(cluster.log("n1").changeVoters(ANY_TERM, voters)));
      }
      awaitEntries(cluster, "n3", "before");
      cluster.stop("n3");
      cluster.put("missed");
      List.of("n2", "n4", "n5", "n1").forEach(cluster::stop);
      hooks.removeAppendHook();

      cluster.electionTimeout(ReplicationConfig.DEFAULT_ELECTION_TIMEOUT);
      for (var peer : voters.subList(2, 5)) {
        cluster.start(peer, List.of());
      }
      awaitEntries(cluster, "n4", "before", "missed");
    }
  }

  /** All stop during the change, and the leader does not return. */
  @Test
  void aJoiningVoterWithTheLongestLogCampaignsAfterARestart() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      cluster.put("before");
      awaitEntries(cluster, "n3", "before");
      cluster.stop("n3"); // the joint configuration cannot be committed without n4
      var joining = cluster.newPeer("n4");
      cluster.start(joining, List.of());
      var voters = List.of(peer(cluster, "n1"), peer(cluster, "n2"), peer(cluster, "n3"), joining);
      var jointIndex = new AtomicLong(Long.MAX_VALUE);
      var endOfN1 = new AtomicLong(Long.MAX_VALUE);
      hooks.onAppend(
          cluster,
          (follower, request) -> {
            var entries = request.getEntriesList();
            for (var entry : entries) {
              var configuration = entry.getConfigurationEntry();
              if (configuration.getOldPeersCount() > 0) {
                jointIndex.set(entry.getIndex());
                boolean complete = entries.getLast().getIndex() >= endOfN1.get();
                assertTrue(follower.equals("n2") || complete, "dropped");
              } else {
                assertTrue(configuration.getPeersCount() < voters.size(), "dropped");
              }
            }
            assertTrue(
                entries.isEmpty() || entries.getFirst().getIndex() <= jointIndex.get(), "dropped");
          });

      var _ = cluster.log("n1").changeVoters(ANY_TERM, voters);
      cluster.await(
          "n2 has the joint configuration", () -> logEnd(cluster, "n2") >= jointIndex.get());
      cluster.await(
          "the leader has written as many entries as it may",
          () ->
              logEnd(cluster, "n1") - cluster.log("n1").status().committedIndex()
                  > ReplicaLimits.ENTRIES_IN_FLIGHT_MAX);
      cluster.stop("n2");
      endOfN1.set(logEnd(cluster, "n1"));
      cluster.await("n4 has the leader's log", () -> logEnd(cluster, "n4") >= endOfN1.get());
      cluster.stop("n4");
      cluster.stop("n1");
      hooks.removeAppendHook();

      cluster.electionTimeout(ReplicationConfig.DEFAULT_ELECTION_TIMEOUT);
      for (var peer : voters.subList(1, 4)) {
        cluster.start(peer, List.of());
      }
      cluster.await("a leader is elected", () -> cluster.log("n3").status().leader() != null);
    }
  }

  private static long logEnd(LoopbackCluster cluster, String id) throws IOException {
    return cluster.server(id).recovery().logEnd(cluster.groupId()).last().index();
  }

  private static void awaitEntries(LoopbackCluster cluster, String id, String... entries) {
    cluster.await(
        id + " has all entries", () -> cluster.state(id).entries().equals(List.of(entries)));
  }

  /** As when the only replica of a partition was moved. */
  @Test
  void ofTwoVotersOneCanLeave() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 2, false).startWithStableLeader()) {
      cluster.put("before");
      var leader = cluster.awaitServing();
      assertTrue(
          Futures.get(cluster.log(leader).changeVoters(ANY_TERM, List.of(peer(cluster, leader)))));
      cluster.put("after");
    }
  }

  private static Peer peer(LoopbackCluster cluster, String id) {
    return cluster.peers().stream().filter(peer -> peer.id().equals(id)).findFirst().orElseThrow();
  }

  private void restart(LoopbackCluster cluster, List<Peer> peers) throws IOException {
    for (var peer : peers) {
      cluster.stop(peer.id());
    }
    hooks.removeAppendHook();
    for (var peer : peers) {
      cluster.start(peer, List.of());
    }
  }

  private static boolean changesVoters(AppendEntriesRequestProto request) {
    return request.getEntriesList().stream()
        .filter(LogEntryProto::hasConfigurationEntry)
        .anyMatch(entry -> entry.getConfigurationEntry().getOldPeersCount() > 0);
  }
}
