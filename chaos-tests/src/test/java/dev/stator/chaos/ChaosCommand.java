package dev.stator.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Prerequisites;
import dev.stator.testing.TestProcess;
import dev.stator.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts chaos runs for tests; see docs/internals/chaos.md. The system properties chaos.seconds and
 * chaos.driver replace the duration of the faults and the driver.
 */
final class ChaosCommand {
  /** These flags leave most of the CPU to the processes that restart. */
  static final String LIGHT = " --reshape none --load minimal --election-timeout-ms 1000";

  private static final Duration START_AND_CHECK_TIMEOUT = Duration.ofMinutes(10);

  private ChaosCommand() {}

  /** Requires the run to pass. Spaces separate the flags. */
  static TestProcess.Result run(int defaultSeconds, String flags) {
    var result = attempt(defaultSeconds, flags);
    assertEquals(ChaosRun.FINE, result.exitCode(), result.output());
    return result;
  }

  /** Returns the result of the run, whatever its verdict is. */
  static TestProcess.Result attempt(int defaultSeconds, String flags) {
    int seconds = Integer.getInteger("chaos.seconds", defaultSeconds);
    var arguments = new ArrayList<>(List.of(flags.split(" ", -1)));
    arguments.addAll(List.of("--seconds", Integer.toString(seconds)));
    arguments.addAll(List.of("--driver", System.getProperty("chaos.driver", "netns")));
    var result =
        ToolProcess.run(ChaosRun.class, START_AND_CHECK_TIMEOUT.plusSeconds(seconds), arguments);
    Prerequisites.require(result.exitCode() != ChaosRun.UNABLE, result.output());
    if (Tier.isScenarioRun() && result.exitCode() == ChaosRun.FINE) {
      // A run omits the faults that the machine cannot inject, so it is incomplete.
      Prerequisites.require(!result.output().contains("SKIPPED fault"), result.output());
    }
    return result;
  }
}
