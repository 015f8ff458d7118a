package dev.stator.replication.replica;

/**
 * Tells from the time that rounds take how much of it is spent in queues. What the quickest of the
 * last rounds took is the way itself, disks and distance; what others take beyond twice that, they
 * waited for a processor. Not thread-safe.
 */
final class Congestion {
  /** A way that has become twice as long is taken for that after some 700 rounds. */
  private static final int FORGETTING = 1_024;

  private long quickestNanos = Long.MAX_VALUE / 2;

  /** Notes a round; returns for how long a few commands should wait before they take the next. */
  long delayNanos(long roundNanos) {
    quickestNanos = Math.min(roundNanos, quickestNanos + quickestNanos / FORGETTING);
    return Math.clamp(roundNanos - 2 * quickestNanos, 0, ReplicaLimits.CONGESTION_NANOS_MAX);
  }
}
