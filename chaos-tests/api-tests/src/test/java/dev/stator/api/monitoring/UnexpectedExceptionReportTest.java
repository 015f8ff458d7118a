package dev.stator.api.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** An exception in a real server reaches the operator, and fails the test that started it. */
@Slow
class UnexpectedExceptionReportTest {
  private static final String FINDING = "The task failing failed with an unexpected";
  private static final String LOGGED = "Report this as a defect";

  @TempDir Path directory;

  @Test
  void localModeReportsItAndFailsTheTestAfterAKill() throws IOException {
    var signal = directory.resolve("fail");
    var command = TestProcess.stator("local", "--port", "0", "--in-memory", "--single-node");
    command.environment().putAll(FailingThread.environment(signal));
    var stator = LocalStator.start(command);
    try (var process = stator.process()) {
      assertCount(0, stator);
      Files.createFile(signal);
      process.awaitOutput(LOGGED);

      assertCount(1, stator);
      Doctor.run("--endpoint", stator.endpoint().toString())
          .assertHas("WARNING EXCEPTIONS \\[c1, n1, .+] " + FINDING);
      assertFailsTheTest(stator::kill);
    }
  }

  @Soak
  @Test
  void aClusterReportsItAndFailsTheTestAfterARestart() throws IOException {
    var signal = directory.resolve("fail");
    var environment = FailingThread.environment(signal);
    try (var cluster =
        ThrowawayCluster.start(
            new ClusterSpec(1, 3, 1, null), 3, _ -> environment, Duration.ofMinutes(2), _ -> {})) {
      var router = cluster.process("r1");
      Files.createFile(signal);
      Await.until("the router logs it", () -> router.logTail(100).contains(LOGGED));

      String member = cluster.controlPlaneAddresses().getFirst();
      Await.until(
          "the status shows it",
          () ->
              TestProcess.run(TestProcess.stator("cluster", "status", "--control-plane", member))
                  .output()
                  .contains(FINDING));
      router.kill();
      router.start();
      assertFailsTheTest(cluster::close);
    }
  }

  private static void assertCount(double expected, LocalStator stator) throws IOException {
    try (var in = stator.endpoint().resolve("/metrics").toURL().openStream()) {
      String page = new String(in.readAllBytes(), UTF_8);
      var samples = AlertRule.find("(?m)^stator_unexpected_exceptions_total (.*)", page);
      assertEquals(expected, Double.parseDouble(samples.getFirst()));
    }
  }

  private static void assertFailsTheTest(Executable close) {
    String message = assertThrows(AssertionError.class, close).getMessage();
    assertTrue(message.contains("IllegalStateException: injected defect"), message);
  }
}
