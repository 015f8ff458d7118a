package dev.stator.runtime.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.cpu.CpuShare;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdmissionLimitTest {
  private static final long PAGE = 1 << 20;

  private long now;

  private AdmissionController fixedAt(long limit, double cpuBusy) {
    return new AdmissionController(2, OptionalLong.of(limit), () -> now, () -> cpuBusy, _ -> {});
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, 1})
  void aFixedLimitNeitherGrowsNorShrinks(double cpuBusy) {
    var controller = fixedAt(10 * PAGE, cpuBusy);
    for (int i = 0; i < 9; i++) {
      assertTrue(controller.submit("table", PAGE).isDecided());
    }
    var last = controller.submit("table", PAGE);
    assertTrue(last.isDecided());
    for (int i = 0; i < 5; i++) {
      now += AdmissionController.TICK_NANOS;
      assertFalse(controller.submit("table", PAGE).isDecided());
    }
    var _ = last.resubmit();

    assertEquals(10 * PAGE, controller.limitCost());
  }

  @Test
  void nothingWaitsWithoutALimit() {
    var controller = fixedAt(AdmissionController.UNLIMITED, 1);
    for (int i = 0; i < 10_000; i++) {
      now += AdmissionController.TICK_NANOS / 1_000;
      assertTrue(controller.submit(i % 3, PAGE).isDecided());
    }
  }

  @Test
  void theLimitStartsFromTheReservedShare() {
    var controller = AdmissionController.of(CpuShare.of(64, null, 2.5), OptionalLong.empty());

    assertEquals(3 * InFlightLimit.UNIFORM_MIN_PER_CORE, controller.limitCost());
  }
}
