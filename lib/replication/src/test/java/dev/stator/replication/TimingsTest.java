package dev.stator.replication;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.runtime.observe.RaftTimings;
import dev.stator.testing.Await;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimingsTest {
  @TempDir Path dir;

  @Test
  void aLeaderTimesItsEntriesAndPingsItsPeers() throws Exception {
    try (var cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader()) {
      String leader = cluster.awaitServing();
      cluster.put("first");
      var timings = cluster.server(leader).timings();
      var fsyncNanos = new AtomicLong();
      var commitNanos = new AtomicLong();
      timings.listen(
          new RaftTimings.Listener() {
            @Override
            public void fsynced(long nanos) {
              fsyncNanos.addAndGet(nanos);
            }

            @Override
            public void committed(long nanos) {
              commitNanos.addAndGet(nanos);
            }
          });
      var apply = new Semaphore(0);
      cluster.state(leader).beforeApply(apply::acquireUninterruptibly);
      try {
        cluster.log(leader).propose(ANY_TERM, new byte[] {'x'});
        Await.until(
            "a pending entry", () -> fsyncNanos.get() > 0 && timings.pendingCommitNanos() > 0);
      } finally {
        apply.release();
      }
      Await.until(
          "its commit",
          () ->
              commitNanos.get() > 0
                  && timings.pendingCommitNanos() + timings.pendingFsyncNanos() == 0);
      assertEquals(2, timings.peers(6).size());
      timings.ping(timings.peers(1).getFirst());
    }
  }
}
