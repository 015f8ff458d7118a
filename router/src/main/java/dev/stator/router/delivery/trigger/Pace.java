package dev.stator.router.delivery.trigger;

import dev.stator.runtime.retry.Backoff;
import java.time.Duration;

/**
 * The intervals for polling and retries.
 *
 * @param firstRetry the first delay after a failed delivery; it grows up to {@code longestRetry}
 * @param firstIdle the first delay before an idle shard is read again; it grows up to {@code
 *     longestIdle}, or further with many shards
 * @param shards the interval between checks for new shards, unless a shard has just ended
 */
record Pace(
    Duration firstRetry,
    Duration longestRetry,
    Duration firstIdle,
    Duration longestIdle,
    Duration shards) {
  static final Pace DEFAULT =
      new Pace(
          Duration.ofMillis(100),
          Duration.ofSeconds(10),
          Duration.ofMillis(20),
          Duration.ofMillis(200),
          Duration.ofSeconds(10));

  /**
   * With more shards, the longest idle delay grows in proportion, so the rate of reads does not.
   */
  private static final int FULL_RATE_SHARDS_MAX = 200;

  /** Limits that growth, and therefore the delay of an idle shard's next record. */
  private static final int SCALED_SHARDS_MAX = 5_000;

  /** Returns the interval between attempts of a trigger that is stopped or has no position yet. */
  Duration recheck() {
    return longestIdle.multipliedBy(5);
  }

  /**
   * Returns the delay before an idle shard is read again.
   *
   * @param emptyReads the number of the shard's reads since it last had records
   * @param shardCount the number of shards that the trigger is reading
   */
  Duration idleDelay(long emptyReads, int shardCount) {
    int scaled = Math.clamp(shardCount, FULL_RATE_SHARDS_MAX, SCALED_SHARDS_MAX);
    long maxNanos = longestIdle.toNanos() / FULL_RATE_SHARDS_MAX * scaled;
    return Duration.ofNanos(
        Backoff.delay(firstIdle.toNanos(), maxNanos, Math.clamp(emptyReads, 0, Long.SIZE)));
  }
}
