package dev.stator.rpc.latency;

import java.time.Duration;
import java.util.Arrays;

/** The longest delay in each of the last ten seconds. Not thread-safe. */
final class DelayWindow {
  static final int SAMPLES = 10;
  private static final int RECENT_SAMPLES = 3;

  /** Newest first. */
  private final long[] nanos = new long[SAMPLES];

  void add(long delayNanos) {
    System.arraycopy(nanos, 0, nanos, 1, SAMPLES - 1);
    nanos[0] = Math.max(0, delayNanos);
  }

  /**
   * Returns the delay that half of the samples reach, including a recent one. A single stall does
   * not count, however long it is.
   */
  long sustainedMicros() {
    return reachedBy(SAMPLES / 2) / 1_000;
  }

  /** Like {@link #sustainedMicros}, but needs only three samples, so that it reacts sooner. */
  Duration repeated() {
    return Duration.ofNanos(reachedBy(RECENT_SAMPLES));
  }

  private long reachedBy(int samples) {
    long delay = Arrays.stream(nanos).sorted().toArray()[SAMPLES - samples];
    return Math.min(delay, Arrays.stream(nanos, 0, RECENT_SAMPLES).max().orElse(0));
  }
}
