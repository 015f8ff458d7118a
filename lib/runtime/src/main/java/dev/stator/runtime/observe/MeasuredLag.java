package dev.stator.runtime.observe;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A lag that a background task has measured. It grows once the next measurement is overdue, so a
 * task that fails or hangs cannot freeze its gauge. Immutable.
 */
public final class MeasuredLag {
  private final Duration measured;
  private final Duration validFor;
  private final LongSupplier nanoTime;
  private final long measuredNanos;

  /**
   * @param validFor the longest normal time until the next measurement
   */
  public MeasuredLag(Duration measured, Duration validFor, LongSupplier nanoTime) {
    this.measured = measured;
    this.validFor = validFor;
    this.nanoTime = nanoTime;
    this.measuredNanos = nanoTime.getAsLong();
  }

  public Duration current() {
    var overdue = Duration.ofNanos(nanoTime.getAsLong() - measuredNanos).minus(validFor);
    return overdue.isPositive() ? measured.plus(overdue) : measured;
  }
}
