package dev.stator.replication.ratis;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.Peer;
import dev.stator.replication.Proposal;
import dev.stator.replication.memory.TestMemory;
import dev.stator.replication.transport.PeerClient;
import dev.stator.replication.transport.PeerServer;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A group of two, in which every entry needs the follower, over a way that is slow or lossy. */
@Isolated("heartbeats must arrive within the real election timeout")
@Slow
class AppenderTest {
  /** Two a second: for longer than either end bears silence. */
  private static final int HEARTBEATS = 6;

  private final PeerClient onward = new PeerClient(Await.TIMEOUT);
  private final AtomicInteger heartbeats = new AtomicInteger();
  private final AtomicBoolean losesReply = new AtomicBoolean();
  private volatile CompletableFuture<Boolean> entriesPass = CompletableFuture.completedFuture(true);
  private LoopbackCluster cluster;
  private List<PeerServer> ways;

  @BeforeEach
  void start(@TempDir Path dir) throws IOException {
    cluster = new LoopbackCluster(dir, 2, false);
    var peers = cluster.peers();
    ways = List.of(wayTo(peers.get(0)), wayTo(peers.get(1)));
    for (var peer : peers) {
      cluster.start(peer, List.of(behindWay(0), behindWay(1)));
    }
    cluster.put("first");
  }

  private Peer behindWay(int number) {
    var address = "127.0.0.1:" + ways.get(number).address().getPort();
    return new Peer(cluster.peers().get(number).id(), address, "");
  }

  private PeerServer wayTo(Peer peer) throws IOException {
    return PeerServer.start(
        "127.0.0.1:0",
        (kind, request) -> pass(peer, kind, request),
        TestMemory.ample().receiving());
  }

  private CompletableFuture<byte[]> pass(Peer to, int kind, byte[] request) throws IOException {
    boolean appends = kind == PeerCalls.APPEND_ENTRIES;
    boolean entries = appends && AppendEntriesRequestProto.parseFrom(request).getEntriesCount() > 0;
    if (entries) {
      Futures.get(entriesPass);
    } else if (appends) {
      heartbeats.incrementAndGet();
    }
    var reply = onward.call(to.raftAddress(), kind, request, () -> {});
    if (entries && losesReply.getAndSet(false)) {
      throw new IOException("lost");
    }
    return CompletableFuture.completedFuture(reply);
  }

  @AfterEach
  void close() throws IOException {
    cluster.close();
    onward.close();
    for (var way : ways) {
      way.close();
    }
  }

  @Test
  void aLeaderWhoseEntriesTakeLongStaysTheLeader() {
    var leader = cluster.log(cluster.awaitServing());
    long term = leader.status().term();
    entriesPass = new CompletableFuture<>();
    var proposal = leader.propose(ANY_TERM, new byte[] {'x'});
    heartbeats.set(0);
    Await.until("heartbeats", () -> heartbeats.get() >= HEARTBEATS || proposal.isDone());
    assertFalse(proposal.isDone());
    entriesPass.complete(true);
    assertInstanceOf(Proposal.Committed.class, Futures.get(proposal));
    assertEquals(term, leader.status().term());
  }

  @Test
  void anEntryWhoseReplyWasLostIsCommittedOnceThoughNoOtherFollows() {
    losesReply.set(true);
    cluster.put("second");
    assertFalse(losesReply.get());
    for (var state : cluster.states().values()) {
      Await.until("both have it", () -> state.size() >= 2);
      assertEquals(List.of("first", "second"), state.entries());
    }
  }
}
