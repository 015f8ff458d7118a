package dev.stator.control.core.nodes;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures how long this member has been receiving heartbeats without interruption. A node cannot
 * be known to have been silent for longer. The period restarts with each term, and after the
 * process was suspended. Thread-safe.
 */
final class ListeningPeriod {
  /**
   * A longer gap without a heartbeat or a call of {@link #observe} means that the process was not
   * running.
   */
  private static final Duration GAP_MAX = Duration.ofSeconds(5);

  private final LongSupplier nanoTime;
  private long term = -1;
  private long sinceNanos;
  private long lastNanos;

  ListeningPeriod(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Records a heartbeat, which shows that the process runs, however slow its rounds are. */
  synchronized void heartbeatReceived() {
    observe(term);
  }

  /** Records that this member leads in the given term, and returns the length of the period. */
  synchronized Duration observe(long currentTerm) {
    long now = nanoTime.getAsLong();
    if (currentTerm != term || now - lastNanos > GAP_MAX.toNanos()) {
      term = currentTerm;
      sinceNanos = now;
    }
    lastNanos = now;
    return Duration.ofNanos(now - sinceNanos);
  }
}
