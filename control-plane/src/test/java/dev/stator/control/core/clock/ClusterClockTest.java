package dev.stator.control.core.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.node.ClockReport;
import dev.stator.proto.node.NodeReport;
import dev.stator.runtime.clock.RetentionClock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final long MINUTE = 60_000;
  private static final long YEAR = 365 * 24 * 60 * MINUTE;

  private long ownMillis = NOW;
  private final NodeReports reports = new NodeReports(() -> 0, () -> ownMillis);
  private final ClusterClock clock =
      new ClusterClock(() -> ownMillis, reports::clocksMillis, RetentionClock.inMemory(() -> 0));

  @ParameterizedTest
  @ValueSource(longs = {YEAR, MINUTE, -MINUTE, -YEAR})
  void oneWrongClockChangesNothing(long jump) {
    report(NOW, NOW + jump, NOW);
    assertEquals(ClusterTime.exact(NOW), clock.time());

    report(NOW, NOW, NOW);
    ownMillis += jump;
    assertEquals(ClusterTime.exact(NOW), clock.time());
    assertEquals(jump, clock.status().offsetMillis());
  }

  @ParameterizedTest
  @ValueSource(longs = {YEAR, MINUTE, -MINUTE, -YEAR})
  void theBoundsContainTheTrueTimeWhenAllClocksJump(long jump) {
    clock.update();
    ownMillis += jump;
    report(ownMillis, ownMillis, ownMillis);
    assertEquals(
        new ClusterTime(ownMillis, Math.min(NOW, ownMillis), Math.max(NOW, ownMillis)),
        clock.time());
    assertEquals(Math.max(0, jump), clock.status().heldJumpMillis());

    ownMillis = NOW;
    report(NOW, NOW, NOW);
    assertEquals(ClusterTime.exact(NOW), clock.time());
  }

  @Test
  void aNewMemberWhoseClockIsAheadDeletesNothingEarly() {
    ownMillis += YEAR;
    assertEquals(0, clock.time().earliestMillis());
    report(NOW);
    assertEquals(NOW, clock.time().earliestMillis());
    report(NOW, NOW);
    assertEquals(ClusterTime.exact(NOW), clock.time());
  }

  @Test
  void theMembersClockDecidesBetweenTwoNodes() {
    report(NOW, NOW + YEAR);
    assertEquals(Map.of("n0", 0L, "n1", YEAR), reports.clockOffsetsMillis());
  }

  @ParameterizedTest
  @ValueSource(longs = {YEAR, -YEAR})
  void aWrongMachineWithTheLeaderAndANodeLosesToTheOnlyOtherNode(long jump) {
    ownMillis += jump;
    clock.update();
    report(NOW);
    reportUntrustedNodeOnOwnMachine();
    assertEquals(Map.of("n0", 0L, "n1", jump), reports.clockOffsetsMillis());
    assertEquals(NOW, clock.time().nowMillis());
    assertEquals(Math.min(NOW, ownMillis), clock.time().earliestMillis());
  }

  @ParameterizedTest
  @ValueSource(longs = {YEAR, -YEAR})
  void anUntrustedNodeThatReportsFirstConfirmsNothing(long jump) {
    ownMillis += jump;
    clock.update();
    reportUntrustedNodeOnOwnMachine();
    assertEquals(0, clock.time().earliestMillis());
  }

  private void reportUntrustedNodeOnOwnMachine() {
    reports.reported(
        new NodeReport(
            "n1",
            ownMillis,
            List.of(),
            ClusterVersion.supported(),
            List.of(),
            new ClockReport(false, 0, 0, 0),
            ReplicasPerNode.DEFAULT));
  }

  private void report(long... nodeMillis) {
    for (int heartbeat = 0; heartbeat < 3; heartbeat++) {
      for (int i = 0; i < nodeMillis.length; i++) {
        reports.reported(new NodeReport("n" + i, nodeMillis[i], List.of()));
      }
    }
  }
}
