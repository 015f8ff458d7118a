package dev.stator.replication.ratis.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.transport.PeerClient;
import org.junit.jupiter.api.Test;

class AppendScheduleTest {
  /** The clock overflows during each test. */
  private static final long START = Long.MAX_VALUE - 1;

  private static final long MILLI = 1_000_000;

  private final AppendSchedule schedule = new AppendSchedule(START);

  private static long at(long millis) {
    return START + millis * MILLI;
  }

  @Test
  void aRequestThatTimedOutIsRepeatedWithoutLaterEntries() {
    schedule.entriesSent(3, 100, at(0));
    schedule.failed(at(5_000));
    schedule.replied(/* toEntries= */ false, at(5_000), at(5_001), 0);
    assertEquals(3, schedule.entriesMax());

    schedule.replied(/* toEntries= */ true, at(5_001), at(5_002), 0);
    assertEquals(AppendSchedule.REQUEST_ENTRIES_MAX, schedule.entriesMax());
  }

  @Test
  void aPromptFailureDoesNotLimitTheNextRequest() {
    schedule.entriesSent(3, 100, at(0));
    schedule.failed(at(999));
    assertEquals(AppendSchedule.REQUEST_ENTRIES_MAX, schedule.entriesMax());
  }

  @Test
  void entriesAreOverdueLaterIfThePeerIsSentMore() {
    long bytes = 1_000 * MILLI / PeerClient.NANOS_PER_BYTE;
    schedule.entriesSent(1, bytes, at(0));
    assertFalse(schedule.isOverdue(0, at(3_000)));
    assertTrue(schedule.isOverdue(0, at(3_500)));
    assertFalse(schedule.isOverdue(2 * bytes, at(3_500)));
  }

  @Test
  void onlyEntriesInFlightAreOverdue() {
    Runnable replied = () -> schedule.replied(true, at(0), at(1), 0);
    for (var end : new Runnable[] {schedule::unsent, () -> schedule.failed(at(1)), replied}) {
      schedule.entriesSent(1, 1, at(0));
      end.run();
      assertFalse(schedule.isOverdue(1, at(60_000)));
    }
  }

  @Test
  void aCommitWaitsLongerForAnEntryOnABusyMachine() {
    schedule.replied(true, at(0), at(1), 0);
    assertEquals(10 * MILLI, schedule.nudgeInNanos(at(1)));
    schedule.replied(true, at(0), at(5), 0);
    assertEquals(40 * MILLI, schedule.nudgeInNanos(at(5)));
    schedule.replied(true, at(0), at(5), 100 * MILLI);
    assertEquals(100 * MILLI, schedule.nudgeInNanos(at(5)));
  }

  @Test
  void entriesAndTheCommitIndexArePausedSeparately() {
    schedule.pauseEntriesUntil(at(5));
    assertEquals(5 * MILLI, schedule.entriesDueInNanos(at(0)));
    assertTrue(schedule.isCommitDue(at(0)));
    schedule.pauseCommitUntil(at(7));
    assertFalse(schedule.isCommitDue(at(0)));
    assertTrue(schedule.isCommitDue(at(7)));
  }
}
