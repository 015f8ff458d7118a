package dev.stator.runtime.retry;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Exponential backoff: each delay is twice the previous one, up to a maximum. Not thread-safe. */
public final class Backoff {
  private final long initialNanos;
  private final long maxNanos;
  private int retries;

  public Backoff(Duration initial, Duration max) {
    this.initialNanos = initial.toNanos();
    this.maxNanos = max.toNanos();
  }

  public static Backoff ofMillis(long initial, long max) {
    return new Backoff(Duration.ofMillis(initial), Duration.ofMillis(max));
  }

  /**
   * Returns {@code initial} doubled {@code retries} times, but at most {@code max}, in the unit of
   * the arguments. For callers that count their own attempts.
   */
  public static long delay(long initial, long max, int retries) {
    int doublings = Math.clamp(retries, 0, Long.SIZE - 1);
    return initial > max >> doublings ? max : initial << doublings;
  }

  /** Returns the next delay. */
  public Duration next() {
    long nanos = delay(initialNanos, maxNanos, retries);
    retries = Math.min(retries + 1, Long.SIZE);
    return Duration.ofNanos(nanos);
  }

  /**
   * Returns a random delay between half of the next delay and all of it, so that callers that
   * failed together do not retry together.
   */
  public Duration nextWithJitter() {
    return withJitter(next());
  }

  /** Returns a random duration between half of a delay and all of it. */
  public static Duration withJitter(Duration delay) {
    long nanos = delay.toNanos();
    return Duration.ofNanos(ThreadLocalRandom.current().nextLong(nanos / 2, nanos + 1));
  }

  /** Starts again from the initial delay. */
  public void reset() {
    retries = 0;
  }
}
