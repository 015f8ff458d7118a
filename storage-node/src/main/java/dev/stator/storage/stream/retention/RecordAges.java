package dev.stator.storage.stream.retention;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Bounds the true age of a partition's stream records, from samples of the partition clock.
 *
 * <p>A record is dated by the partition clock, which may have been wrong. But a record up to a
 * sample existed when the sample was taken, and a later one did not. So a record from the future
 * still expires, and one that was dated too early does not expire early. Used by one thread.
 */
final class RecordAges {
  private static final int SAMPLES_PER_RETENTION = 24;

  private final Deque<Sample> samples = new ArrayDeque<>();
  private long rangeEpoch;

  /** Records before this time have existed for the retention period. */
  private long expiredBeforeMillis;

  /** The partition clock and the node's clocks at one moment. */
  record Sample(long partitionMillis, long wallMillis, long monotonicMillis) {}

  /** Adds a sample from a replica that has caught up with its log. */
  void add(Sample now, long currentEpoch, long retentionMillis) {
    if (currentEpoch != rangeEpoch) {
      // A merge adds records that another clock has dated.
      rangeEpoch = currentEpoch;
      samples.clear();
      expiredBeforeMillis = 0;
    }
    while (!samples.isEmpty()
        && now.monotonicMillis - samples.getFirst().monotonicMillis >= retentionMillis) {
      expiredBeforeMillis = samples.removeFirst().partitionMillis + 1;
    }
    if (samples.isEmpty()
        || now.monotonicMillis - samples.getLast().monotonicMillis
            >= retentionMillis / SAMPLES_PER_RETENTION) {
      samples.add(now);
    }
  }

  /**
   * Returns the partition time before which records have expired, given that time by the node's
   * clock.
   */
  long cutoffMillis(long wallCutoffMillis) {
    long cutoff = wallCutoffMillis;
    for (var sample : samples) {
      if (sample.wallMillis >= wallCutoffMillis) {
        cutoff = Math.min(cutoff, sample.partitionMillis + 1);
      }
    }
    return Math.max(cutoff, expiredBeforeMillis);
  }
}
