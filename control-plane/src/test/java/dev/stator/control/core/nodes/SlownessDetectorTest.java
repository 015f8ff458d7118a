package dev.stator.control.core.nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.nodes.Slowness.Cause;
import dev.stator.proto.node.LatencyReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SlownessDetectorTest {
  private static final LatencyReport HEALTHY = delayed(Cause.DISK_WRITES, 2);

  private final SlownessDetector detector = new SlownessDetector();
  private final Map<String, LatencyReport> reports =
      new HashMap<>(Map.of("n1", HEALTHY, "n2", HEALTHY, "n3", HEALTHY));
  private long nanos;

  @ParameterizedTest
  @EnumSource
  void anOutlierIsSlowUntilItHasRecoveredFor30Seconds(Cause cause) {
    reports.put("n1", delayed(cause, 200));
    assertEquals(Set.of(), slowAfter(3));
    assertTrue(detector.isSuspected("n1"));
    assertEquals(Set.of("n1"), slowAfter(2));
    assertEquals(cause, detector.slowProcesses().get("n1").cause());

    reports.put("n1", HEALTHY);
    assertEquals(Set.of("n1"), slowAfter(29));
    assertTrue(detector.slowProcesses().get("n1").recovering());
    assertEquals(Set.of(), slowAfter(1));
    assertFalse(detector.isSuspected("n1"));
  }

  @Test
  void aRelapseDoublesTheWait() {
    for (int seconds : List.of(30, 60, 120, 240, 480, 480)) {
      reports.put("n1", delayed(Cause.PAUSES, 600));
      assertEquals(Set.of("n1"), slowAfter(5));
      reports.put("n1", HEALTHY);
      assertEquals(Set.of("n1"), slowAfter(seconds - 1));
      assertEquals(Set.of(), slowAfter(1));
    }
  }

  @Test
  void aDelayNearTheThresholdChangesNoVerdict() {
    reports.put("n1", delayed(Cause.DISK_WRITES, 45));
    assertEquals(Set.of(), slowAfter(60));
    reports.put("n1", delayed(Cause.DISK_WRITES, 55));
    assertEquals(Set.of("n1"), slowAfter(5));
    reports.put("n1", delayed(Cause.DISK_WRITES, 45));
    assertEquals(Set.of("n1"), slowAfter(60));
  }

  @Test
  void nobodyIsSlowIfAllAreForAnyCause() {
    reports.put("n1", delayed(Cause.DISK_WRITES, 500));
    assertEquals(Set.of(), slowAfter(3));
    reports.put("n2", delayed(Cause.PAUSES, 300));
    reports.put("n3", delayed(Cause.LINK, 250));
    assertEquals(Set.of(), slowAfter(60));
  }

  @Test
  void theReplicasOfAHotPartitionAreNotSlow() {
    reports.replaceAll((_, _) -> delayed(Cause.DISK_WRITES, 200));
    List.of("n4", "n5", "n6", "n7", "n8", "n9").forEach(id -> reports.put(id, HEALTHY));
    assertEquals(Set.of(), slowAfter(60));
    reports.put("n3", HEALTHY);
    assertEquals(Set.of("n1", "n2"), slowAfter(5));
  }

  @Test
  void noLeadersAreRebalancedWhileAllFsyncsAreVerySlow() {
    reports.replaceAll((_, _) -> delayed(Cause.DISK_WRITES, 500));
    assertEquals(Set.of(), slowAfter(60));
    assertTrue(reports.keySet().stream().allMatch(detector::isSuspected));
  }

  @Test
  void starvedProcessesGetNoLeadersAndBlameNobody() {
    reports.replaceAll((_, _) -> delayed(Cause.PAUSES, 250));
    reports.put("n1", delayed(Cause.PAUSES, 2_000));
    assertEquals(Set.of(), slowAfter(60));

    reports.replaceAll((_, _) -> new LatencyReport(0, 0, 0, 0, 0, 250_000, Map.of(), true));
    assertEquals(Set.of(), slowAfter(1));
    assertTrue(reports.keySet().stream().allMatch(detector::isSuspected));

    reports.replaceAll((_, _) -> HEALTHY);
    assertEquals(Set.of(), slowAfter(1));
    assertFalse(reports.keySet().stream().anyMatch(detector::isSuspected));
  }

  @Test
  void loadIsNoEvidence() {
    reports.put("n1", new LatencyReport(400_000, 900_000, 400_000, 2_000, 0, 0, Map.of(), true));
    assertEquals(Set.of(), slowAfter(60));
    assertFalse(detector.isSuspected("n1"));
  }

  @Test
  void peersWithoutMeasurementsDoNotCountAsFast() {
    reports.replaceAll((_, _) -> LatencyReport.NONE);
    reports.put("n1", delayed(Cause.DISK_WRITES, 500));
    assertEquals(Set.of(), slowAfter(60));
  }

  @Test
  void aStalledDiskGetsNoLeadersBeforeTheVerdict() {
    reports.put("n1", new LatencyReport(0, 0, 1_500_000, 0, 0, 0, Map.of(), true));
    assertEquals(Set.of(), slowAfter(1));
    assertTrue(detector.isSuspected("n1"));
  }

  @Test
  void aBadLinkIsBlamedOnANodeOnlyIfAllItsLinksAreBad() {
    reports.put("n1", links(Map.of("n2", 200_000L, "n3", 0L)));
    reports.put("n2", links(Map.of("n1", 200_000L, "n3", 0L)));
    assertEquals(Set.of(), slowAfter(5));
    assertEquals(Set.of(List.of("n1", "n2")), detector.slowLinks().keySet());

    reports.put("n1", links(Map.of("n2", 200_000L, "n3", 200_000L)));
    reports.put("n3", links(Map.of("n1", 200_000L, "n2", 0L)));
    assertEquals(Set.of("n1"), slowAfter(5));
    assertEquals(Map.of(), detector.slowLinks());
  }

  private Set<String> slowAfter(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nanos += 1_000_000_000;
      detector.update(reports, _ -> List.of(List.of("n1", "n2", "n3")), nanos);
    }
    return detector.slowProcesses().keySet();
  }

  private static LatencyReport links(Map<String, Long> micros) {
    return new LatencyReport(0, 0, 0, 0, 0, 0, micros, true);
  }

  private static LatencyReport delayed(Cause cause, long millis) {
    long micros = millis * 1_000;
    var links = Map.of("x", micros, "y", micros);
    return switch (cause) {
      case PAUSES -> new LatencyReport(0, 0, 0, micros, micros, micros, links, true);
      case DISK_WRITES -> new LatencyReport(0, 0, 0, micros, 0, 0, Map.of(), true);
      case DISK_READS -> new LatencyReport(0, 0, 0, 0, micros, 0, Map.of(), true);
      case LINK -> links(links);
    };
  }
}
