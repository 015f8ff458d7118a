package dev.stator.runtime.cpu;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CpuMeterTest {
  private static final long MILLISECOND = 1_000_000;

  private long processNanos;
  private long now;
  private long periods;
  private long throttled;

  private CpuMeter meter(int cores, Double limit, Double request, double machine) {
    return new CpuMeter(
        CpuShare.of(cores, limit, request),
        () -> machine,
        () -> new CpuMeter.Counters(now, processNanos, new CpuLimit.Periods(periods, throttled)));
  }

  private void run(long millis, double usedCores) {
    now += millis * MILLISECOND;
    processNanos += Math.round((double) millis * MILLISECOND * usedCores);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # cores, limit, request, used cores, machine, process, busy
          64, ,    1,   1,    0.95, 1,    0.95
          64, ,    1,   4,    0.25, 1,    0.25
          64, ,    0.5, 0.1,  0.95, 0.2,  0.2
          64, ,    ,    16,   0.95, 0.25, 0.95
          1,  0.5, ,    0.5,  0.1,  1,    1
          1,  0.5, 2,   0.25, 0.1,  0.5,  0.5
          4,  4,   1,   2,    0.25, 1,    0.5
          4,  4,   1,   4,    0.25, 1,    1
          4,  4,   1,   0.5,  1,    0.5,  0.5
          """)
  void theCpuIsBusyAtTheLimitOrIfTheRequestIsUsedAndTheMachineIsBusy(
      int cores,
      Double limit,
      Double request,
      double used,
      double machine,
      double process,
      double busy) {
    var meter = meter(cores, limit, request, machine);
    run(2_000, used);
    assertEquals(new CpuMeter.Sample(process, busy), meter.measure());

    run(1_000, 0);
    assertEquals(0, meter.measure().process());
  }

  @Test
  void otherProcessesOfTheContainerCountWhenItIsThrottled() {
    var meter = meter(2, 2.0, 1.0, 0.1);
    run(1_000, 0.2);
    periods += 10;
    throttled += 9;
    assertEquals(0.9, meter.measure().busy());

    run(1_000, 0.2);
    periods += 10;
    assertEquals(0.1, meter.measure().busy(), 1e-9);
  }

  /** The container uses its quota in the first half of each period of 100 ms. */
  @Test
  void aContainerIsBusyWhileItWaitsForItsNextQuota() {
    var meter = meter(1, 0.5, null, 0.1);
    for (int i = 0; i < 30; i++) {
      run(50, 1);
      assertEquals(1, meter.measure().busy());
      run(50, 0);
      periods++;
      throttled++;
      assertEquals(1, meter.measure().busy());
    }
  }

  /** The kernel reports a process's CPU time in steps of 10 ms. */
  @Test
  void aSmallRequestIsBusyBetweenTheStepsOfTheCpuClock() {
    var meter = meter(64, null, 0.1, 1);
    for (int i = 0; i < 30; i++) {
      run(50, 0.2);
      assertEquals(1, meter.measure().busy());
      run(50, 0);
      assertEquals(1, meter.measure().busy(), 0.1);
    }
  }

  @Test
  void aBurstCountsAtOnceAndIsForgottenWithinASecond() {
    var meter = meter(64, null, 2.0, 1);
    run(60_000, 0);
    assertEquals(0, meter.measure().busy());
    run(50, 2);
    assertEquals(1, meter.measure().busy());

    for (int i = 0; i < 20; i++) {
      run(50, 0);
      var _ = meter.measure();
    }
    run(50, 0);
    assertEquals(0, meter.measure().busy());
  }
}
