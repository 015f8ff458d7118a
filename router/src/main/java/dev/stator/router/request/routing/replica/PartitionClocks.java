package dev.stator.router.request.routing.replica;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Estimates the clocks of partitions, which decide the deadlines of writes. The estimate is the
 * router's own clock, unless the partition has recently rejected a deadline and reported its time.
 * Thread-safe.
 */
public final class PartitionClocks {
  /**
   * A leading partition clock runs at half speed, so an estimate becomes less accurate with age.
   */
  private static final long READING_MILLIS_MAX = 60_000;

  /** A smaller step of a partition's clock is within a write's deadline. */
  private static final long STEP_MILLIS_MAX = 10_000;

  /** How long a partition normally remembers the outcome of a write. */
  private static final long RETRY_WINDOW_MILLIS = 30_000;

  private final LongSupplier wallMillis;
  private final LongSupplier nanoTime;
  private final Map<Long, Reading> readings = new ConcurrentHashMap<>();

  /**
   * @param steadySinceNanos the first reading since which the clock has not jumped forward
   */
  private record Reading(long clockMillis, long nanos, long steadySinceNanos) {}

  public PartitionClocks(LongSupplier wallMillis, LongSupplier nanoTime) {
    this.wallMillis = wallMillis;
    this.nanoTime = nanoTime;
  }

  /** Whether every estimate is the router's own clock. */
  public boolean isEmpty() {
    return readings.isEmpty();
  }

  public long millis(long partitionId) {
    var reading = readings.get(partitionId);
    if (reading != null) {
      long ageMillis = ageMillis(reading);
      if (ageMillis <= READING_MILLIS_MAX) {
        return reading.clockMillis + ageMillis;
      }
      // An outdated reading is kept for a while, to compare the next one with it.
      if (ageMillis > 2 * READING_MILLIS_MAX) {
        // This also removes the readings of partitions that no longer exist.
        readings.values().removeIf(each -> ageMillis(each) > 2 * READING_MILLIS_MAX);
      }
    }
    return wallMillis.getAsLong();
  }

  public void learn(long partitionId, long clockMillis) {
    long nanos = nanoTime.getAsLong();
    readings.merge(
        partitionId,
        new Reading(clockMillis, nanos, nanos),
        (last, next) ->
            clockMillis > last.clockMillis + ageMillis(last) + STEP_MILLIS_MAX
                ? next
                : new Reading(clockMillis, nanos, last.steadySinceNanos));
  }

  /** Whether the partition's clock leads, and may have jumped since a retry's first attempt. */
  public boolean hasNewLead(long partitionId) {
    var reading = readings.get(partitionId);
    return reading != null
        && (nanoTime.getAsLong() - reading.steadySinceNanos) / 1_000_000 < RETRY_WINDOW_MILLIS
        && millis(partitionId) > wallMillis.getAsLong() + STEP_MILLIS_MAX;
  }

  private long ageMillis(Reading reading) {
    return (nanoTime.getAsLong() - reading.nanos) / 1_000_000;
  }
}
