package dev.stator.client.experiment.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.plan.ExperimentFile;
import dev.stator.client.experiment.plan.Step;
import dev.stator.client.experiment.timeline.TimelineRecorder;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.client.experiment.traffic.TrafficLog;
import dev.stator.testing.Await;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimelineRunnerTest {
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final TimelineRecorder recorder = new TimelineRecorder();
  private final TrafficLog traffic = new TrafficLog(Set.of());
  private volatile boolean ready = true;

  private TimelineRunner runner(String steps) {
    var timeline =
        ExperimentFile.parse("x", "load: {command: app}\ntimeline:\n" + steps).timeline();
    return new TimelineRunner(timeline, this::perform, traffic, recorder, _ -> {});
  }

  /** Fails for r1. For n3 it waits until n1 has recovered, as a lookup of a leader can. */
  private StepActions.Effect perform(Step step) {
    String text = step.action().text();
    if (text.endsWith("r1")) {
      throw new CommandFailure("No target.", "Try again.");
    }
    if (text.endsWith("n3")) {
      Await.until("n1 recovers", () -> log.contains("undo kill n1"));
    }
    log.add(text);
    return new StepActions.Effect(text, () -> log.add("undo " + text), () -> ready, () -> {});
  }

  @Test
  void aWaitingStepDoesNotDelayTheEndOfAFault() throws InterruptedException {
    long startNanos = System.nanoTime();
    try (var runner = runner("- {at: 0s, kill: n1, for: 20ms}\n- {at: 1ms, kill: n3}")) {
      runner.runInitialSteps();
      assertEquals("kill n1", log.getFirst());
      runner.start(System.nanoTime());
      Await.until(
          "the second step",
          () -> {
            request("GetItem", ApiCall.Access.READ, startNanos);
            return runner.check().met();
          });
      runner.finish();
      runner.endFaults();

      assertEquals(List.of("kill n1", "undo kill n1", "kill n3", "undo kill n3"), log);
      assertEquals(2, recorder.timeline().faults().size());
    }
  }

  @Test
  void stepsThatFailOrDoNotRunAreMissed() throws InterruptedException {
    try (var runner = runner("- {at: 0s, kill: r1}\n- {at: 0s, kill: n1}\n- {at: 9m, kill: n2}")) {
      runner.runInitialSteps();
      runner.start(System.nanoTime());
      request("GetItem", ApiCall.Access.READ, System.nanoTime());
      runner.finish();

      assertFalse(runner.check().met());
      assertEquals(
          "line 3, kill r1: No target. Try again. line 5, kill n2: The load ended before it.",
          runner.check().measured());
      assertEquals(List.of("kill n1"), log);
    }
  }

  private void request(String operation, ApiCall.Access access, long startNanos) {
    traffic.requestEnded(
        new ApiCall(operation, List.of("Orders"), access), startNanos, System.nanoTime());
  }

  @Test
  void aFaultThatEndsBeforeTheFirstRequestIsMissed() {
    try (var runner = runner("- {at: 0s, pause: n1}")) {
      runner.runInitialSteps();
      runner.endFaults();
      request("PutItem", ApiCall.Access.WRITE, System.nanoTime() + 1);
      assertEquals(
          "line 3, pause n1: The load sent no request during it. Change 'at' or 'for'.",
          runner.check().measured());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "stall-disk: n1 | true",
        "fault: throttle, operations: PutItem | true",
        "fault: throttle, table: Typo | false",
        "fault: index-delay, delay: 1s, table: Orders | true",
        "fault: index-delay, delay: 1s, table: Typo | false"
      })
  void aFaultNeedsARequestThatItCanAffect(String action, boolean affectsWrite) {
    try (var runner = runner("- {at: 0s, " + action + "}")) {
      runner.runInitialSteps();
      request("GetItem", ApiCall.Access.READ, System.nanoTime());
      assertFalse(runner.check().met());
      request("PutItem", ApiCall.Access.WRITE, System.nanoTime());
      assertEquals(affectsWrite, runner.check().met());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"kill", "restart"})
  void aFaultLastsUntilItsProcessIsReady(String action) {
    ready = false;
    try (var runner = runner("- {at: 0s, " + action + ": n1}")) {
      runner.runInitialSteps();
      runner.start(System.nanoTime());
      runner.endFaults();
      request("PutItem", ApiCall.Access.WRITE, System.nanoTime());
      assertTrue(runner.check().met());
      assertEquals(List.of(), recorder.timeline().faults());
      ready = true;
      Await.until("the fault is recorded", () -> recorder.timeline().faults().size() == 1);
    }
  }
}
