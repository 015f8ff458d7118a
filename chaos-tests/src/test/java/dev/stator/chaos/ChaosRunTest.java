package dev.stator.chaos;

import static dev.stator.chaos.ChaosCommand.LIGHT;
import static dev.stator.chaos.ChaosCommand.attempt;
import static dev.stator.chaos.ChaosCommand.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import dev.stator.testing.Search;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.Tier;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Chaos runs that inject faults into a multi-process cluster. */
@Slow
@Isolated("its servers must answer clients with short timeouts")
class ChaosRunTest {
  /** A shorter run also injects every fault, and continues until each checker has enough work. */
  private static final int FEATURE_SECONDS = Tier.isScenarioRun() ? 60 : 300;

  private static final String HIDDEN_PAUSE =
      " --faults hidden-pause --storage-nodes 3 --reshape none --load minimal";

  @Test
  void shortRunWithEveryBasicFaultViolatesNothing() {
    run(60, "--split-new-tables 4 --secure");
  }

  /** Six optimizing compilers leave no CPU for the tests that CI runs beside this class. */
  @Soak
  @Test
  void aLargeServersJvmOptionsViolateNothing() {
    var result = run(60, "--split-new-tables 4 --jvm large");
    assertTrue(result.output().contains("optimizing compiler on"), result.output());
  }

  @Soak
  @ParameterizedTest
  @ValueSource(strings = {"haproxy", "nginx"})
  void secureServersBehindALoadBalancerViolateNothing(String proxy) {
    run(FEATURE_SECONDS, "--servers --secure --faults kill,isolate,long-pause --proxy " + proxy);
  }

  /** The first torn write cuts the power of all processes. */
  @Test
  void aPowerCutWithTornWritesLosesNothing() {
    run(0, "--faults torn-write --storage-nodes 3 --reshape none --load minimal");
  }

  @Soak
  @Test
  void shortRunWithOverlappingDiskAndClockFaultsViolatesNothing() {
    run(
        0,
        "--faults power-cut,torn-write,file-damage,io-error,slow-disk,clock-jump --overlap 2 "
            + "--storage-nodes 3 --reshape none --load minimal");
  }

  @Soak
  @ParameterizedTest
  @ValueSource(strings = {"--servers", "--control-planes 1"})
  void consistentReadsAreCurrentAfterAHiddenPause(String layout) {
    var result = run(0, layout + HIDDEN_PAUSE);
    assertFalse(result.output().contains("=0 reads after"), result.output());
  }

  @Soak
  @Test
  void aHiddenPauseMakesLeaseReadsStale() {
    var result = attempt(15, "--servers --reads lease" + HIDDEN_PAUSE);
    assertEquals(ChaosRun.VIOLATED, result.exitCode(), result.output());
    assertTrue(
        result.output().contains("after a hidden pause returned overwritten"), result.output());
  }

  @Soak
  @Test
  void anOutageStaysInItsPartitions() {
    run(0, "--outage --faults none --reshape none --load minimal");
  }

  @Test
  void undoingMistakesOnServersLosesNothing() {
    var result =
        run(0, "--servers --mistakes empty-directory:all,copied-config-empty:node" + LIGHT);
    assertTrue(result.output().contains("with another data directory"), result.output());
  }

  @Test
  void undoingMistakesOnSeparateRolesLosesNothing() {
    run(0, "--control-planes 1 --mistakes empty-directory:nodes,swapped-directory:node" + LIGHT);
  }

  /** {@link MistakeRunTest} makes every mistake, but as a scenario only under a light load. */
  @Soak
  @Test
  void undoingMistakesAmongPartitionJobsAndAllWorkloadsLosesNothing() {
    run(
        0,
        "--servers --load low --mistakes empty-directory:node,old-copy:member,swapped-directory:all");
  }

  @Soak
  @Test
  void anUnexplainedExitFailsARunWithAPlantedBug() {
    var killer = Thread.startVirtualThread(ChaosRunTest::killARouterAtThePowerCut);
    try {
      var result = attempt(0, "--planted-bug skipped-fsync --storage-nodes 3");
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
        "--power-cuts 200 --storage-nodes 3 --reshape none --load minimal "
            + "--election-timeout-ms 500");
  }

  @Search
  @Test
  void thirtyMinutesOfCombinedFaultsViolateNothing() {
    run(1_800, "--faults all --overlap 3 --control-planes 3 --load low");
  }

  @Search
  @Test
  void longRunOnASecureClusterViolatesNothing() {
    run(900, "--split-new-tables 4 --secure");
  }

  @Search
  @Test
  void longRunViolatesNothing() {
    run(900, "--split-new-tables 1");
  }

  @Search
  @Test
  void anAggressiveBalancerAndALostNodeViolateNothing() {
    run(900, "--balancer");
  }

  /** This run also covers quorum reads and a control plane of three members. */
  @Soak
  @Test
  void backupsAndRestoresAgreeWithTheHistory() {
    run(FEATURE_SECONDS, "--restores --secure --control-planes 3 --reads lease");
  }

  @Soak
  @Test
  void vectorSearchesAgreeWithExactSearch() {
    run(FEATURE_SECONDS, "--vectors --secure --load minimal");
  }

  @Soak
  @Test
  void cachedReadsKeepTheStalenessBound() {
    run(FEATURE_SECONDS, "--cache --secure --split-new-tables 4");
  }
}
