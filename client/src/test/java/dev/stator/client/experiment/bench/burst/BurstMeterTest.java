package dev.stator.client.experiment.bench.burst;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.workload.Preload;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BurstMeterTest {
  private static final long SECOND = 1_000_000_000;
  private static final BurstPlan PLAN = new BurstPlan(0.5, 3, 1, 12, null);

  private final BurstMeter meter =
      new BurstMeter(new Preload(0, null), PLAN, 20, 0, Duration.ofSeconds(2));

  private void count(int operations, int second, int latencySeconds, Result result) {
    for (int i = 0; i < operations; i++) {
      meter.count(second * SECOND, (second + latencySeconds) * SECOND, result);
    }
  }

  /** Each digit says how many of one second's 10 operations are served. */
  private void afterBurst(String served, int latencySeconds) {
    for (int i = 0; i < served.length(); i++) {
      count(served.charAt(i) - '0', PLAN.endSecond() + i, latencySeconds, Result.OK);
    }
  }

  @ParameterizedTest
  @CsvSource({"99999999,0", "05899999,3", "99909999,4", "00000999,5", "00000099,-1", "99990000,-1"})
  void recoveryMustLast(String served, int expectedSeconds) {
    afterBurst(served, 0);
    var result = meter.result(0, 0);
    assertEquals(expectedSeconds, result.recoverySeconds().orElse(-1));
    assertEquals(expectedSeconds >= 0, result.passed());
  }

  @Test
  void successAfterLongRetriesIsNotRecovery() {
    afterBurst("99999999", 3);
    assertTrue(meter.result(0, 0).text().contains("NOT RECOVERED"));
  }

  @Test
  void serverErrorsFailARunButTimeoutsDoNot() {
    afterBurst("99999999", 0);
    assertTrue(meter.result(5, 0).passed());
    assertFalse(meter.result(0, 1).passed());
  }

  @Test
  void goodputCountsOnlySuccessesDuringTheBurst() {
    count(16, BurstPlan.START_SECOND, 0, Result.OK);
    count(4, BurstPlan.START_SECOND, 1, Result.OK);
    count(5, BurstPlan.START_SECOND, 0, Result.THROTTLED);
    count(5, BurstPlan.START_SECOND, 0, Result.ERROR);
    String text = meter.result(0, 0).text().replaceAll(" +", " ");
    assertTrue(
        text.contains("during burst offered 60/s sent 30/s goodput 16/s (0.80 of capacity)"), text);
    assertTrue(text.contains("Only 50% of the burst was sent"), text);
  }
}
