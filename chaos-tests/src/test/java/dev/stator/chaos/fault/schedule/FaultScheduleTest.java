package dev.stator.chaos.fault.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.chaos.fault.FaultInjector;
import dev.stator.chaos.fault.FaultKind;
import dev.stator.chaos.fault.Topology;
import dev.stator.chaos.fault.disk.FileDamage;
import dev.stator.testing.Seeds;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FaultScheduleTest {
  private static final Set<FaultKind> KINDS = Set.of(FaultKind.values());
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Topology TOPOLOGY =
      new Topology(3, 5, 3, 2, 1, Duration.ofSeconds(2), List.of(), List.of(), null);

  private final List<String> calls = new ArrayList<>();

  @Test
  void noFaultInvolvesTheLostNodeAfterItsLoss() {
    var schedule = FaultSchedule.draw(Seeds.get(), HOUR, KINDS, 1, TOPOLOGY, true);
    var rounds = schedule.rounds();
    assertTrue(rounds.subList(0, schedule.lossIndex()).toString().contains("n5"));
    assertFalse(rounds.subList(schedule.lossIndex(), rounds.size()).toString().contains("n5"));
  }

  @Test
  void aSeedRepeatsTheScheduleAndTheRequiredRoundsHaveEveryKind() {
    var schedule = FaultSchedule.draw(Seeds.get(), HOUR, KINDS, 3, TOPOLOGY, false);
    assertEquals(schedule, FaultSchedule.draw(Seeds.get(), HOUR, KINDS, 3, TOPOLOGY, false));
    assertEquals(3, schedule.rounds().getFirst().faults().size());
    assertEquals(
        List.of(FaultKind.values()),
        schedule.rounds().stream()
            .limit(schedule.required())
            .flatMap(round -> round.faults().stream())
            .map(Fault::kind)
            .sorted()
            .toList());
  }

  @Test
  void clocksJumpBothWaysOnEveryRoleWhileRunningAndAtStart() {
    var generator = new FaultGenerator(new Random(Seeds.get()), TOPOLOGY);
    var variants = new HashSet<List<Object>>();
    for (int i = 0; i < 105; i++) {
      var jump = (Fault.WrongClock) generator.next(FaultKind.CLOCK_JUMP);
      var role =
          jump.members().equals(TOPOLOGY.names())
              ? "all"
              : jump.members().getFirst().substring(0, 1);
      variants.add(
          List.of(
              role,
              jump.offset().isNegative(),
              jump.offset().abs().toDays() >= 365,
              jump.atStart()));
    }
    assertEquals(4 * 2 * 2 * 2, variants.size(), variants::toString);
  }

  @Test
  void afterTheDurationOnlyRequiredRoundsRunAndTheLostNodeIsNotRestarted() throws Exception {
    var kill = round(new Fault.Kill(FaultKind.KILL, List.of("n1")));
    run(new FaultSchedule(Collections.nCopies(5, kill), 2, Duration.ZERO, 1));
    assertEquals("kill n1, restart n1, kill n5, kill n1, restart n1", String.join(", ", calls));
  }

  @Test
  void everyPowerCutFollowsNewWritesAndAQuarterHitTheWholeCluster() throws Exception {
    var schedule = FaultSchedule.powerCuts(Seeds.get(), 200, TOPOLOGY);
    run(schedule);
    calls.removeIf(call -> call.startsWith("restart"));
    assertEquals(
        "awaitRecovered cutPower ".repeat(200) + "awaitRecovered", String.join(" ", calls));
    assertEquals(
        50, Collections.frequency(schedule.rounds(), round(new Fault.PowerCut(TOPOLOGY.names()))));
  }

  @Test
  void aDamagedNodeRestartsUnderTheOtherFaultAndIsRepairedBeforeTheNextRound() throws Exception {
    var damage = new Fault.DamagedFile("n1", FileDamage.FLIP, List.of("n2"), List.of("n3"), 0);
    run(new FaultSchedule(List.of(round(new Fault.Isolate("c1"), damage)), 1, Duration.ZERO, -1));
    assertEquals(
        "awaitRecovered, isolate c1, kill n2, attemptWrites, kill n1, kill n3, damageFile n1, "
            + "restart n1, restart n2, allowStart, restart n3, allowStart, heal, "
            + "awaitRepaired, awaitRecovered",
        String.join(", ", calls));
  }

  @Test
  void aHiddenPauseEndsWithTheClocksBehindAndOnlyTheWallClocksAreCorrected() throws Exception {
    var pause = new Fault.HiddenPause("r1", "n1", List.of("n2"), Duration.ZERO);
    run(new FaultSchedule(List.of(round(pause)), 1, Duration.ZERO, -1));
    assertEquals(
        "awaitRecovered, readAcross r1, pause n1, pause r1, partition, resumeWithClocksBehind r1, "
            + "resumeWithClocksBehind n1, heal, correctWallClock n1, correctWallClock r1, awaitRecovered",
        String.join(", ", calls));
  }

  private static FaultRound round(Fault... faults) {
    return new FaultRound(List.of(faults), Duration.ZERO, Duration.ZERO);
  }

  private void run(FaultSchedule schedule) throws Exception {
    var recorder =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {FaultInjector.class, ClusterProbe.class},
            (_, method, arguments) -> {
              if (!Set.of("log", "faultEnded").contains(method.getName())) {
                calls.add(
                    method.getName()
                        + (arguments != null && arguments[0] instanceof String member
                            ? " " + member
                            : ""));
              }
              if (method.getName().equals("readAcross")) {
                ((ClusterProbe.Step) arguments[1]).run();
                ((ClusterProbe.Step) arguments[2]).run();
              }
              return null;
            });
    schedule.run((FaultInjector) recorder, TOPOLOGY, (ClusterProbe) recorder);
  }
}
