package dev.stator.runtime.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link AdmissionController} in simulated time. */
class OverloadSimulationTest {
  private static final long QUERY = 100 << 10;
  private static final long SCAN = 1 << 20;
  private static final int QUERIES_PER_SECOND = 500;

  private final SimulatedServer server =
      new SimulatedServer(Seeds.get(), (double) QUERY * QUERIES_PER_SECOND);

  private static void assertAtLeast(double least, double actual) {
    assertTrue(actual >= least, actual + " is less than " + least);
  }

  private static void assertAllWithin(long millis, SimulatedServer.Load load) {
    assertTrue(load.slowestMillis <= millis, load.slowestMillis + " ms");
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 2_000})
  void goodputSurvivesABurstAndRecovers(int timeoutMillis) {
    var load = server.add(QUERY, 3 * QUERIES_PER_SECOND);
    load.timeoutMillis = timeoutMillis;
    server.run(10);
    assertAtLeast(0.9 * 10 * QUERIES_PER_SECOND, load.answered);
    assertAllWithin(1_500, load);

    load.perSecond = QUERIES_PER_SECOND / 2.0;
    server.run(3);
    server.run(2);
    assertEquals(0, load.failed);
    assertAllWithin(100, load);

    load.perSecond = 0;
    server.run(1);
    assertEquals(0, server.controller.inFlightCost());
    assertFalse(server.hasTimer());
  }

  @ParameterizedTest
  @ValueSource(ints = {700, 1_100, 2_000})
  void smallRequestsKeepTheirGoodputWhateverTheTimeout(int timeoutMillis) {
    server.costPerSecond = 1_000.0 * 8 * Cost.CALL;
    var gets = server.add(8 * Cost.CALL, 2_000);
    gets.timeoutMillis = timeoutMillis;
    server.run(8);

    assertAtLeast(0.8 * 8 * 1_000, gets.answered);
  }

  @Test
  void fewSmallRequestsAreRefusedWhenConnectionsLimitTheLoad() {
    server.costPerSecond = 1_000.0 * 4 * Cost.CALL;
    var puts = server.add(4 * Cost.CALL, 0);
    puts.closedLoopClients = 1_400;
    server.run(3);
    server.run(5);

    assertAtLeast(3.0 * puts.failed, puts.answered);
  }

  @Test
  void theRetriesOfABurstDoNotDisplaceLaterRequests() {
    var load = server.add(QUERY, 3 * QUERIES_PER_SECOND);
    load.attemptsMax = 10;
    server.run(3);
    load.perSecond = 0.8 * QUERIES_PER_SECOND;
    server.run(2);
    server.run(2);

    assertAtLeast(AdmissionQueue.SHORT_QUEUE_MAX, server.controller.waiting());
    assertEquals(0, load.failedFirstAttempts);
  }

  @Test
  void aSlowMachineAdmitsLessAtATime() {
    server.costPerSecond /= 10;
    var load = server.add(QUERY, 0.3 * QUERIES_PER_SECOND);
    load.timeoutMillis = 1_000;
    server.run(3);
    server.run(10);

    assertAtLeast(0.9 * QUERIES_PER_SECOND, load.answered);
  }

  @Test
  void anOverloadedTableTakesOnlyWhatOthersLeave() {
    var scans = server.add(SCAN, 200);
    var queries = server.add(QUERY, QUERIES_PER_SECOND / 4.0);
    var gets = server.add(Cost.CALL, 100);
    server.run(2);
    server.run(5);

    assertEquals(0, queries.failed + gets.failed);
    assertAllWithin(10, gets);
    assertAtLeast(0.6 * 5 * server.costPerSecond / SCAN, scans.answered);
  }

  @Test
  void fewScansRunBesideAnotherTablesGetsAlthoughCoresAreBrieflyIdle() {
    server.busyShareMax = 0.9;
    var scans = server.add(SCAN, 0);
    scans.closedLoopClients = 16;
    server.run(2);
    assertEquals(0, server.controller.waiting());

    server.add(Cost.CALL, 50);
    server.run(2);
    assertAtLeast(13, server.controller.waiting());
    assertEquals(0, scans.failed);
    assertAtLeast(0.75 * 2 * server.costPerSecond / SCAN, scans.answered);
  }

  @Test
  void goodputSurvivesABurstAlthoughCoresAreBrieflyIdle() {
    server.busyShareMax = 0.9;
    var load = server.add(QUERY, 3 * QUERIES_PER_SECOND);
    server.run(6);

    assertAtLeast(0.8 * 6 * QUERIES_PER_SECOND, load.answered);
  }

  @ParameterizedTest
  @CsvSource({"100, 0.85", "300, 0.75"}) // Slow work has the lower CPU target.
  void theLimitGrowsUntilDistantNodesKeepTheCpuBusy(int ioMillis, double share) {
    var scans = server.add(SCAN, 0);
    scans.ioMillis = ioMillis;
    scans.timeoutMillis = 5_000;
    scans.closedLoopClients = 50;
    server.run(2);
    server.run(10);

    assertEquals(0, scans.failed);
    assertAtLeast(share * 10 * server.costPerSecond / SCAN, scans.answered);
  }

  @Test
  void aStarvedMachineDoesNotThrottleAModestLoad() {
    server.costPerSecond /= 50;
    server.othersUseAllCpu = true;
    var scans = server.add(SCAN / 2, 0);
    scans.closedLoopClients = AdmissionController.MODEST_QUEUE_MAX;
    scans.timeoutMillis = Long.MAX_VALUE;
    server.run(30);

    assertEquals(0, scans.failed);
    assertAtLeast(1, scans.answered);
  }

  @Test
  void requestsThatWaitForAnElectionDoNotBlockOthers() {
    server.othersUseAllCpu = true;
    var stuck = server.add(SCAN, 0);
    stuck.closedLoopClients = 4;
    stuck.ioMillis = 60_000;
    var queries = server.add(QUERY, 50);
    server.run(2);
    server.run(2);

    assertAtLeast(50, queries.answered);
    assertAllWithin(100, queries);
  }

  @Test
  void throttlingEndsAfterAStallAlthoughTheQueueNeverEmpties() {
    var queries = server.add(QUERY, 0);
    queries.closedLoopClients = 220;
    server.costPerSecond /= 100;
    server.run(2);
    assertAtLeast(1, queries.failed);

    server.costPerSecond *= 100;
    server.run(3);
    server.run(3);
    assertEquals(0, queries.failed);
  }

  @Test
  void aLightLoadNeedsNoMeasurement() {
    var gets = server.add(Cost.CALL, 1_000);
    server.run(2);

    assertAtLeast(1_990, gets.answered);
    assertEquals(0, server.cpuSamples);
  }
}
