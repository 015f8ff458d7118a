package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.testing.Slow;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.FlushBridge;
import org.junit.jupiter.api.Test;

/** Which changes of a real log count as truncations, whose files are fsynced. */
@Slow
class FlushBridgeTest extends FollowerFixture {
  private final List<String> events = new CopyOnWriteArrayList<>();

  private final class Recorder implements FlushBridge.Listener {
    @Override
    public void fsynced(long index, boolean newFile) {}

    @Override
    public void truncated(long index) {
      events.add("truncated " + index);
    }

    @Override
    public void replaced(long index) {
      events.add("replaced " + index);
    }

    @Override
    public long indexMax() {
      return Long.MAX_VALUE;
    }
  }

  @Test
  void everyChangeIsATruncationUnlessItsThreadHasAnnouncedASnapshot() throws Exception {
    var follower = follower();
    var log = follower.getDivision(group).getRaftLog();
    var bridge = FlushBridge.install(log, new Recorder());
    Futures.get(send(new PeerAnswers(follower), -1, 5));

    Futures.get(log.truncate(4));
    bridge.expectSnapshot();
    Futures.get(log.truncate(3));
    bridge.setUnconditionally(2, _ -> {});
    bridge.setUnconditionally(2, _ -> {});

    assertEquals(List.of("truncated 3", "truncated 2", "replaced 2", "truncated 2"), events);
  }

  /** Ratis drops the queued truncations, so their limit on the flush index must end too. */
  @Test
  void aSnapshotEndsAllPendingTruncations() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).manualElections()) {
      var peers = cluster.peers();
      cluster.start(peers.get(0), peers);
      cluster.start(peers.get(1), peers);
      cluster.log("n1").campaign();
      long purged = cluster.put("first").position().index();
      cluster.await("n1 is purged", () -> Futures.get(cluster.log("n1").purgeThrough(purged)));
      var started = new CompletableFuture<RaftServer.Division>();
      cluster
          .state("n1")
          .beforeCopies(() -> {
            var storage = RatisStateMachine.of(started.join()).storage();
            storage.truncating(2);
            storage.truncating(1);
          });
      cluster.start(peers.get(2), peers);
      var division = ((RatisGroup<?>) cluster.log("n3")).log().division();
      started.complete(division);
      cluster.await("n3 has the snapshot", () -> cluster.state("n3").size() == 1);

      long index = cluster.put("second").position().index();

      cluster.await("n3 has fsynced", () -> division.getRaftLog().getFlushIndex() >= index);
    }
  }
}
