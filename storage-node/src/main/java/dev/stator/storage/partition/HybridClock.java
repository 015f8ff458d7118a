package dev.stator.storage.partition;

/**
 * Hybrid logical time: milliseconds since 1970 in the upper 46 bits, and a counter in the lower 18.
 *
 * <p>Apply computes it from the proposer's timestamp in the entry. Whatever the wall clocks do, it
 * is unique, increases in log order and is equal on all replicas. Item versions are values of this
 * clock.
 */
public final class HybridClock {
  /** The semantics version that added the rules for clocks that jump or lead. */
  public static final int JUMP_RULES_VERSION = 3;

  /** A larger step of the clock is a jump, unless that much time is known to have passed. */
  public static final long STEP_MILLIS_MAX = 5_000;

  private static final int COUNTER_BITS = 18;

  private HybridClock() {}

  /**
   * Returns the time of the next change after {@code last}, in an entry with the timestamp {@code
   * physicalMillis}.
   */
  public static long next(long last, long physicalMillis) {
    return Math.max(last + 1, physicalMillis << COUNTER_BITS);
  }

  public static long physicalMillis(long time) {
    return time >>> COUNTER_BITS;
  }
}
