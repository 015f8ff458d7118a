package dev.stator.replication.ratis;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.ListState;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.Peer;
import dev.stator.replication.memory.TestMemory;
import dev.stator.replication.transport.PeerClient;
import dev.stator.replication.transport.PeerServer;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** An idle group of three, behind proxies that count requests and can refuse or delay batches. */
@Isolated("heartbeats must arrive within the real election timeout")
@Soak
class IdleGroupTest {
  /** Four a second reach the two followers, so these take longer than any election timeout. */
  private static final int HEARTBEATS = 12;

  private enum Batches {
    FORWARDED,
    REFUSED,
    UNANSWERED
  }

  private final PeerClient client = new PeerClient(Await.TIMEOUT);
  private final List<PeerServer> proxies = new ArrayList<>();
  private final List<Peer> members = new ArrayList<>();
  private final AtomicInteger batches = new AtomicInteger();
  private final AtomicInteger batchesSinceAppend = new AtomicInteger();
  private final AtomicInteger appends = new AtomicInteger();
  private final AtomicInteger votes = new AtomicInteger();
  private volatile Batches mode = Batches.FORWARDED;
  private LoopbackCluster cluster;
  private String leader;

  @BeforeEach
  void start(@TempDir Path dir) throws IOException {
    cluster = new LoopbackCluster(dir, 3, false);
    for (var peer : cluster.peers()) {
      var proxy =
          PeerServer.start(
              "127.0.0.1:0",
              (kind, request) -> forward(peer, kind, request),
              TestMemory.ample().receiving());
      proxies.add(proxy);
      members.add(new Peer(peer.id(), "127.0.0.1:" + proxy.address().getPort(), ""));
    }
    for (var peer : cluster.peers()) {
      cluster.start(peer, members);
    }
    cluster.put("first");
    batchesSinceAppend.set(0);
    Await.until("only batches are sent", () -> batchesSinceAppend.get() >= 4);
    leader = cluster.awaitServing();
    votes.set(0);
    appends.set(0);
  }

  private CompletableFuture<byte[]> forward(Peer to, int kind, byte[] request) throws IOException {
    switch (kind) {
      case PeerCalls.APPEND_ENTRIES -> {
        appends.incrementAndGet();
        batchesSinceAppend.set(0);
      }
      case PeerCalls.REQUEST_VOTE -> votes.incrementAndGet();
      case PeerCalls.HEARTBEATS -> {
        if (mode == Batches.REFUSED) {
          throw new IOException("requests of kind " + kind + " are not known here");
        } else if (mode == Batches.UNANSWERED) {
          return new CompletableFuture<>();
        }
        batches.incrementAndGet();
        batchesSinceAppend.incrementAndGet();
      }
      default -> {}
    }
    return CompletableFuture.completedFuture(
        client.call(to.raftAddress(), kind, request, () -> {}));
  }

  @AfterEach
  void close() throws IOException {
    cluster.close();
    client.close();
    for (var proxy : proxies) {
      proxy.close();
    }
  }

  @Test
  void batchesAloneKeepTheLeaderAndTheGroupsThreadsSleep() {
    var log = cluster.log(leader);
    long term = log.servingTerm();
    var middle = new AtomicLong();

    // A slow batch wakes the appenders, so a loaded machine may need several measurements.
    Await.until(
        "a series of batches during which no append is sent and no thread wakes",
        () -> {
          long waits = waitsOfReplicaThreads();
          int appended = appends.get();
          int sent = batches.get();
          Await.until("more batches", () -> batches.get() >= sent + HEARTBEATS / 2);
          middle.set(System.nanoTime());
          Await.until("more batches", () -> batches.get() >= sent + HEARTBEATS);
          assertEquals(0, votes.get());
          return appends.get() == appended && waitsOfReplicaThreads() == waits;
        });

    long middleNanos = middle.get();
    assertEquals(term, log.servingTerm());
    assertTrue(log.confirmedNanos(term).orElseThrow() - middleNanos > 0);
    for (var replica : cluster.logs().values()) {
      assertTrue(replica.lag().toNanos() < System.nanoTime() - middleNanos);
    }
    cluster.put("second");
    cluster.states().values().forEach(state -> Await.until("applied", () -> state.size() == 2));
  }

  /** Counts how often the appenders, the apply threads and the log writers have gone to sleep. */
  private long waitsOfReplicaThreads() {
    String group = RaftGroupId.valueOf(cluster.groupId()).toString();
    var threads =
        Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false))
            .filter(thread -> thread.getThreadName().contains(group))
            .filter(thread -> thread.getThreadName().matches(".*(Appender|Updater|LogWorker).*"))
            .toList();
    assertEquals(2 + 3 + 3, threads.size());
    return threads.stream().mapToLong(thread -> thread.getWaitedCount()).sum();
  }

  @Test
  void aPeerOfVersion1GetsOrdinaryHeartbeats() {
    mode = Batches.REFUSED;

    Await.until("ordinary heartbeats", () -> appends.get() >= HEARTBEATS || votes.get() > 0);

    assertEquals(0, votes.get());
  }

  @Test
  void anUnansweredBatchCausesNoElection() {
    mode = Batches.UNANSWERED;

    Await.until("ordinary heartbeats", () -> appends.get() >= HEARTBEATS || votes.get() > 0);

    assertEquals(0, votes.get());
  }

  @Test
  void aStoppedLeaderIsReplacedWhileItsNodeSendsBatchesForAnotherGroup() throws IOException {
    var otherId = UUID.randomUUID();
    var others = new ArrayList<RatisGroup<?>>();
    for (var peer : cluster.peers()) {
      var state = new ListState(new ListState.Disk(), Map.of());
      others.add((RatisGroup<?>) cluster.server(peer.id()).open(otherId, members, state));
    }
    Await.until(
        "one node leads both groups",
        () -> {
          others.stream()
              .filter(other -> other.status().serving() && !leader.equals(other.leader()))
              .forEach(other -> other.transferLeadership(ANY_TERM, leader).join());
          return others.stream().allMatch(other -> leader.equals(other.leader()));
        });
    batchesSinceAppend.set(0);
    Await.until("only batches are sent", () -> batchesSinceAppend.get() >= 4);
    long otherTerm = others.getFirst().term();

    cluster.log(leader).stop(new IllegalStateException("stopped by the test"));

    assertNotEquals(leader, cluster.awaitServing());
    others.forEach(other -> assertEquals(otherTerm, other.term()));
  }
}
