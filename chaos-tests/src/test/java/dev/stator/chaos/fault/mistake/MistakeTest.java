package dev.stator.chaos.fault.mistake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.chaos.Options;
import dev.stator.chaos.fault.Topology;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class MistakeTest {
  private static final Topology ROLES = topology(/* combined= */ false);
  private static final Topology SERVERS = topology(/* combined= */ true);

  @Test
  void oneNodeIsConfusedWithTheOtherNodeOfItsZone() {
    assertEquals(List.of("n4 from n1", "n1 from n4"), sources("swapped-directory:node", ROLES));
    assertEquals(List.of("n4 from n1"), sources("copied-config:node", SERVERS));
  }

  @Test
  void allMachinesSwapWithinTheirRoleOrCopyFromItsFirst() {
    assertEquals(
        "c1 from c2, c2 from c3, c3 from c1, n1 from n2, n2 from n3, n3 from n4, n4 from n1, "
            + "r1 from r2, r2 from r1",
        String.join(", ", sources("swapped-directory:all", ROLES)));
    assertEquals(
        List.of("n1 from n1", "n2 from n1", "n3 from n1", "n4 from n1"),
        sources("copied-directory:all", SERVERS));
  }

  @Test
  void everyMistakeButAnOldCopyIsMadeOnOneMachineAndOnAllInBothLayouts() {
    for (var topology : List.of(ROLES, SERVERS)) {
      for (var kind : MistakeKind.values()) {
        assertFalse(new Mistake(kind, Scope.NODE).targets(topology).isEmpty(), kind.name());
        assertEquals(
            kind == MistakeKind.OLD_COPY ? List.of() : topology.names(),
            new Mistake(kind, Scope.ALL).targets(topology));
      }
    }
  }

  @Test
  void mistakesShareARecoveryOnlyOnTheSameMachinesAndWithoutASnapshot() {
    var first = new Mistake(MistakeKind.WRONG_KEYS, Scope.NODE);
    assertTrue(new Mistake(MistakeKind.NO_KEYS, Scope.NODE).canFollow(first, ROLES));
    assertFalse(new Mistake(MistakeKind.NO_KEYS, Scope.ALL).canFollow(first, ROLES));
    assertFalse(new Mistake(MistakeKind.SWAPPED_DIRECTORY, Scope.NODE).canFollow(first, ROLES));
    assertFalse(new Mistake(MistakeKind.OLD_COPY, Scope.NODE).canFollow(first, ROLES));
  }

  @Test
  void optionsSelectKindsAndScopes() {
    var options = Options.parse("--mistakes", "old-copy:node,all:member,changed-zone");
    assertEquals(
        1 + MistakeKind.values().length + Scope.values().length, options.mistakes().size());
    assertTrue(options.secure());
    assertTrue(options.faults().isEmpty());
    assertFalse(Options.parse("--mistakes", "old-copy").secure());
    assertThrows(IllegalArgumentException.class, () -> Options.parse("--mistakes", "old-copy:"));
    assertThrows(
        IllegalArgumentException.class, () -> Options.parse("--mistakes", "all", "--balancer"));
  }

  private static List<String> sources(String option, Topology topology) {
    var mistake = Options.parse("--mistakes", option).mistakes().getFirst();
    assertEquals(option, mistake.toString());
    return mistake.targets(topology).stream()
        .map(target -> target + " from " + mistake.source(target, topology))
        .toList();
  }

  private static Topology topology(boolean combined) {
    return new Topology(3, 4, 3, 2, 1, Duration.ofSeconds(1), List.of(), List.of(), null, combined);
  }
}
