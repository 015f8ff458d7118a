package dev.stator.storage.stream.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** The cutoff for stream records when the partition clock or the node's clock is wrong. */
class RecordAgesTest {
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;
  private static final long START = 1_795_000_000_000L;
  private static final long FUTURE = START + 365 * DAY;

  private final RecordAges ages = new RecordAges();
  private long rangeEpoch = 1;

  private long cutoff(long partitionMillis, long wallMillis, long monotonicMillis) {
    ages.add(new RecordAges.Sample(partitionMillis, wallMillis, monotonicMillis), rangeEpoch, DAY);
    return ages.cutoffMillis(wallMillis - DAY);
  }

  @Test
  void recordsFromTheFutureExpireAfterTheRetentionPeriod() {
    for (int hours = 0; hours < 48; hours++) {
      long elapsed = hours * HOUR;
      assertEquals(
          hours < 24 ? START + elapsed - DAY : FUTURE + (elapsed - DAY) / 2 + 1,
          cutoff(FUTURE + elapsed / 2, START + elapsed, elapsed));
    }
  }

  @Test
  void recordsThatWereDatedTooEarlyAreKept() {
    long idleSince = START - 7 * DAY;
    cutoff(idleSince, START, 0);
    assertEquals(idleSince + 1, cutoff(START + HOUR, START + HOUR, HOUR));
  }

  @Test
  void recordsFromBeforeASleepExpireByTheWallClock() {
    cutoff(START, START, 0);
    assertEquals(START + 6 * DAY, cutoff(START + 7 * DAY, START + 7 * DAY, HOUR));
  }

  @Test
  void samplesFromBeforeAMergeDoNotExpireTheNeighboursRecords() {
    cutoff(FUTURE, START, 0);
    rangeEpoch++;
    assertEquals(START, cutoff(FUTURE, START + DAY, DAY));
  }
}
