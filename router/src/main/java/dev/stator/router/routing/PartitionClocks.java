package dev.stator.router.routing;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Estimates the clocks of partitions, which decide the deadlines of writes. The estimate is the
 * router's own clock, unless the partition has recently rejected a deadline and reported its time.
 * Thread-safe.
 */
final class PartitionClocks {
  /**
   * A leading partition clock runs at half speed, so an estimate becomes less accurate with age.
   */
  private static final long READING_MILLIS_MAX = 60_000;

  private final LongSupplier wallMillis;
  private final LongSupplier nanoTime;
  private final Map<Long, Reading> readings = new ConcurrentHashMap<>();

  private record Reading(long clockMillis, long nanos) {}

  PartitionClocks(LongSupplier wallMillis, LongSupplier nanoTime) {
    this.wallMillis = wallMillis;
    this.nanoTime = nanoTime;
  }

  /** Whether every estimate is the router's own clock. */
  boolean isEmpty() {
    return readings.isEmpty();
  }

  long millis(long partitionId) {
    var reading = readings.get(partitionId);
    if (reading != null) {
      long ageMillis = ageMillis(reading);
      if (ageMillis <= READING_MILLIS_MAX) {
        return reading.clockMillis + ageMillis;
      }
      // This also removes the readings of partitions that no longer exist.
      readings.values().removeIf(each -> ageMillis(each) > READING_MILLIS_MAX);
    }
    return wallMillis.getAsLong();
  }

  void learn(long partitionId, long clockMillis) {
    readings.put(partitionId, new Reading(clockMillis, nanoTime.getAsLong()));
  }

  private long ageMillis(Reading reading) {
    return (nanoTime.getAsLong() - reading.nanos) / 1_000_000;
  }
}
