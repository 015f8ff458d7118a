package dev.stator.replication.ratis.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CpuShortageTest {
  private double load;
  private int measurements;
  private final CpuShortage pressure =
      new CpuShortage(
          () -> {
            measurements++;
            return load;
          },
          4);

  @Test
  void pressureEndsAtALowerLoadThanItStarts() {
    var seen = new ArrayList<Boolean>();
    seen.add(pressure.getAsBoolean());
    for (double next : new double[] {0.4, 0.6, 0.4, 0.2, 0.9, -1, Double.NaN}) {
      load = next;
      pressure.sample();
      seen.add(pressure.getAsBoolean());
    }
    assertEquals(List.of(false, false, true, true, false, true, false, false), seen);
  }

  @Test
  void moreRoundsRunAtOnceWhileThereIsCpuToSpare() {
    var seen = new ArrayList<Integer>();
    for (double next : new double[] {0.9, 0.6, 0.6, 0.6, 0.4, 0.6, 0.8, 1, 0.9, 0.2}) {
      var _ = pressure.getAsBoolean();
      load = next;
      pressure.sample();
      seen.add(pressure.concurrentRounds());
    }
    assertEquals(List.of(2, 4, 8, 16, 32, 32, 32, 16, 8, 2), seen);
  }

  @Test
  void anIdleProcessMeasuresNothing() {
    var _ = pressure.getAsBoolean();
    pressure.sample();
    pressure.sample();
    assertEquals(1, measurements);
  }
}
