package dev.stator.replication.ratis;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.Peer;
import dev.stator.replication.Proposal;
import dev.stator.replication.Reading;
import dev.stator.replication.RpcHooks;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionBridge;
import org.apache.ratis.server.impl.LostMajority;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Replicas that answer their peers, but whose log or state is slow or makes no progress. */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class StalledReplicaTest {
  @TempDir Path dir;
  private final CompletableFuture<Void> recovered = new CompletableFuture<>();
  private final RpcHooks hooks = new RpcHooks();
  private LoopbackCluster cluster;

  @AfterEach
  void close() {
    recovered.complete(null);
    hooks.close();
    cluster.close();
  }

  @Test
  void aLeaderWithAStalledDiskIsReplaced() throws Exception {
    var leader = start();
    stallDisk(leader);
    assertReplaced(leader);
  }

  @Test
  void aLeaderWithAStalledDiskAndOnlyReadsIsReplaced() throws Exception {
    var leader = start();
    var log = cluster.log(leader);
    stallDisk(leader);
    Await.until(
        "the leader resigns", () -> Futures.get(log.read(() -> 1)) instanceof Reading.NotLeader);
    assertReplaced(leader);
  }

  @Test
  void aLeaderThatCannotApplyIsReplaced() throws Exception {
    var leader = start();
    cluster.state(leader).beforeApply(recovered::join);
    assertReplaced(leader);
  }

  @Test
  void aLeaderWhoseMonitorIsHeldIsReplaced() throws Exception {
    var leader = start();
    block(division(leader));
    Futures.runAsync(cluster.log(leader)::renew); // this thread waits for the monitor
    Await.until("another replica serves", () -> !cluster.awaitServing().equals(leader));
    assertReplaced(leader);
  }

  @Test
  void aDeposedLeaderThatCannotStepDownResigns() throws Exception {
    var leader = start();
    block(division(leader));
    DivisionBridge.campaign(division(follower(leader)), /* deposes= */ true);
    Futures.runAsync(cluster.log(leader)::renew); // this thread waits for the monitor
    Await.until("the former leader stops serving", () -> !cluster.log(leader).status().serving());
    assertReplaced(leader);
  }

  @Test
  void aLeaderThatLostItsMajorityCampaignsBeforeItsElectionTimerExpires() throws Exception {
    cluster = new LoopbackCluster(dir, 1, false).startWithStableLeader();
    long term = cluster.log("n1").status().term();
    LostMajority.stepDown(division("n1"));
    Await.until(
        "n1 campaigns",
        LoopbackCluster.LONG_ELECTION_TIMEOUT.dividedBy(2),
        Await.POLL_INTERVAL,
        () -> cluster.log("n1").status().term() > term);
  }

  @Test
  void aLeaderWhoseEntriesAreLostIsReplaced() throws Exception {
    var leader = start();
    long term = cluster.log(leader).status().term();
    var lost = new AtomicInteger();
    hooks.onAppend(
        cluster,
        (_, request) -> {
          if (request.getEntriesCount() > 0 && request.getLeaderTerm() == term) {
            lost.incrementAndGet();
            delay(4_500);
            throw new IllegalStateException("no reply in time");
          }
        });
    cluster.log(leader).renew();
    cluster.put("during");
    assertNotEquals(term, cluster.log(cluster.awaitServing()).status().term());
    assertTrue(lost.get() <= 10, lost + " requests were lost"); // 2, unless the machine is busy
  }

  @Test
  void aLargeEntryOnASlowLinkIsNotOverdueAsSoonAsASmallOne() throws Exception {
    cluster = new LoopbackCluster(dir, 2, false).startWithStableLeader();
    cluster.put("before");
    var appender = (Appender) DivisionBridge.appenders(division("n1")).getFirst();
    var sent = new CompletableFuture<Void>();
    hooks.onAppend(
        cluster,
        (_, request) -> {
          if (request.getSerializedSize() > 800_000) {
            sent.complete(null);
            recovered.join();
          }
        });
    var _ = cluster.log("n1").propose(ANY_TERM, new byte[800_000]);
    Futures.get(sent);
    Await.throughout(
        "the entry is not overdue", Duration.ofSeconds(3), () -> !appender.hasOverdueEntries());
  }

  @Test
  void aReadThatHadToWaitDoesNotBlockACarrierOfVirtualThreads() throws Exception {
    cluster = new LoopbackCluster(dir, 2, /* quorumReads= */ true).startWithStableLeader();
    var read = cluster.log(cluster.awaitServing()).read(() -> Thread.currentThread().isVirtual());
    assertEquals(new Reading.Value<>(false), Futures.get(read));
  }

  @Test
  void aLeaderDoesNotResignWhileItsFollowersAreStalledToo() throws Exception {
    var leader = start();
    var log = ((RatisGroup<?>) cluster.log(leader)).log();
    long term = cluster.log(leader).status().term();
    for (var peer : cluster.peers()) {
      stallDisk(peer.id());
    }
    cluster.log(leader).renew();
    var follower = cluster.log(follower(leader));
    Await.throughout(
        "the leader stays unless it is deposed",
        Duration.ofSeconds(4),
        () -> !log.hasResigned(term) || follower.status().term() > term);
    recovered.complete(null);
    cluster.put("after");
  }

  @Test
  void aTransferFromAStalledLeaderEnds() throws Exception {
    var leader = start();
    stallDisk(leader);
    Futures.get(cluster.log(leader).transferLeadership(ANY_TERM, follower(leader)));
    assertReplaced(leader);
  }

  @Test
  void aStalledFollowerOfAQuietGroupStopsBeingCurrent() throws Exception {
    var follower = follower(start());
    Await.until("the follower is current", () -> isCurrent(follower));
    stallDisk(follower);
    cluster.put("missed");
    Await.until("the follower is not current", () -> !isCurrent(follower));
    recovered.complete(null);
    Await.until("the follower is current again", () -> isCurrent(follower));
  }

  @Test
  void anIsolatedLeaderThatCannotStepDownStopsBeingCurrent() throws Exception {
    var leader = start();
    block(division(leader));
    cluster.peers().stream().map(Peer::id).filter(id -> !id.equals(leader)).forEach(cluster::stop);
    Await.until("the leader is not current", () -> !isCurrent(leader));
  }

  @Test
  void consistentReadsSucceedWhenCommitsAreSlowerThanTheLease() throws Exception {
    start();
    hooks.onAppend(cluster, (_, request) -> delay(request.getEntriesCount() > 0 ? 500 : 0));
    cluster.put("slow");
    Await.until(
        "a read succeeds",
        () ->
            Futures.get(cluster.log(cluster.awaitServing()).read(() -> 1))
                instanceof Reading.Value);
  }

  @Test
  void anElectionEndsWhenVotesAreSlowerThanTheElectionTimeout() throws Exception {
    cluster = new LoopbackCluster(dir, 0, false).manualElections();
    var peers = List.of(cluster.newPeer("candidate"), cluster.newPeer("slow-voter"));
    cluster.start(peers.getLast(), peers);
    var voter = division("slow-voter");
    DivisionBridge.pauseElections(voter);
    hooks.onVote((id, term) ->
        delay(id.equals("slow-voter") && term > voter.getInfo().getCurrentTerm() ? 500 : 0));
    cluster.electionTimeout(Duration.ofMillis(100)).start(peers.getFirst(), peers);
    cluster.await("a leader is elected", () -> cluster.log("slow-voter").status().leader() != null);
  }

  @Test
  void aFailedRequestIsRepeatedWithoutLaterEntries() throws Exception {
    cluster = new LoopbackCluster(dir, 2, false).startWithStableLeader();
    cluster.put("before");
    var log = cluster.log("n1");
    var counts = new CopyOnWriteArrayList<Integer>();
    hooks.onAppend(
        cluster,
        (_, request) -> {
          if (request.getEntriesCount() > 0
              && counts.add(request.getEntriesCount())
              && counts.size() == 1) {
            recovered.join();
            delay(1_000);
            throw new IllegalStateException("no reply in time");
          }
        });
    log.renew();
    Await.until("the first entry has arrived", () -> !counts.isEmpty());
    long first = log.lastIndex();
    var later = log.proposeAlone(ANY_TERM, new byte[1]);
    Await.until("the second entry is logged", () -> log.lastIndex() > first);
    recovered.complete(null);
    assertInstanceOf(Proposal.Committed.class, Futures.get(later));
    assertEquals(1, counts.get(1));
  }

  private String start() throws IOException {
    cluster = new LoopbackCluster(dir, 3, false).startAll();
    cluster.put("before");
    awaitEverywhere("before");
    return cluster.awaitServing();
  }

  private void assertReplaced(String stalled) {
    var log = cluster.log(stalled);
    var writes =
        List.of(
            log.propose(ANY_TERM, new byte[1]),
            log.propose(ANY_TERM, new byte[2]),
            log.propose(ANY_TERM, new byte[3]));
    writes.forEach(write -> assertFalse(Futures.get(write) instanceof Proposal.Committed));
    cluster.put("during");
    assertNotEquals(stalled, cluster.awaitServing());
    assertInstanceOf(Reading.NotLeader.class, Futures.get(log.read(() -> 1)));
    assertInstanceOf(Proposal.NotLeader.class, Futures.get(log.propose(ANY_TERM, new byte[4])));
    Await.until("the former leader is not current", () -> !isCurrent(stalled));

    recovered.complete(null);
    awaitEverywhere("during");
    cluster.await(
        "the replica leads again",
        () -> {
          var leader = cluster.awaitServing();
          return leader.equals(stalled)
              || Futures.get(cluster.log(leader).transferLeadership(ANY_TERM, stalled));
        });
    cluster.put("after");
  }

  private void awaitEverywhere(String command) {
    cluster.await(
        "all have applied " + command,
        () ->
            cluster.states().values().stream()
                .allMatch(state -> state.entries().contains(command)));
  }

  private boolean isCurrent(String node) {
    return cluster.log(node).isCurrent(cluster.log(node).contactLimitMillis(), 512);
  }

  private static String follower(String leader) {
    return leader.equals("n1") ? "n2" : "n1";
  }

  /** Simulates a slow disk. */
  private static void delay(long millis) {
    new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS).join();
  }

  /** Holds the monitors under which entries and votes become durable. */
  private void stallDisk(String node) throws IOException, ReflectiveOperationException {
    for (String name : List.of("durability", "state")) {
      var field = GroupStorage.class.getDeclaredField(name);
      field.setAccessible(true);
      block(field.get(RatisStateMachine.of(division(node)).storage()));
    }
  }

  private void block(Object monitor) {
    var held = new CompletableFuture<Void>();
    Futures.runAsync(() -> {
      synchronized (monitor) {
        held.complete(null);
        recovered.join();
      }
    });
    Futures.get(held);
  }

  private RaftServer.Division division(String node) throws IOException {
    return ((RatisGroup<?>) cluster.log(node)).log().division();
  }
}
