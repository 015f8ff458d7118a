package dev.stator.client.experiment.bench.driver;

import java.time.Duration;

/**
 * Schedules an open loop whose rate changes from second to second. Unlike with a {@link Pacer}, the
 * workers are a connection pool: an operation takes a worker only when it is due, and is skipped if
 * it gets none in time. The generator thus has no backlog that would prolong a burst. Thread-safe.
 */
public final class Arrivals {
  static final long NONE = Long.MIN_VALUE;
  static final long WAIT_NANOS_MAX = 250_000_000;
  private static final long SECOND = 1_000_000_000;

  private final long startNanos;
  private final long[] perSecond;
  private final long waitNanosMax;
  private final boolean testsOverload;
  private int second;
  private long taken;

  /**
   * @param perSecond the number of operations in each second, over which they are spread evenly
   */
  public Arrivals(long startNanos, long[] perSecond) {
    this(startNanos, perSecond, WAIT_NANOS_MAX, /* testsOverload= */ true);
  }

  private Arrivals(long startNanos, long[] perSecond, long waitNanosMax, boolean testsOverload) {
    this.waitNanosMax = waitNanosMax;
    this.testsOverload = testsOverload;
    this.startNanos = startNanos;
    this.perSecond = perSecond.clone();
  }

  /** Schedules an application's load, whose operations wait longer, and fail if they time out. */
  public static Arrivals withBacklog(long startNanos, long[] perSecond, Duration waitMax) {
    return new Arrivals(startNanos, perSecond, waitMax.toNanos(), /* testsOverload= */ false);
  }

  /** Whether timeouts are expected. */
  boolean testsOverload() {
    return testsOverload;
  }

  /** Takes the oldest operation that is due. Returns its scheduled start, or {@link #NONE}. */
  synchronized long poll(long now) {
    for (; second < perSecond.length; second++, taken = 0) {
      long from = startNanos + second * SECOND;
      long count = perSecond[second];
      long expiredNanos = Math.clamp(now - waitNanosMax - from, 0, SECOND);
      taken = Math.max(taken, Math.ceilDiv(expiredNanos * count, SECOND));
      if (taken < count) {
        long due = from + taken * SECOND / count;
        if (due > now) {
          return NONE;
        }
        taken++;
        return due;
      }
    }
    return NONE;
  }

  synchronized boolean hasEnded() {
    return second == perSecond.length;
  }
}
