package dev.stator.chaos.handshake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.stator.chaos.check.Verdict;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HandshakeBoundTest {
  /** Judges readings of a node's Raft port, 10 seconds apart. Its limit is 2 x (20 + 10). */
  private static Verdict judge(boolean ignoresFailures, int... failedCounts) {
    var bound = new HandshakeBound(3, 3, 3, ignoresFailures);
    for (int i = 0; i < failedCounts.length; i++) {
      long nanos = TimeUnit.SECONDS.toNanos(10L * i);
      String page =
          """
          stator_tls_handshakes_total{role="storage-node",port="raft",result="full",} 5.0
          stator_tls_handshakes_total{role="storage-node",port="raft",result="failed",} %d.0
          stator_tls_handshakes_total{role="router",port="api",result="full",} %d.0
          """
              .formatted(failedCounts[i], 1_000 * i);
      bound.add("n1", page, nanos, nanos);
    }
    return bound.judge();
  }

  @Test
  void theLimitAppliesBetweenTwoReadings() {
    assertEquals(
        new Verdict.Pass("{raft=120}, at most 100% of a port's limit"), judge(false, 0, 60, 120));
    assertEquals(
        new Verdict.Violation(
            "the raft port of n1 (storage-node) had 61 handshakes in 10 s, but the limit is 60"),
        judge(false, 0, 0, 0, 61));
  }

  @Test
  void aRestartDoesNotHideHandshakes() {
    assertInstanceOf(Verdict.Violation.class, judge(false, 100, 56));
  }

  @Test
  void failuresCanBeExpected() {
    assertInstanceOf(Verdict.Pass.class, judge(true, 0, 1_000));
  }

  @Test
  void aRunWithoutCountersProvesNothing() {
    assertInstanceOf(Verdict.Undecided.class, judge(false));
  }
}
