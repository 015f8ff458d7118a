package dev.stator.chaos.availability;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.chaos.ChaosRun;
import dev.stator.chaos.ToolProcess;
import dev.stator.testing.Benchmark;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Service and health findings during a fault; see docs/reference/benchmarks/availability.md. */
@Slow
class AvailabilityTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void requestsSucceedAndHealthNamesACutLinkAndAStalledDisk() {
    run(Duration.ofMinutes(15), "--short", "--faults", "router-link,disk-stall");
  }

  @Benchmark
  @Test
  void noRequestFailsAndHealthNamesTheCauseDuringAMinuteOfEachFault() {
    run(Duration.ofHours(2));
  }

  private void run(Duration timeout, String... flags) {
    var arguments = new ArrayList<>(List.of(flags));
    arguments.addAll(List.of("--folder", folder.toString()));
    var result = ToolProcess.run(AvailabilityRun.class, timeout, arguments);
    Prerequisites.require(result.exitCode() != ChaosRun.UNABLE, result.output());
    assertEquals(ChaosRun.FINE, result.exitCode(), result.output());
  }
}
