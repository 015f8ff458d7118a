package dev.stator.deploy.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.deploy.warmup.WarmUp.Need;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class WarmUpTest {
  private static final Duration STEP = Duration.ofMillis(100);

  private Need need = Need.YES;
  private long nanos;
  private long compiledNanos;
  private int steps;
  private final WarmUp warmUp =
      new WarmUp(() -> need, () -> steps++, () -> compiledNanos, () -> nanos);

  @Test
  void endsWithTheFirstWindowInWhichTheCompilerIsAlmostIdle() {
    assertEquals(WarmUp.WINDOW.multipliedBy(3), runUntilReady(WarmUp.WINDOW.multipliedBy(2)));
  }

  @Test
  void endsAtItsLimitIfTheCompilerStaysBusy() {
    assertEquals(WarmUp.DURATION_MAX, runUntilReady(Duration.ofDays(1)));
  }

  @Test
  void aStepThatBlocksDoesNotExtendTheLimit() {
    warmUp.run();
    nanos += WarmUp.DURATION_MAX.toNanos();
    assertNull(warmUp.notReadyBecause());
  }

  @Test
  void endsAtOnceWhenTheOtherRoutersFail() {
    warmUp.run();
    assertNotNull(warmUp.notReadyBecause());
    need = Need.NO;
    warmUp.run();
    assertNull(warmUp.notReadyBecause());
    assertEquals(1, steps);
  }

  @Test
  void waitsOnlyBrieflyForAControlPlaneThatDoesNotAnswer() {
    need = Need.NO_MAP;
    nanos += Duration.ofHours(1).toNanos();
    warmUp.run();
    need = Need.UNKNOWN;
    assertEquals(WarmUp.DECISION_TIMEOUT, runUntilReady(Duration.ZERO));
    assertEquals(0, steps);
  }

  @Test
  void warmsUpIfOnlyTheSecondHeartbeatIsAnswered() {
    need = Need.UNKNOWN;
    nanos += Duration.ofSeconds(4).toNanos();
    warmUp.run();
    assertNotNull(warmUp.notReadyBecause());
    need = Need.YES;
    warmUp.run();
    assertEquals(1, steps);
  }

  @Test
  void aFailureDoesNotKeepTheProcessUnready() {
    Runnable failing =
        () -> {
          throw new IllegalStateException();
        };
    var broken = new WarmUp(() -> Need.YES, failing, () -> 0, () -> 0);
    assertThrows(IllegalStateException.class, broken::run);
    assertNull(broken.notReadyBecause());
  }

  private Duration runUntilReady(Duration compilerBusy) {
    var passed = Duration.ZERO;
    for (warmUp.run(); warmUp.notReadyBecause() != null; warmUp.run()) {
      compiledNanos += passed.compareTo(compilerBusy) < 0 ? STEP.toNanos() : 0;
      nanos += STEP.toNanos();
      passed = passed.plus(STEP);
    }
    return passed;
  }
}
