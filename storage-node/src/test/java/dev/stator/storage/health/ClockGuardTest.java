package dev.stator.storage.health;

import static dev.stator.storage.health.PeerClocks.Verdict.AGREE;
import static dev.stator.storage.health.PeerClocks.Verdict.DISAGREE;
import static dev.stator.storage.health.PeerClocks.Verdict.NO_ANSWER;
import static dev.stator.storage.health.PeerClocks.Verdict.UNDECIDED;
import static dev.stator.storage.health.TestClocks.DAY;
import static dev.stator.storage.health.TestClocks.MINUTE;
import static dev.stator.storage.health.TestClocks.START;
import static dev.stator.storage.health.TestClocks.YEAR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.clock.RetentionClock;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a node trusts its clock, and which times it then uses. */
class ClockGuardTest {
  private final TestClocks clocks = new TestClocks();
  private final ClockGuard guard = clocks.guard;

  private void approveByControlPlane(int times) {
    for (int i = 0; i < times; i++) {
      guard.offset(0);
      clocks.pass(500);
    }
  }

  @Test
  void aStartingNodeUsesItsClockOnlyAfterItsPeersAgree() {
    for (var verdict : List.of(NO_ANSWER, DISAGREE)) {
      clocks.peers = verdict;
      approveByControlPlane(10);
      assertEquals(0, guard.timestampMillis(0));
      assertEquals(0, guard.deletionMillis());
    }
    clocks.peers = AGREE;
    clocks.check();
    assertEquals(clocks.wallMillis, guard.timestampMillis(0));
    assertEquals(clocks.wallMillis, guard.deletionMillis());
  }

  @Test
  void aMajorityNeedsAnotherNode() {
    assertEquals(NO_ANSWER, PeerClocks.majority(List.of(NO_ANSWER, NO_ANSWER)));
    assertEquals(AGREE, PeerClocks.majority(List.of(AGREE, NO_ANSWER)));
    assertEquals(AGREE, PeerClocks.majority(List.of(AGREE, DISAGREE)));
    assertEquals(UNDECIDED, PeerClocks.majority(List.of(DISAGREE, NO_ANSWER)));
    assertEquals(UNDECIDED, PeerClocks.majority(List.of(UNDECIDED, UNDECIDED)));
    assertEquals(DISAGREE, PeerClocks.majority(List.of(AGREE, DISAGREE, DISAGREE, DISAGREE)));
  }

  @Test
  void theControlPlaneBreaksATieOnlyWithNewAnswers() {
    clocks.peers = NO_ANSWER;
    approveByControlPlane(10);
    clocks.peers = UNDECIDED;
    approveByControlPlane(3);
    assertFalse(guard.trusted());
    approveByControlPlane(1);
    assertTrue(guard.trusted());
  }

  @ParameterizedTest
  @ValueSource(longs = {501, -501, YEAR, -YEAR})
  void aJumpNeedsANewConfirmation(long jumpMillis) {
    clocks.check();
    var beforeJump = guard.read();
    clocks.wallMillis += jumpMillis;
    guard.offset(0);
    guard.confirm(beforeJump);
    assertEquals(0, guard.timestampMillis(0));
    assertEquals(0, guard.deletionMillis());
    clocks.jump(-jumpMillis);
    assertEquals(START, guard.timestampMillis(0));
  }

  @Test
  void driftIsAcceptedUntilTheControlPlaneObjects() {
    clocks.check();
    for (int i = 0; i < 10; i++) {
      clocks.wallMillis += 100;
      guard.offset(300);
    }
    assertTrue(guard.trusted());
    guard.offset(501);
    guard.offset(250);
    clocks.check();
    assertFalse(guard.trusted());
    guard.offset(-249);
    clocks.check();
    assertTrue(guard.trusted());
  }

  @Test
  void anObjectionEndsWhileTheControlPlaneIsDown() {
    guard.offset(YEAR);
    clocks.check();
    assertFalse(guard.trusted());
    clocks.pass(3_000);
    assertTrue(guard.trusted());
  }

  @Test
  void timestampsFollowAJumpOfAYearOnlyAfterItHasLasted() {
    clocks.check();
    clocks.jump(YEAR);
    assertEquals(START, guard.timestampMillis(START));
    assertEquals(START + YEAR, guard.timestampMillis(START + YEAR - DAY), "a correction");
    clocks.pass(ClockGuard.SETTLE_MILLIS);
    assertEquals(clocks.wallMillis, guard.timestampMillis(START));
    assertTrue(guard.mayHaveJumpedSince(START));
    assertEquals(clocks.wallMillis - YEAR, guard.deletionMillis());
  }

  @Test
  void afterAWeekOfSleepTimestampsResumeAtOnceAndDeletionAfterAnHour() {
    clocks.check();
    clocks.jump(7 * DAY);
    assertEquals(clocks.wallMillis, guard.timestampMillis(START));
    assertEquals(START, guard.deletionMillis());
    assertTrue(guard.holdRemainingMillis() > 0);
    clocks.pass(60 * MINUTE);
    assertEquals(clocks.wallMillis, guard.deletionMillis());
    assertEquals(0, guard.holdRemainingMillis());
  }

  @Test
  void aLeadIsGoneAfterTwiceItsLength() {
    clocks.check();
    var replica = new GuardedReplicaClock(guard);
    long partitionMillis = replica.entryMillis(START + 5 * MINUTE - 1);
    for (int minutes = 1; minutes <= 12; minutes++) {
      clocks.pass(MINUTE);
      partitionMillis = replica.entryMillis(partitionMillis);
      assertEquals(Math.max(0, 10 - minutes) * MINUTE / 2, partitionMillis - clocks.wallMillis);
    }
  }

  @Test
  void aPauseBetweenReadingTheTwoClocksIsNoJump() {
    var elapsedMillis = new AtomicLong();
    var pauseMillis = new AtomicLong();
    LongSupplier nanos = () -> elapsedMillis.get() * 1_000_000;
    var paused =
        new ClockGuard(
            () -> TestClocks.START + elapsedMillis.getAndAdd(pauseMillis.getAndSet(0)),
            nanos,
            RetentionClock.inMemory(nanos));
    paused.confirm(paused.read());

    pauseMillis.set(2_000);

    assertTrue(paused.trusted());
  }
}
