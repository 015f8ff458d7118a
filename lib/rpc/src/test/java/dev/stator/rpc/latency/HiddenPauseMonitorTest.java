package dev.stator.rpc.latency;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.rpc.latency.HiddenPauseMonitor.Reading;
import org.junit.jupiter.api.Test;

class HiddenPauseMonitorTest {
  private long ownSeconds = -500;
  private long peerSeconds = 9_000;
  private long peerWallSeconds = 1_800_000_000;
  private long instance = 7;
  private final HiddenPauseMonitor monitor =
      new HiddenPauseMonitor(() -> SECONDS.toNanos(ownSeconds));

  @Test
  void afterAHiddenPauseThePeersTimeCountsUntilLateRequestsHaveArrived() {
    monitor.received("c1", read());
    advance(2);
    hide(30);
    monitor.received("c1", read());
    advance(34);
    monitor.received("c1", read());
    assertEquals(SECONDS.toMillis(peerWallSeconds), monitor.peerMillisAfterPause());
    advance(2);
    assertEquals(0, monitor.peerMillisAfterPause());
  }

  @Test
  void aReplyFromBeforeThePauseDoesNotMakeItCountTwice() {
    monitor.received("c1", read());
    advance(1);
    var overtaken = read();
    hide(30);
    monitor.received("c1", read());
    monitor.received("c1", overtaken);
    advance(36);
    monitor.received("c1", read());
    assertEquals(0, monitor.peerMillisAfterPause());
  }

  @Test
  void delaysJumpsRestartsAndOtherPeersAreNoPause() {
    var delayed = read();
    advance(60);
    monitor.received("c1", delayed);
    peerWallSeconds += 3_600;
    advance(1);
    monitor.received("c1", read());
    peerSeconds += 600;
    monitor.received("c2", read());
    instance++;
    monitor.received("c1", read());
    hide(4);
    monitor.received("c1", read());
    assertEquals(0, monitor.peerMillisAfterPause());
  }

  private Reading read() {
    return new Reading(
        instance,
        SECONDS.toNanos(peerSeconds),
        SECONDS.toMillis(peerWallSeconds),
        SECONDS.toNanos(ownSeconds));
  }

  private void advance(long seconds) {
    ownSeconds += seconds;
    hide(seconds);
  }

  private void hide(long seconds) {
    peerSeconds += seconds;
    peerWallSeconds += seconds;
  }
}
