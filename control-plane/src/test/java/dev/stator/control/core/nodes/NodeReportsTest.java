package dev.stator.control.core.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.reconcile.LargeCluster;
import dev.stator.model.Bytes;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.node.ClockReport;
import dev.stator.proto.node.LatencyReport;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NodeReportsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final NodeReports reports = new NodeReports(nanos::get, () -> 1_000_000);

  @Test
  void aLongElectionTimeoutExtendsTheAllowedLeaderSilence() {
    assertEquals(5_000, reports.leaderSilenceMillisMax());
    assertEquals(
        60_000,
        new NodeReports(nanos::get, () -> 0, Duration.ofMinutes(1), false)
            .leaderSilenceMillisMax());
  }

  @Test
  void slownessComesFromTheReportsAndNotFromTheirArrival() {
    for (int second = 0; second < 20; second++) {
      nanos.addAndGet(1_000_000_000);
      reportFsync("n1", 200_000);
      reportFsync("n2", 1_000);
      if (second % 7 == 0) {
        reportFsync("n3", 1_000);
      }
    }
    assertEquals(Set.of("n1"), reports.slowness().slowProcesses().keySet());
    assertTrue(reports.unfitToLead("n1"));
    assertFalse(reports.unfitToLead("n3"));
  }

  private void reportFsync(String nodeId, long micros) {
    reportLatency(nodeId, new LatencyReport(0, 0, 0, micros, 0, 0, Map.of(), true));
  }

  private void reportLatency(String nodeId, LatencyReport latency) {
    var report =
        new NodeReport(
            nodeId,
            0,
            List.of(),
            ClusterVersion.supported(),
            List.of(),
            ClockReport.NORMAL,
            128,
            latency);
    reports.reported(NodeCodec.decode(NodeCodec.encode(report)));
  }

  @Test
  void aNodeLivesUntilItIsSilentForTenSeconds() {
    assertFalse(reports.alive("n1"));
    reports.registered("n1");
    assertTrue(reports.alive("n1"));
    nanos.addAndGet(NodeReports.SILENCE_MAX.toNanos());
    assertTrue(reports.alive("n1"));
    nanos.addAndGet(1);
    assertFalse(reports.alive("n1"));
    reports.reported(report("n1", 0));
    assertTrue(reports.alive("n1"));
  }

  @Test
  void aNodeThatReportsPausesMayBeSilentForLonger() {
    reportLatency("n1", new LatencyReport(0, 0, 0, 0, 0, 500_000, Map.of(), true));
    nanos.addAndGet(Duration.ofMillis(16_500).toNanos());
    assertTrue(reports.alive("n1"));
    nanos.addAndGet(1);
    assertFalse(reports.alive("n1"));
  }

  @Test
  void inASharedProcessALateHeartbeatMeansNoFailureAndNoWrongClock() {
    var local = new NodeReports(nanos::get, () -> 0, Duration.ofSeconds(1), true);
    local.reported(report("n1", 0));
    local.reported(report("n2", 0));
    assertEquals(0, local.reported(report("n3", 2_000)));
    nanos.addAndGet(Duration.ofHours(1).toNanos());
    assertEquals(3, local.aliveCount());
  }

  /**
   * The restarted node may hold more replicas by now, so its old report must not cause any to be
   * created.
   */
  @Test
  void whatANodeReportedBeforeItWasStartedAnewIsPast() {
    reports.reported(report("n1", 0, replica(1, true, 3)));
    assertTrue(reports.lacks("n1", 2));
    reports.registered("n1");
    assertTrue(reports.alive("n1"));
    assertFalse(reports.lacks("n1", 2));
    assertNull(reports.servingLeader(1));
    reports.reported(report("n1", 0));
    assertTrue(reports.lacks("n1", 2));
  }

  @Test
  void aClockIsComparedWithTheMedianOfAll() {
    for (int round = 0; round < 4; round++) {
      reports.reported(report("n1", 1_000_000));
      reports.reported(report("n2", 1_000_010));
    }
    assertEquals(86_400_000 - 10, reports.reported(report("n3", 1_000_000 + 86_400_000)));
    assertEquals(-10, reports.reported(report("n1", 1_000_000)));
    assertEquals(0, reports.reported(report("n2", 1_000_010)));
  }

  @Test
  void aReportThatTravelledSlowlyDoesNotMakeAClockLate() {
    reports.reported(report("n1", 1_000_000));
    reports.reported(report("n2", 1_000_000));
    reports.reported(report("n3", 1_000_000));
    assertEquals(0, reports.reported(report("n3", 999_000)));
  }

  @Test
  void theLeaderOfThePartitionIsWhoServesInTheHighestTerm() {
    assertNull(reports.servingLeader(1));
    reports.reported(report("n1", 0, replica(1, true, 3)));
    reports.reported(report("n2", 0, replica(1, true, 5)));
    reports.reported(report("n3", 0, replica(1, false, 6)));
    assertEquals("n2", reports.servingLeader(1));
    assertNull(reports.servingLeader(2));
  }

  @Test
  void aLeaderThatResignsIsRemovedOrFallsSilentNoLongerServes() {
    for (int i = 1; i <= 4; i++) {
      reports.reported(report("n" + i, 0, replica(1, true, i)));
    }
    reports.reported(report("n4", 0, replica(1, false, 4)));
    assertEquals("n3", reports.servingLeader(1));
    reports.reported(report("n3", 0));
    assertEquals("n2", reports.servingLeader(1));
    reports.retain(Set.of("n1", "n3", "n4"));
    assertEquals("n1", reports.servingLeader(1));
    nanos.addAndGet(NodeReports.SILENCE_MAX.toNanos() + 1);
    assertNull(reports.servingLeader(1));
    reports.reported(report("n1", 0, replica(1, true, 1)));
    assertEquals("n1", reports.servingLeader(1));
  }

  @Test
  void aHeartbeatDoesNotExamineEveryNode() {
    var cluster = new LargeCluster(600, 1);
    long visits =
        cluster.nodeVisits(() -> cluster.reports.latest().forEach(cluster.reports::reported));
    assertTrue(visits < 50 * 600, visits + " visits");
  }

  @Test
  void theMedianOfALargeClusterFollowsItsClocks() {
    for (int i = 0; i < 100; i++) {
      reports.reported(report("n" + i, 1_000_000));
    }
    assertEquals(5_000, reports.reported(report("n0", 1_005_000)));
    for (int i = 1; i < 60; i++) {
      reports.reported(report("n" + i, 1_005_000));
    }
    assertEquals(0, reports.reported(report("n0", 1_005_000)));
  }

  private static NodeReport report(String nodeId, long millis, ReplicaReport... replicas) {
    return new NodeReport(nodeId, millis, List.of(replicas));
  }

  private static ReplicaReport replica(long partitionId, boolean serving, long term) {
    return new ReplicaReport(
        partitionId,
        "LEADER",
        null,
        serving,
        term,
        1,
        1,
        List.of(),
        0,
        true,
        1,
        Bytes.EMPTY,
        null,
        0,
        0,
        0,
        "");
  }
}
