package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.Peer;
import dev.stator.replication.memory.TestMemory;
import dev.stator.replication.ratis.monitor.CpuShortage;
import dev.stator.replication.transport.PeerClient;
import dev.stator.replication.transport.PeerServer;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A group of three whose leader is short of CPU, and so paces one follower. */
@Isolated("sets a system property")
@Slow
class PacedReplicationTest {
  private final PeerClient onward = new PeerClient(Await.TIMEOUT);
  private final List<PeerServer> proxies = new ArrayList<>();
  private final List<String> written = new ArrayList<>();
  private final AtomicInteger withheldCommits = new AtomicInteger();
  private volatile String refusing = "";
  private LoopbackCluster cluster;

  @Test
  void eitherFollowerCommitsAloneAndAllApplyTheLastEntry(@TempDir Path dir) throws IOException {
    start(dir);
    Await.until(
        "a request withholds the commit index",
        () -> {
          putSeveral();
          return withheldCommits.get() > 0;
        });
    var leader = cluster.awaitServing();
    for (var peer : cluster.peers()) {
      if (!peer.id().equals(leader)) {
        refusing = peer.id();
        putSeveral();
      }
    }
    refusing = "";
    putSeveral();

    for (var state : cluster.states().values()) {
      Await.until("every replica has applied all entries", () -> state.size() >= written.size());
      assertEquals(written, state.entries());
    }
  }

  private void putSeveral() {
    for (int i = 0; i < 20; i++) {
      written.add("entry " + written.size());
      cluster.put(written.getLast());
    }
  }

  private void start(Path dir) throws IOException {
    System.setProperty(CpuShortage.OVERRIDE_PROPERTY, "true");
    cluster = new LoopbackCluster(dir, 3, false);
    var proxied = new ArrayList<Peer>();
    for (var peer : cluster.peers()) {
      var proxy =
          PeerServer.start(
              "127.0.0.1:0",
              (kind, request) -> forward(peer, kind, request),
              TestMemory.ample().receiving());
      proxies.add(proxy);
      proxied.add(new Peer(peer.id(), "127.0.0.1:" + proxy.address().getPort(), ""));
    }
    for (var peer : cluster.peers()) {
      cluster.start(peer, proxied);
    }
  }

  private CompletableFuture<byte[]> forward(Peer to, int kind, byte[] request) throws IOException {
    if (kind == PeerCalls.APPEND_ENTRIES) {
      var append = AppendEntriesRequestProto.parseFrom(request);
      if (append.getEntriesCount() > 0 && to.id().equals(refusing)) {
        throw new IOException("refused by the test");
      }
      // With one client, everything before a request's entries is committed.
      if (append.getEntriesCount() > 0
          && append.getLeaderCommit() < append.getPreviousLog().getIndex() - 1) {
        withheldCommits.incrementAndGet();
      }
    }
    return CompletableFuture.completedFuture(
        onward.call(to.raftAddress(), kind, request, () -> {}));
  }

  @AfterEach
  void close() throws IOException {
    System.clearProperty(CpuShortage.OVERRIDE_PROPERTY);
    cluster.close();
    onward.close();
    for (var proxy : proxies) {
      proxy.close();
    }
  }
}
