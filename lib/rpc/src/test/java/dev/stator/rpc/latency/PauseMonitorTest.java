package dev.stator.rpc.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.clock.Moment;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PauseMonitorTest {
  private final AtomicLong nanos = new AtomicLong();
  private long bootTimeLead;
  private long wallLead;
  private final PauseMonitor monitor =
      new PauseMonitor(
          () -> new Moment(nanos.get(), nanos.get() + bootTimeLead, nanos.get() + wallLead));

  private int findingsAfter(int samples, long gapMillis) {
    for (int i = 0; i < samples; i++) {
      nanos.addAndGet(gapMillis * 1_000_000);
      monitor.sample();
    }
    return monitor.findings().size();
  }

  @Test
  void aLongPauseIsSeenBeforeTheNextSampleAndForAsLongAgain() {
    findingsAfter(10, 4_000);
    assertFalse(monitor.followsLongPause());

    nanos.addAndGet(45_000_000_000L);
    assertTrue(monitor.followsLongPause());
    monitor.sample();
    findingsAfter(1, 6_000); // a shorter pause does not end the period early
    findingsAfter(39, 1_000);
    assertTrue(monitor.followsLongPause());
    findingsAfter(6, 1_000);
    assertFalse(monitor.followsLongPause());
  }

  @Test
  void aSuspendIsALongPauseAlthoughTheMonotonicClockStops() {
    bootTimeLead += 45_000_000_000L;
    assertTrue(monitor.followsLongPause());
    findingsAfter(49, 1_000);
    assertTrue(monitor.followsLongPause());
    findingsAfter(4, 1_000);
    assertFalse(monitor.followsLongPause());
  }

  @Test
  void aJumpOfTheWallClockIsNoPause() {
    wallLead += 45_000_000_000L;
    assertFalse(monitor.followsLongPause());
    findingsAfter(1, 200);
    assertFalse(monitor.followsLongPause());
  }

  @Test
  void thePeriodAfterAPauseIsLimited() {
    findingsAfter(1, 3_600_000);
    findingsAfter(126, 1_000);
    assertFalse(monitor.followsLongPause());
  }

  @Test
  void onlyRepeatedPausesAreReported() {
    assertEquals(0, findingsAfter(1, 60_000));
    assertEquals(0, findingsAfter(100, 300));
    assertEquals(1, findingsAfter(10, 800));
    assertEquals(0, findingsAfter(100, 200));
  }
}
