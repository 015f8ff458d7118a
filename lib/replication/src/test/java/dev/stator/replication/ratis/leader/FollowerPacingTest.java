package dev.stator.replication.ratis.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class FollowerPacingTest {
  private static final RaftPeerId A = RaftPeerId.valueOf("a");
  private static final RaftPeerId B = RaftPeerId.valueOf("b");
  private static final long MIN = FollowerPacing.INTERVAL_NANOS_MIN;

  private boolean busy = true;
  private boolean contended;
  private final FollowerPacing pacing = new FollowerPacing(() -> busy, () -> contended);

  private void assertIntervals(long a, long b) {
    assertEquals(a, pacing.entryIntervalNanos(A));
    assertEquals(b, pacing.entryIntervalNanos(B));
  }

  @Test
  void theFollowerThatAcknowledgesFirstNeverWaits() {
    assertIntervals(0, 0);
    pacing.acknowledged(A, 1, 5, 0);
    pacing.acknowledged(B, 1, 5, 0);
    assertIntervals(0, MIN);
    pacing.acknowledged(B, 1, 6, 0);
    assertIntervals(MIN, 0);
  }

  @Test
  void aNewTermStartsAgainWithAShorterLog() {
    pacing.acknowledged(A, 1, 50, 0);
    pacing.acknowledged(B, 2, 40, 0);
    assertIntervals(MIN, 0);
  }

  @Test
  void theIntervalIsLongerWhileGroupsTakeTurns() {
    pacing.acknowledged(A, 1, 5, 0);
    contended = true;
    assertIntervals(0, FollowerPacing.CONTENDED_INTERVAL_NANOS);
  }

  @Test
  void nothingWaitsWhileCpuIsFree() {
    busy = false;
    pacing.acknowledged(A, 1, 5, 0);
    assertIntervals(0, 0);
    assertEquals(0, pacing.commitIntervalNanos());
  }

  @Test
  void slowRoundTripsCannotStretchTheIntervalWithoutLimit() {
    for (int index = 1; index < 100; index++) {
      pacing.acknowledged(A, 1, index, Long.MAX_VALUE);
    }
    assertIntervals(0, FollowerPacing.INTERVAL_NANOS_MAX);
  }
}
