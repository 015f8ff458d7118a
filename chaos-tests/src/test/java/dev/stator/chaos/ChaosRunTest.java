package dev.stator.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.chaos.Options.PlantedBug;
import dev.stator.chaos.fault.mistake.MistakeKind;
import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Search;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import dev.stator.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Chaos runs against a multi-process cluster; see docs/internals/chaos.md. System properties:
 * chaos.seconds (duration of the faults), chaos.driver, and chaos.plantedSplits (partitions per
 * table in the runs with a planted bug, such as 1,4).
 */
@Slow
@Isolated("its servers must answer clients with short timeouts")
class ChaosRunTest {
  private static final Duration START_AND_CHECK_TIMEOUT = Duration.ofMinutes(10);
  private static final String LIGHT = " --reshape none --load minimal --election-timeout-ms 1000";
  private static final Set<MistakeKind> DIRECTORY_MISTAKES =
      Set.of(
          MistakeKind.EMPTY_DIRECTORY,
          MistakeKind.SWAPPED_DIRECTORY,
          MistakeKind.READ_ONLY_DIRECTORY,
          MistakeKind.COPIED_DIRECTORY,
          MistakeKind.OLD_COPY);

  /** A shorter run also injects every fault, and continues until each checker has enough work. */
  private static final int FEATURE_SECONDS = Tier.isScenarioRun() ? 120 : 300;

  @Test
  void shortRunWithEveryBasicFaultViolatesNothing() {
    run(60, "--split-new-tables", "4", "--secure");
  }

  /** Six optimizing compilers leave no CPU for the tests that CI runs beside this class. */
  @Soak
  @Test
  void aLargeServersJvmOptionsViolateNothing() {
    var result = attempt(60, words("--split-new-tables 4 --jvm large"));
    assertEquals(ChaosRun.FINE, result.exitCode(), result.output());
    assertTrue(result.output().contains("optimizing compiler on"), result.output());
  }

  @Soak
  @ParameterizedTest
  @ValueSource(strings = {"haproxy", "nginx"})
  void secureServersBehindALoadBalancerViolateNothing(String proxy) {
    run(180, words("--servers --secure --faults kill,isolate,long-pause --proxy " + proxy));
  }

  /** The first torn write cuts the power of all processes. */
  @Test
  void aPowerCutWithTornWritesLosesNothing() {
    run(0, words("--faults torn-write --storage-nodes 3 --reshape none --load minimal"));
  }

  @Soak
  @Test
  void shortRunWithOverlappingDiskAndClockFaultsViolatesNothing() {
    run(
        0,
        words(
            "--faults power-cut,torn-write,file-damage,io-error,slow-disk,clock-jump --overlap 2 "
                + "--storage-nodes 3 --reshape none --load minimal"));
  }

  @Soak
  @Test
  void anOutageStaysInItsPartitions() {
    run(0, words("--outage --faults none --reshape none --load minimal"));
  }

  @Test
  void undoingMistakesOnServersLosesNothing() {
    var result =
        attempt(
            0, words("--servers --mistakes empty-directory:all,copied-config-empty:node" + LIGHT));
    assertEquals(ChaosRun.FINE, result.exitCode(), result.output());
    assertTrue(result.output().contains("with another data directory"), result.output());
  }

  @Test
  void undoingMistakesOnSeparateRolesLosesNothing() {
    run(
        0,
        words(
            "--control-planes 1 --mistakes empty-directory:nodes,swapped-directory:node" + LIGHT));
  }

  @Soak
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoingAWrongDirectoryLosesNothing(boolean servers) {
    undoInEveryScope(servers, DIRECTORY_MISTAKES::contains);
  }

  @Soak
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoingWrongKeysLosesNothing(boolean servers) {
    undoInEveryScope(servers, MistakeKind::needsKeys);
  }

  @Soak
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoingADowngradeLosesNothing(boolean servers) {
    undoInEveryScope(servers, kind -> kind == MistakeKind.PREVIOUS_BINARY);
  }

  @Soak
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undoingAWrongSettingLosesNothing(boolean servers) {
    undoInEveryScope(
        servers,
        kind ->
            !DIRECTORY_MISTAKES.contains(kind)
                && !kind.needsKeys()
                && kind != MistakeKind.PREVIOUS_BINARY);
  }

  /** Makes the mistakes one after another in one cluster. The seconds only extend the timeout. */
  private static void undoInEveryScope(boolean servers, Predicate<MistakeKind> selected) {
    var kinds = Stream.of(MistakeKind.values()).filter(selected).map(Options::shown).toList();
    var flags = "--load low --mistakes " + String.join(",", kinds) + (servers ? " --servers" : "");
    run(600 * kinds.size(), words(flags));
  }

  @Soak
  @Test
  void aSkippedFsyncIsCaught() {
    run(0, "--planted-bug", "skipped-fsync", "--storage-nodes", "3");
  }

  @Soak
  @Test
  void anUnexplainedExitFailsARunWithAPlantedBug() {
    var killer = Thread.startVirtualThread(ChaosRunTest::killARouterAtThePowerCut);
    try {
      var result = attempt(0, "--planted-bug", "skipped-fsync", "--storage-nodes", "3");
      assertEquals(ChaosRun.VIOLATED, result.exitCode(), result.output());
      assertTrue(result.output().contains("VIOLATED: unexplained exits"), result.output());
    } finally {
      killer.interrupt();
    }
  }

  private static void killARouterAtThePowerCut() {
    Await.until("a router starts", () -> member("router").isPresent());
    var node = member("storage-node").orElseThrow();
    Await.until("the power is cut", () -> !node.isAlive());
    member("router").orElseThrow().destroyForcibly();
  }

  /** Returns a server with the given role that this test has started. */
  private static Optional<ProcessHandle> member(String role) {
    return ProcessHandle.current()
        .descendants()
        .filter(process -> process.info().command().orElse("").endsWith("/java"))
        .filter(process -> process.info().commandLine().orElse("").contains(role + " --data "))
        .findAny();
  }

  /** The seconds only extend the timeout. */
  @Search
  @Test
  void twoHundredPowerCutsLoseNothing() {
    run(
        3_600,
        words(
            "--power-cuts 200 --storage-nodes 3 --reshape none --load minimal "
                + "--election-timeout-ms 500"));
  }

  @Search
  @Test
  void thirtyMinutesOfCombinedFaultsViolateNothing() {
    run(1_800, words("--faults all --overlap 3 --control-planes 3 --load low"));
  }

  @Search
  @Test
  void longRunOnASecureClusterViolatesNothing() {
    run(900, "--split-new-tables", "4", "--secure");
  }

  @Search
  @Test
  void longRunViolatesNothing() {
    run(900, "--split-new-tables", "1");
  }

  @Soak
  @Test
  void quorumReadsAndThreeControlPlaneMembersViolateNothing() {
    run(120, "--reads", "quorum", "--control-planes", "3");
  }

  @Search
  @Test
  void anAggressiveBalancerAndALostNodeViolateNothing() {
    run(900, "--balancer");
  }

  @Soak
  @Test
  void backupsAndRestoresAgreeWithTheHistory() {
    run(FEATURE_SECONDS, "--restores", "--secure", "--control-planes", "3");
  }

  @Soak
  @Test
  void vectorSearchesAgreeWithExactSearch() {
    run(FEATURE_SECONDS, "--vectors", "--secure", "--load", "minimal");
  }

  @Soak
  @Test
  void cachedReadsKeepTheStalenessBound() {
    run(FEATURE_SECONDS, "--cache", "--secure", "--split-new-tables", "4");
  }

  @Soak
  @ParameterizedTest
  @MethodSource("plantedBugs")
  void aPlantedBugIsCaught(PlantedBug bug, String splitNewTables) {
    run(0, "--planted-bug", bug.flag(), "--split-new-tables", splitNewTables);
  }

  private static Stream<Arguments> plantedBugs() {
    return Stream.of(System.getProperty("chaos.plantedSplits", "1").split(","))
        .flatMap(split -> Stream.of(PlantedBug.values()).map(bug -> Arguments.of(bug, split)));
  }

  private static String[] words(String flags) {
    return flags.split(" ", -1);
  }

  private static void run(int defaultSeconds, String... flags) {
    var result = attempt(defaultSeconds, flags);
    assertEquals(ChaosRun.FINE, result.exitCode(), result.output());
  }

  private static TestProcess.Result attempt(int defaultSeconds, String... flags) {
    int seconds = Integer.getInteger("chaos.seconds", defaultSeconds);
    var arguments = new ArrayList<>(List.of(flags));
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
