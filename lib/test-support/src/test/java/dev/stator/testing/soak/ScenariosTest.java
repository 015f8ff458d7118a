package dev.stator.testing.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.soak.Scenarios.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.TestTag;

/** Every scenario takes a minute. Each step reads the file again, as a new command does. */
class ScenariosTest {
  @TempDir Path directory;
  private final Map<String, SoakResult> results = new HashMap<>();
  private Instant now = Instant.ofEpochSecond(1_000);
  private String release = "1.0.0";
  private String commit = "first";
  private String killedIn = "";

  @Test
  void aRunContinuesAfterItsTimeLimit() throws Exception {
    assertEquals("{a=PASSED, b=INTERRUPTED, c=NOT_REACHED}", run(90, "a", "b", "c"));
    assertEquals(Scenarios.SOME_OUTSTANDING, scenarios("a", "b", "c").exitCode());
    assertEquals(Scenarios.ALL_PASSED, scenarios("a").exitCode());

    assertEquals("{b=PASSED, c=PASSED}", run(600, "a", "b", "c"));
    assertEquals(Scenarios.ALL_PASSED, scenarios("a", "b", "c").exitCode());
  }

  @Test
  void aKilledRunKeepsItsPasses() throws Exception {
    killedIn = "b";
    assertThrows(IOException.class, () -> run(600, "a", "b", "c"));
    killedIn = "";
    assertEquals("{b=PASSED, c=PASSED}", run(600, "a", "b", "c"));
  }

  @Test
  void failedAndSkippedScenariosAreListedAndRepeatedLast() throws Exception {
    results.putAll(Map.of("a", SoakResult.FAILED, "b", SoakResult.SKIPPED));
    run(600, "a", "b", "c");

    var scenarios = scenarios("a", "b", "c", "d");
    assertEquals(List.of("OUTSTANDING d", "SKIPPED b", "FAILED a"), scenarios.list(State.values()));
    assertEquals(
        """
        Release 1.0.0: 1 of 4 scenarios passed in 1 min, 1 failed, 1 skipped, 1 outstanding.
        The rest needs about 0 min, plus 3 scenarios without a recorded duration.\
        """,
        scenarios.summary());
    assertEquals(Scenarios.FAILED_OR_SKIPPED, scenarios("a").exitCode());
    assertEquals(Scenarios.FAILED_OR_SKIPPED, scenarios("b").exitCode());
    assertEquals("{d=PASSED, b=SKIPPED, a=FAILED}", run(600, "a", "b", "c", "d"));
  }

  @Test
  void aPassCountsAtLaterCommitsUntilItIsReset() throws Exception {
    run(600, "a", "b");
    commit = "second";
    assertEquals("{}", run(600, "a", "b"));

    scenarios("b").reset(now);
    results.put("b", SoakResult.FAILED);
    assertEquals("{b=FAILED}", run(600, "a", "b"));
    assertEquals(
        List.of("FAILED b (60 s, last passed at first)"), scenarios("a", "b").list(State.FAILED));
  }

  @Test
  void aPassDoesNotCountForAnotherRelease() throws Exception {
    run(600, "a");
    release = "1.1.0";
    assertEquals("{a=PASSED}", run(600, "a"));
  }

  @Test
  void theLaterLineCountsAfterAUnionMerge() throws Exception {
    run(600, "a", "b");
    String earlier = Files.readString(file());
    scenarios("a").reset(now);
    String later = Files.readString(file());

    for (String merged : List.of(earlier + later, later + earlier)) {
      Files.writeString(file(), merged);
      assertEquals(tasks("a"), scenarios("a", "b").remaining());
    }
  }

  @Test
  void aWriteKeepsTheChangesOfAnotherCommand() throws Exception {
    run(600, "a", "b");
    var loadedEarlier = scenarios("a");
    scenarios("b").reset(now);
    loadedEarlier.reset(now);
    assertEquals(tasks("a", "b"), scenarios("a", "b").remaining());
  }

  @Test
  void longScenariosStartFirstAndIsolatedOnesFollowTheOthers() throws Exception {
    recordDurations(Map.of("a", 10, "b", 100, "c", 300, "d", 600, "isolated2", 900, "failed", 900));
    results.put("failed", SoakResult.FAILED);
    run(1_000, "failed");

    assertEquals(
        tasks("d", "c", "a", "new", "b", "isolated2", "isolated1", "failed"),
        scenarios("failed", "isolated1", "isolated2", "a", "new", "b", "c", "d").remaining());
  }

  @ParameterizedTest
  @CsvSource({"a b c isolated, 16", "a long isolated, 30", "isolated, 10"})
  void theEstimateAllowsForScenariosThatRunTogether(String names, int minutes) throws Exception {
    recordDurations(Map.of("a", 240, "b", 240, "c", 240, "long", 1_200, "isolated", 600));
    String summary = scenarios(names.split(" ", -1)).summary();
    assertTrue(summary.contains("needs about " + minutes + " min"), summary);
  }

  @ParameterizedTest
  @CsvSource({
    "soak, false, true",
    "slow soak, false, true",
    "soak search, false, false",
    "soak benchmark, false, false",
    "slow extended-in-soak, false, true",
    "slow, false, false",
    "slow, true, true",
    "one-layout, false, false",
    "one-layout, true, true",
    "other, true, false"
  })
  void tagsDecideWhichTestsAreScenarios(String names, boolean onePartition, boolean scenario) {
    var tags = Stream.of(names.split(" ", -1)).map(TestTag::create).collect(Collectors.toSet());
    assertEquals(scenario, SoakDiscovery.isScenario(tags, onePartition));
  }

  private Path file() {
    return directory.resolve("scenarios.tsv");
  }

  private void recordDurations(Map<String, Integer> seconds) throws IOException {
    var history = new SoakHistory(file());
    for (var each : seconds.entrySet()) {
      var needs = Duration.ofSeconds(each.getValue());
      history.put(
          tasks(each.getKey()).getFirst(),
          new SoakHistory.Entry(now, commit, needs, SoakHistory.Latest.NONE));
    }
  }

  private List<SoakTask> tasks(String... names) {
    var jvm = new SoakTask.Jvm(directory, "", List.of(), false);
    return Stream.of(names)
        .map(name -> new SoakTask(name, jvm, List.of(), true, true, name.startsWith("isolated")))
        .toList();
  }

  private Scenarios scenarios(String... names) throws IOException {
    return new Scenarios(new SoakHistory(file()), release, tasks(names), 2);
  }

  private String run(int seconds, String... names) throws Exception {
    return new SoakRun(new SoakHistory(file()), release, commit, () -> now, List.of(this::simulate))
        .run(scenarios(names).remaining(), now.plusSeconds(seconds))
        .toString();
  }

  private SoakResult simulate(SoakTask task, BooleanSupplier timeIsUp) throws InterruptedException {
    if (task.name().equals(killedIn)) {
      throw new InterruptedException();
    }
    for (int second = 0; second < 60; second++) {
      if (timeIsUp.getAsBoolean()) {
        return SoakResult.INTERRUPTED;
      }
      now = now.plusSeconds(1);
    }
    return results.getOrDefault(task.name(), SoakResult.PASSED);
  }
}
