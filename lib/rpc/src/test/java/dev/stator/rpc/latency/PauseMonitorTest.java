package dev.stator.rpc.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PauseMonitorTest {
  private final AtomicLong nanos = new AtomicLong();
  private final PauseMonitor monitor = new PauseMonitor(nanos::get);

  private int findingsAfter(int samples, long gapMillis) {
    for (int i = 0; i < samples; i++) {
      nanos.addAndGet(gapMillis * 1_000_000);
      monitor.sample();
    }
    return monitor.findings().size();
  }

  @Test
  void onlyRepeatedPausesAreReported() {
    assertEquals(0, findingsAfter(1, 60_000));
    assertEquals(0, findingsAfter(100, 300));
    assertEquals(1, findingsAfter(10, 800));
    assertEquals(0, findingsAfter(100, 200));
  }
}
