package dev.stator.runtime.admission;

/** The cost of work is the bytes that it reads or writes, plus {@link #CALL} for each operation. */
public final class Cost {
  /** One storage call takes about as much CPU as returning this many bytes of items. */
  public static final long CALL = 4 << 10;

  private static final long SMALL_MAX = 32 << 10;

  private Cost() {}

  public static boolean isSmall(long cost) {
    return cost <= SMALL_MAX;
  }
}
