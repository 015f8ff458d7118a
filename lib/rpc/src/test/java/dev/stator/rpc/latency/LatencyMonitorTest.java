package dev.stator.rpc.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.runtime.observe.RaftTimings;
import dev.stator.testing.Await;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LatencyMonitorTest {
  private final List<Duration> pauses = new CopyOnWriteArrayList<>();
  @TempDir Path dir;
  private final RaftTimings stalled =
      new RaftTimings() {
        @Override
        public void listen(Listener listener) {
          listener.fsynced(1_000_000);
        }

        @Override
        public void recordPauses(Duration pause) {
          pauses.add(pause);
        }

        @Override
        public long pendingFsyncNanos() {
          return 3_000_000_000L;
        }

        @Override
        public long pendingCommitNanos() {
          return 4_000_000_000L;
        }

        @Override
        public List<String> peers(int limit) {
          return List.of("up", "down");
        }

        @Override
        public void ping(String peer) throws IOException {
          if (peer.equals("down")) {
            throw new IOException("refused");
          }
        }
      };

  @Test
  void reportsOperationsInProgressAndLeavesNoFile() throws IOException {
    var registry = new CollectorRegistry();
    try (var monitor = LatencyMonitor.start("n1", stalled, dir, true, registry)) {
      Await.until(
          "the probes",
          () ->
              monitor.readLatency().isPositive() && !monitor.report().linkDelayMicros().isEmpty());
      assertEquals(Set.of("up"), monitor.report().linkDelayMicros().keySet());
      assertFalse(pauses.isEmpty(), "the Raft server learns of pauses");
      assertEquals(3_000_000, monitor.report().fsyncMicros());
      assertEquals(4_000_000, monitor.report().commitMicros());
      String[] names = {"process"};
      String[] values = {"n1"};
      assertEquals(
          3.0, registry.getSampleValue("stator_raft_fsync_pending_seconds", names, values));
      assertEquals(0.001, registry.getSampleValue("stator_raft_fsync_seconds_sum", names, values));
      try (var files = Files.list(dir)) {
        assertEquals(List.of(), files.toList());
      }
    }
  }

  @Test
  void onlyARepeatedDelayAboveTheLinksDistanceCounts() {
    try (var link = new LinkProbe(stalled, "up")) {
      assertEquals(0, delayMillis(link, 10, 160));
      assertEquals(0, delayMillis(link, 1, 4_000));
      assertEquals(0, delayMillis(link, 10, 160));
      assertEquals(200, delayMillis(link, 5, 360));
      assertEquals(0, delayMillis(link, 3, 160));
    }
  }

  @Test
  void aLongerRouteCountsAsDistanceAfterHours() {
    try (var link = new LinkProbe(stalled, "up")) {
      assertEquals(0, delayMillis(link, 10, 10));
      assertEquals(150, delayMillis(link, 6 * 3_600, 160));
      assertEquals(0, delayMillis(link, 6 * 3_600, 160));
    }
  }

  private static long delayMillis(LinkProbe link, int seconds, long roundTripMillis) {
    long micros = 0;
    for (int i = 0; i < seconds; i++) {
      link.answered(roundTripMillis * 1_000_000);
      micros = link.sampleMicros(0).orElseThrow();
    }
    return micros / 1_000;
  }
}
