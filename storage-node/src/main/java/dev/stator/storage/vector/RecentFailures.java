package dev.stator.storage.vector;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Counts the failures of one index until an hour passes without one. A repair does not reset the
 * count, because a graph build can fail again after each repair. Thread-safe.
 */
final class RecentFailures {
  private static final long PERIOD_NANOS = Duration.ofHours(1).toNanos();
  private static final long READ_PERIOD_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int REPEATED_MIN = 3;

  private final LongSupplier nanoTime;
  private long count;
  private long lastNanos;
  private long nextReadNanos;

  RecentFailures(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.nextReadNanos = nanoTime.getAsLong();
  }

  /** One damaged block fails many searches before it is repaired, so only one a minute counts. */
  synchronized boolean countsFailedRead() {
    long nowNanos = nanoTime.getAsLong();
    if (nowNanos - nextReadNanos < 0) {
      return false;
    }
    nextReadNanos = nowNanos + READ_PERIOD_NANOS;
    return true;
  }

  synchronized void add() {
    count = isRecent() ? count + 1 : 1;
    lastNanos = nanoTime.getAsLong();
  }

  synchronized boolean areRepeated() {
    return count >= REPEATED_MIN && isRecent();
  }

  private boolean isRecent() {
    return nanoTime.getAsLong() - lastNanos < PERIOD_NANOS;
  }
}
