package dev.stator.replication.ratis.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.LogPosition;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LagTrackerTest {
  private LogPosition applied = new LogPosition(1, 10);
  private long seconds;
  private final LagTracker tracker =
      new LagTracker(() -> applied, () -> Duration.ofSeconds(seconds).toNanos());

  @Test
  void theLagIsUnknownUntilAnAnnouncedIndexIsApplied() {
    assertNull(tracker.lag());
    tracker.announced(1, 20);
    seconds = 30;
    assertNull(tracker.lag());
    applied = new LogPosition(1, 20);
    assertEquals(Duration.ofSeconds(30), tracker.lag());
    tracker.announced(1, 20);
    assertEquals(Duration.ZERO, tracker.lag());
  }

  @Test
  void aReplicaThatHasNeverCaughtUpIsBehindSinceTheFirstAnnouncement() {
    assertNull(tracker.timeBehind());
    tracker.announced(1, 20);
    seconds = 30;
    tracker.announced(1, 21);
    assertEquals(Duration.ofSeconds(30), tracker.timeBehind());
    applied = new LogPosition(1, 21);
    assertEquals(Duration.ZERO, tracker.timeBehind());
  }

  @Test
  void aFollowerThatIsAlwaysOneRequestBehindHasAShortLag() {
    for (seconds = 0; seconds < 100; seconds++) {
      applied = new LogPosition(1, 10 + seconds);
      tracker.announced(1, 11 + seconds);
    }
    assertEquals(Duration.ofSeconds(2), tracker.lag());
  }

  @Test
  void aNewLeadersCommitIndexCountsOnlyAfterItsFirstEntry() {
    tracker.announced(2, 5);
    assertNull(tracker.lag());
    assertFalse(tracker.isCurrent(1_000, 5));
    applied = new LogPosition(2, 11);
    assertTrue(tracker.isCurrent(1_000, 5));
    assertEquals(Duration.ZERO, tracker.lag());
  }

  @Test
  void aReplicaIsCurrentWhileTheLatestAnnouncementIsRecentAndNearlyApplied() {
    assertFalse(tracker.isCurrent(1_000, 5), "no leader has announced anything");
    tracker.announced(1, 10);
    tracker.announced(1, 16);
    assertFalse(tracker.isCurrent(1_000, 5));
    applied = new LogPosition(1, 11);
    seconds = 1;
    assertTrue(tracker.isCurrent(1_000, 5));
    assertFalse(tracker.isCurrent(999, 5));
  }

  @Test
  void aReplicaThatStaysOneEntryBehindStopsBeingCurrent() {
    tracker.announced(1, 10);
    for (seconds = 1; seconds < 10; seconds++) {
      tracker.announced(1, 11);
      assertEquals(seconds <= 4, tracker.isCurrent(1_000, 5));
    }
    applied = new LogPosition(1, 11);
    assertTrue(tracker.isCurrent(1_000, 5));
  }

  @Test
  void aDeposedLeaderDoesNotShortenTheLag() {
    tracker.announced(2, 50);
    tracker.announced(1, 10);
    assertNull(tracker.lag());
  }
}
