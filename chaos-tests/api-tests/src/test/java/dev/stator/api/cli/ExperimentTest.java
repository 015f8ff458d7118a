package dev.stator.api.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs {@code stator experiment} as a user does, in a copy of the examples. */
@Soak
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Isolated("the experiments check latencies and error rates")
class ExperimentTest {
  private static final Path EXAMPLES = Checkout.ROOT.resolve("deploy/examples/experiments");
  private static final Duration TIMEOUT = Duration.ofMinutes(8);

  @TempDir Path directory;

  @BeforeEach
  void copyExamples() {
    var copy = TestProcess.command(List.of("cp", "-R", EXAMPLES + "/.", directory.toString()));
    assertEquals(0, TestProcess.run(copy).exitCode());
  }

  private static void requireBoto3() {
    var probe = TestProcess.run(TestProcess.command(List.of("python3", "-c", "import boto3")));
    Prerequisites.require(probe.exitCode() == 0, "boto3 is not installed");
  }

  private TestProcess start(String name) {
    return TestProcess.start(
        TestProcess.stator("experiment", "run", name + ".yaml").directory(directory.toFile()));
  }

  private Path result(String name, String file) {
    return directory.resolve("experiment-results").resolve(name).resolve(file);
  }

  private JsonNode run(String name, int exitCode) throws IOException {
    try (var process = start(name)) {
      var result = process.awaitExit(TIMEOUT);
      System.out.print(result.output());
      assertEquals(exitCode, result.exitCode(), result.output());
    }
    var report = new ObjectMapper().readTree(result(name, "report.json").toFile());
    assertEquals(exitCode == 0, report.path("passed").asBoolean());
    return report;
  }

  private static List<String> unmetChecks(JsonNode report) {
    return report
        .path("checks")
        .valueStream()
        .filter(check -> !check.path("status").asText().equals("met"))
        .map(check -> check.path("name").asText() + " " + check.path("status").asText())
        .toList();
  }

  @Test
  void findsAProgramThatIgnoresUnprocessedItems() throws IOException {
    requireBoto3();

    var report = run("unprocessed-items", 1);

    assertEquals(List.of("items of Orders missed"), unmetChecks(report));
    assertEquals(40, report.at("/load/operations").asInt());
    String html = Files.readString(result("unprocessed-items", "report.html"));
    assertEquals(3, Pattern.compile("<rect class='outage").matcher(html).results().count());

    Files.copy(
        directory.resolve("import_orders_corrected.py"),
        directory.resolve("import_orders.py"),
        StandardCopyOption.REPLACE_EXISTING);

    assertTrue(run("unprocessed-items", 0).at("/load/operations").asInt() > 40);
  }

  @Test
  void leaderFailover() throws IOException {
    assertTrue(
        eventKinds(run("leader-failover", 0))
            .containsAll(List.of("fault", "election", "recovery", "ready")));
  }

  @Test
  void zoneOutage() throws IOException {
    assertTrue(run("zone-outage", 0).findValuesAsText("text").contains("kill zone A: c1, n1, r1"));
  }

  @Test
  void scaleOut() throws IOException {
    assertTrue(eventKinds(run("scale-out", 0)).containsAll(List.of("split", "new-node")));
  }

  @Test
  void regionOutage() throws IOException {
    assertEquals(
        List.of("disconnect", "kill region us-east-1"),
        run("region-outage", 0).path("faults").findValuesAsText("text"));
  }

  @Test
  void disksAndLinks() throws IOException {
    var report = run("disks-and-links", 0);
    assertEquals(4, report.path("faults").size());
    // The leader is replaced during the stall and during the cut.
    for (var fault : List.of(report.at("/faults/0"), report.at("/faults/2"))) {
      String node = fault.path("text").asText().replaceFirst(".* ", "");
      assertTrue(
          report
              .path("events")
              .valueStream()
              .filter(event -> event.path("text").asText().contains("replaced " + node))
              .mapToDouble(event -> event.path("seconds").asDouble())
              .anyMatch(at ->
                  at > fault.path("fromSeconds").asDouble()
                      && at < fault.path("toSeconds").asDouble()),
          fault.toString());
    }
  }

  @Test
  void aProgramThatCatchesEveryErrorFails() throws IOException {
    requireBoto3();
    Files.writeString(
        directory.resolve("app.yaml"),
        """
        cluster: {single-node: true}
        load: {command: python3 import_orders.py || true}
        expect: {failed: 0}
        """);
    var report = run("app", 1);
    assertEquals(List.of("requests missed", "failed missed"), unmetChecks(report));
    assertEquals("ResourceNotFoundException", report.at("/results/0/code").asText());
    assertEquals("Orders", report.at("/results/0/tables/0").asText());
  }

  @Test
  void benchWritesOnceInStrictModeAndAnIndexDelayNeedsAnIndex() throws IOException {
    Files.writeString(
        directory.resolve("app.yaml"),
        """
        cluster: {single-node: true, strict: true}
        load: {bench: update --keys 20 --conns 8 --rate 100 --seconds 4}
        timeline:
          - {at: 0s, fault: error-after, probability: 0.2}
          - {at: 0s, fault: index-delay, table: Bench, delay: 1s}
        expect: {sent: 0%} # The retries can occupy all connections.
        """);
    var report = run("app", 1);
    assertTrue(report.at("/load/retries").asInt() > 0);
    assertEquals(List.of("timeline missed"), unmetChecks(report));
    String missed = report.path("checks").findValuesAsText("measured").getLast();
    assertTrue(missed.matches("line 5, [^:]*: Bench has no global index[^:]*"), missed);
  }

  private static List<String> eventKinds(JsonNode report) {
    return report.path("events").findValuesAsText("kind");
  }

  @Test
  void aCommandOnAClusterMissesFaultsThatNeverReachIt() throws IOException {
    requireBoto3();
    Files.writeString(
        directory.resolve("app.yaml"),
        """
        cluster: {init: tables}
        load:
          command: sleep 2; python3 import_orders_corrected.py; exit 3
        timeline:
          - {at: 0s, fault: drop-after, probability: 0.2}
          - {at: 0s, fault: throttle, table: Typo}
          - {at: 0s, pause: follower Orders}
          - {at: 0s, kill: r1}
          - {at: 9m, kill: all}
        expect:
          exit-code: 3
          failed: 0
          longest-gap: 1ms
          items: {Orders: 1000, Absent: 0}
          check: test -n "$AWS_ENDPOINT_URL"
        """);

    var report = run("app", 1);

    assertEquals(
        List.of("longest-gap missed", "items of Absent not-measured", "timeline missed"),
        unmetChecks(report));
    assertTrue(report.at("/load/retries").asInt() > 0);
    String missed = report.path("checks").findValuesAsText("measured").getLast();
    assertTrue(
        missed.matches(
            "line 6, [^:]*: It affected no request[^:]*line 9, [^:]*: The load ended before it."),
        missed);
  }

  @Test
  void ctrlCLeavesNoProcessAndNoReport() throws IOException {
    Files.writeString(
        directory.resolve("endless.yaml"),
        """
        load:
          command: (trap '' TERM; sleep 600 & echo child $!); sleep 600
        timeline:
          - {at: 0s, pause: n1}
        """);
    // A process that was started in the background inherits that SIGINT is ignored.
    var command =
        TestProcess.command(
            List.of(
                "env",
                "--default-signal=INT",
                Checkout.LAUNCHER.toString(),
                "experiment",
                "run",
                "endless.yaml"));
    try (var process = TestProcess.start(command.directory(directory.toFile()))) {
      long orphan = Long.parseLong(process.awaitOutput("child (\\d+)\n").group(1));
      var started =
          new ArrayList<>(ProcessHandle.of(process.pid()).orElseThrow().descendants().toList());
      started.add(ProcessHandle.of(orphan).orElseThrow());
      assertTrue(started.size() > 8, started.toString());

      TestProcess.run(TestProcess.command(List.of("sh", "-c", "kill -INT " + process.pid())));

      assertEquals(130, process.awaitExit(TIMEOUT).exitCode(), process.output());
      // A process that has ended has no command, even while nothing has reaped it.
      Await.until(
          "every process ends",
          () -> started.stream().noneMatch(each -> each.info().command().isPresent()));
      assertFalse(Files.exists(result("endless", "report.json")));
    }
  }
}
