package dev.stator.client.experiment.bench.driver;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Schedules an open loop: operation i is due at start + i / rate, even if earlier ones are still in
 * flight. Latency counts from that time, also if every worker was busy. Thread-safe.
 */
public final class Pacer {
  private final long startNanos;
  private final double nanosPerOperation;
  private final long backlogNanosMax;
  private final AtomicLong taken = new AtomicLong();

  public Pacer(long startNanos, double operationsPerSecond) {
    this(startNanos, operationsPerSecond, Long.MAX_VALUE);
  }

  /** Creates a pacer that skips operations that are more than {@code backlogNanosMax} late. */
  public Pacer(long startNanos, double operationsPerSecond, long backlogNanosMax) {
    this.backlogNanosMax = backlogNanosMax;
    this.startNanos = startNanos;
    this.nanosPerOperation = 1e9 / operationsPerSecond;
  }

  /** Returns the scheduled start of the next operation. */
  public long next() {
    if (backlogNanosMax != Long.MAX_VALUE) {
      long skipped =
          (long) ((System.nanoTime() - startNanos - backlogNanosMax) / nanosPerOperation);
      taken.accumulateAndGet(skipped, Math::max);
    }
    return startNanos + (long) (taken.getAndIncrement() * nanosPerOperation);
  }
}
