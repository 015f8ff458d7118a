package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;

/** With the default thresholds, a benchmark splits a new table, and no write is lost or fails. */
@Soak
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Isolated("its load needs all cores")
@ProductionJvm
class DefaultSplitTest {
  @Test
  void aZipfianLoadSplitsANewTable() {
    var command =
        TestProcess.stator(
            "bench put --conns 128 --distribution zipfian --check --warmup 0 --seconds 60 --json"
                .split(" "));
    // Three nodes on one machine gain nothing from a split.
    command.command().add("--set=balancer.split-requires-gain=false");
    command.environment().remove("STATOR_BALANCER");
    try (var process = TestProcess.start(command)) {
      var result = process.awaitExit(Duration.ofMinutes(8));
      String output = result.output();
      System.out.print(output);
      assertEquals(0, result.exitCode(), output);

      // The report follows the progress lines.
      var report = JsonNode.parser().parse(output.substring(output.indexOf("\n{"))).asObject();
      assertEquals("0", report.get("lost").asNumber());
      assertEquals("0", report.get("errors").asNumber());
      assertTrue(
          report.get("events").asArray().stream()
              .map(JsonNode::asObject)
              .anyMatch(event ->
                  event.get("kind").asString().equals("split")
                      && Double.parseDouble(event.get("seconds").asNumber()) < 60),
          output);
    }
  }
}
