package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the demos as a user does. Each checks its own result, which the exit code reports. */
@Soak
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Isolated("the experiments check latencies and error rates")
class DemosTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(8);

  @Test
  void failover() {
    assertPasses("Leader failover: passed", "demo");
  }

  @Test
  void hotPartition() {
    assertPasses("split partition", "demo", "hot-partition");
  }

  @Test
  void hotKey() {
    assertPasses("bestseller", "demo", "hot-partition", "--hot-key");
  }

  @Test
  void azOutage() {
    assertPasses("0 replicas were rebuilt", "demo", "az-outage");
  }

  @Test
  void scaleOut() {
    assertPasses("move partition", "demo", "scale-out");
  }

  @Test
  void regionOutage() {
    assertPasses("the regions were equal", "demo", "region-outage");
  }

  private static void assertPasses(String expected, String... arguments) {
    try (var process = TestProcess.start(TestProcess.stator(arguments))) {
      var result = process.awaitExit(TIMEOUT);
      System.out.print(result.output());
      assertEquals(0, result.exitCode(), result.output());
      assertTrue(result.output().contains(expected), result.output());
    }
  }
}
