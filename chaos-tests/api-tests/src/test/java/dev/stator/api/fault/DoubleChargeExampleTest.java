package dev.stator.api.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of strict mode as the manual does. */
@Soak
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class DoubleChargeExampleTest {
  @TempDir Path directory;

  @Test
  void theProgramFailsUntilItIsCorrected() throws IOException {
    var probe = TestProcess.run(TestProcess.command(List.of("python3", "-c", "import boto3")));
    Prerequisites.require(probe.exitCode() == 0, "boto3 is not installed");
    var examples = Checkout.ROOT.resolve("deploy/examples/experiments");
    var copy = TestProcess.command(List.of("cp", "-R", examples + "/.", directory.toString()));
    assertEquals(0, TestProcess.run(copy).exitCode());

    assertEquals(List.of("check"), unmetChecks(1));
    Files.copy(
        directory.resolve("charge_orders_corrected.py"),
        directory.resolve("charge_orders.py"),
        StandardCopyOption.REPLACE_EXISTING);
    assertEquals(List.of(), unmetChecks(0));
  }

  private List<String> unmetChecks(int exitCode) throws IOException {
    var command = TestProcess.stator("experiment", "run", "double-charge.yaml");
    try (var process = TestProcess.start(command.directory(directory.toFile()))) {
      var result = process.awaitExit(Duration.ofMinutes(4));
      assertEquals(exitCode, result.exitCode(), result.output());
    }
    var report = directory.resolve("experiment-results/double-charge/report.json");
    return new ObjectMapper()
        .readTree(report.toFile())
        .path("checks")
        .valueStream()
        .filter(check -> !check.path("status").asText().equals("met"))
        .map(check -> check.path("name").asText())
        .toList();
  }
}
