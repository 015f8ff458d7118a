package dev.stator.client.experiment.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.CommandFailure;
import dev.stator.model.fault.StrictRules;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExperimentFileTest {
  private static final String BENCH = "load: {bench: put --seconds 20}\n";
  private static final String COMMAND = "load: {command: ./app}\n";

  @TempDir Path directory;

  @Test
  void readsEveryPart() {
    var experiment =
        ExperimentFile.parse(
            "x",
            """
            cluster:
              nodes: 4
              control-planes: 3
              settings: {balancer.enabled: no}
            load:
              bench: ycsb-a --seconds 90 --table Users
            timeline:
              - {at: 1m, pause: n5, for: 1.5s}
              - {at: 0, fault: latency, delay: 20ms, operations: [GetItem, Query], for: 2s}
              - {at: 5s, add-node: zone b}
              - {at: 5s, kill: leader}
            expect: {lost: 1, p99: 50ms}
            """);

    assertEquals(
        new Experiment.Cluster(
            false,
            3,
            4,
            2,
            List.of("us-east-1"),
            Map.of("balancer.enabled", "false"),
            null,
            Map.of(),
            null),
        experiment.cluster());
    assertEquals(
        List.of(
            "9 PT0S PT2S latency of 20ms on all tables (GetItem, Query)",
            "10 PT5S null add a node to zone B",
            "11 PT5S null kill leader of Users",
            "8 PT1M PT1.5S pause n5"),
        experiment.timeline().stream()
            .map(step ->
                step.line() + " " + step.at() + " " + step.duration() + " " + step.action().text())
            .toList());
    assertEquals(1, experiment.expected().lost());
    assertEquals(Duration.ofMillis(50), experiment.expected().p99());
    assertTrue(((Experiment.Load.Bench) experiment.load()).workload().checksReads());
  }

  static Stream<Arguments> mistakes() {
    return Stream.of(
        mistake("", 1, "empty"),
        mistake("name: x", 1, "needs 'load'"),
        mistake(BENCH + "expects: {}", 2, "no key 'expects'"),
        mistake(BENCH + "load: {bench: get}", 2, "appears twice"),
        mistake(BENCH + "expect:\n\tlost: 0", 3, "Invalid YAML"),
        mistake("name:\u00A0x\n" + BENCH, 1, "no-break space"),
        mistake(BENCH + "---\n" + BENCH, 3, "only one experiment"),
        mistake(BENCH + "name: \u0000", 2, "U+0000"),
        mistake("load: {bench: put, command: x}", 1, "either"),
        mistake("load:\n  bench: putt", 2, "Unknown workload"),
        mistake("load:\n  bench: put --endpoint 127.0.0.1:1", 2, "--endpoint cannot be used"),
        mistake("load:\n  bench: put --conns 0", 2, "--conns must be"),
        mistake("load:\n  command: echo 'open", 2, "cannot parse"),
        mistake("load:\n  command: ! grep x y", 2, "in quotes"),
        mistake(BENCH + "cluster: {nodes: 2}", 2, "from 3 to 12"),
        mistake(BENCH + "cluster: {init: no-such-directory}", 2, "does not exist"),
        mistake(BENCH + "cluster:\n  settings:\n    balancer.on: 1", 4, "no cluster setting"),
        mistake(BENCH + "cluster:\n  single-node: true\n  nodes: 3", 4, "'single-node'"),
        mistake(
            "cluster: {regions: [us-east-1, eu-west-1]}\nload: {bench: update}",
            2,
            "only new items"),
        mistake(BENCH + "timeline:\n- {kill: leader}", 3, "needs a time"),
        mistake(BENCH + "timeline:\n- {at: 5, kill: leader}", 3, "with a unit"),
        mistake(BENCH + "timeline:\n- {at: 20s, kill: leader}", 3, "before this step"),
        mistake(BENCH + "timeline:\n- {at: 1s, kill: n1, pause: n2}", 3, "exactly one"),
        mistake(
            BENCH + "timeline:\n- at: 1s\n  kill: n4\n- {at: 2s, add-node: A}",
            4,
            "no target 'n4'"),
        mistake(BENCH + "timeline:\n- {at: 1s, kill: zone D}", 3, "no zone"),
        mistake(BENCH + "timeline:\n- {at: 1s, kill: region eu-west-1}", 3, "no region"),
        mistake(BENCH + "timeline:\n- {at: 1s, split: Orders}", 3, "no table"),
        mistake(BENCH + "timeline:\n- at: 1s\n  restart: n1\n  for: 1s", 5, "'for' cannot"),
        mistake(BENCH + "timeline:\n- at: 1s\n  fault: slow", 4, "no fault 'slow'"),
        mistake(
            BENCH + "timeline:\n- at: 1s\n  fault: throttle\n  probability: 20", 5, "at most 1"),
        mistake(
            BENCH + "timeline:\n- {at: 1s, fault: throttle}\n- {at: 9s, fault: throttle}",
            4,
            "line 3"),
        mistake(COMMAND + "timeline:\n- {at: 1s, kill: leader}", 3, "Name the table"),
        mistake(BENCH + "timeline:\n- {at: 1s, stall-disk: r1}", 3, "stores no data"),
        mistake(BENCH + "timeline:\n- {at: 1s, stall-disk: n1, delay: 1s}", 3, "'delay' cannot"),
        mistake(BENCH + "timeline:\n- {at: 1s, slow-disk: n1, to: n2}", 3, "'to' cannot"),
        mistake(BENCH + "timeline:\n- {at: 1s, slow-disk: n1, delay: 2m}", 3, "at most 1m"),
        mistake(BENCH + "timeline:\n- {at: 1s, cut-link: all}", 3, "no other end"),
        mistake(BENCH + "timeline:\n- {at: 1s, cut-link: n1, to: n1}", 3, "no other end"),
        mistake(BENCH + "timeline:\n- {at: 1s, cut-link: region us-east-1}", 3, "within a region"),
        mistake(BENCH + "expect: {allowed-errors: [400]}", 2, "not an error code"),
        mistake(BENCH + "cluster: {init-parameters: {a: b}}", 2, "needs 'init'"),
        mistake(COMMAND + "expect: {lost: 0}", 2, "cannot be measured"),
        mistake(BENCH + "expect: {exit-code: 0}", 2, "'command'"),
        mistake(BENCH + "expect: {stale: 0}", 2, "cannot be measured"),
        mistake(BENCH + "expect:\n  p99:", 3, "no value"),
        mistake("load: {bench: get}\nexpect: {longest-gap: 1s}", 2, "cannot be measured"),
        mistake("load: {bench: churn}\nexpect: {lost: 0}", 2, "cannot be measured"));
  }

  private static Arguments mistake(String yaml, int line, String message) {
    return Arguments.of(yaml, line, message);
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void namesTheFileAndLineOfAMistake(String yaml, int line, String message) {
    var failure = assertThrows(CommandFailure.class, () -> ExperimentFile.parse("x.yaml", yaml));

    String text = String.valueOf(failure.getMessage());
    assertTrue(text.startsWith("x.yaml:" + line + ": ") && text.contains(message), text);
    assertEquals(2, failure.exitCode());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsFilesFromWindows(String charset) throws IOException {
    String yaml = "\uFEFFname: Größe 😀\r\nload:\r\n  command: ./app\r\n";
    Path file = Files.writeString(directory.resolve("a.yaml"), yaml, Charset.forName(charset));

    var experiment = ExperimentFile.read(file);

    assertEquals("Größe 😀", experiment.name());
    assertEquals(new Experiment.Load.Program("./app"), experiment.load());
  }

  @Test
  void namesTheLineOfInvalidText() throws IOException {
    Path file = directory.resolve("a.yaml");
    Files.writeString(file, COMMAND + "name: Größe", StandardCharsets.ISO_8859_1);

    var failure = assertThrows(CommandFailure.class, () -> ExperimentFile.read(file));

    assertTrue(
        String.valueOf(failure.getMessage()).startsWith(file + ":2: "), failure.getMessage());
  }

  @Test
  void theExamplesAreValid() throws IOException {
    try (var files = Files.list(Checkout.ROOT.resolve("deploy/examples/experiments"))) {
      var examples =
          files.filter(file -> file.toString().endsWith(".yaml")).map(ExperimentFile::read);
      assertEquals(
          List.of(false),
          examples.map(example -> example.timeline().isEmpty()).distinct().toList());
    }
  }

  @Test
  void readsStrictRules() {
    var expected = StrictRules.parse(List.of("retries", "conflicts"));
    assertEquals(expected, strictRules("strict-rules: [retries, conflicts]"));
    assertEquals(expected, strictRules("strict: true, strict-rules: 'retries, conflicts'"));
    assertEquals(StrictRules.OF_0_4_0, strictRules("strict-rules: 0.4.0"));
    assertNull(strictRules("strict: false, strict-rules: retries"));
    var error = assertThrows(CommandFailure.class, () -> strictRules("strict-rules: lag"));
    assertTrue(error.getMessage().contains("has no rule 'lag'"), error.getMessage());
  }

  private static StrictRules strictRules(String members) {
    return ExperimentFile.parse("x", BENCH + "cluster: {" + members + "}\n").cluster().strict();
  }

  @Test
  void readsStrictModeAllowedErrorsAndIoFaults() {
    var experiment =
        ExperimentFile.parse(
            "x",
            BENCH
                + """
                cluster: {strict: true, init: ., init-parameters: {Stack/Table: orders}}
                timeline:
                  - {at: 1s, slow-disk: leader}
                  - {at: 2s, slow-link: zone A, to: r2, delay: 50ms, for: 1s}
                expect: {allowed-errors: TransactionConflict}
                """);
    assertEquals(StrictRules.ALL, experiment.cluster().strict());
    assertEquals(Map.of("Stack/Table", "orders"), experiment.cluster().initParameters());
    assertEquals(Set.of("TransactionConflict"), experiment.expected().allowedErrors());
    assertEquals(
        List.of("slow disk (200ms) on leader of Bench", "slow link (50ms) between zone A and r2"),
        experiment.timeline().stream().map(step -> step.action().text()).toList());
  }
}
