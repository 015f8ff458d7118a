package dev.stator.rpc.latency;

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
    long median = Arrays.stream(nanos).sorted().toArray()[SAMPLES / 2];
    return Math.min(median, Arrays.stream(nanos, 0, RECENT_SAMPLES).max().orElse(0)) / 1_000;
  }
}
