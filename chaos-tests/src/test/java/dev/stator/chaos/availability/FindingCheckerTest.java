package dev.stator.chaos.availability;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.health.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class FindingCheckerTest {
  @Test
  void aDiskFaultNeedsAFindingAboutThatDiskAndNoOther() {
    var checker = new FindingChecker(Effect.STALLED_WRITES, List.of("n1"));
    assertTrue(checker.judge(List.of(disk("n1"))).passed());
    assertFalse(checker.judge(List.of()).passed());
    assertFalse(checker.judge(List.of(link("n1", "n2"))).passed());
    assertFalse(checker.judge(List.of(disk("n1"), disk("n2"))).passed());
  }

  @Test
  void aLinkFaultNeedsBothEndsInOneFinding() {
    var checker = new FindingChecker(Effect.CUT, List.of("n1", "n2"));
    assertTrue(checker.judge(List.of(link("n2", "n1"))).passed());
    assertFalse(checker.judge(List.of(link("n2", "n10"), link("n1", "n3"))).passed());
  }

  @Test
  void aNetworkFaultMustNotBeReportedAsADiskFault() {
    var checker = new FindingChecker(Effect.PACKET_LOSS, List.of("n1"));
    assertFalse(checker.judge(List.of(disk("n1"))).passed());
  }

  private static Finding disk(String node) {
    return Finding.Check.DISKS.failure(List.of(node), "The disk has stalled.", "Replace it.");
  }

  private static Finding link(String from, String to) {
    return Finding.Check.REACHABILITY.failure(
        List.of(from), "Cannot reach " + to + ".", "Check the network.");
  }
}
