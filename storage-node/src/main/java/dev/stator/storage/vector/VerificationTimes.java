package dev.stator.storage.vector;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Records when an index became incomplete, and when its verification had to start again after a
 * failure or a full queue. Thread-safe.
 */
final class VerificationTimes {
  private static final long RESTARTS_NANOS_MAX = Duration.ofMinutes(5).toNanos();

  private final LongSupplier nanoTime;
  private long startNanos;
  private boolean restarted;
  private long firstRestartNanos;
  private long lastRestartNanos;

  VerificationTimes(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.startNanos = nanoTime.getAsLong();
  }

  /** Called when a complete index becomes incomplete. */
  synchronized void started() {
    startNanos = nanoTime.getAsLong();
    restarted = false;
  }

  /** Called when an incomplete index loses its progress. */
  synchronized void restarted() {
    lastRestartNanos = nanoTime.getAsLong();
    if (!restarted) {
      restarted = true;
      firstRestartNanos = lastRestartNanos;
    }
  }

  synchronized Duration elapsed() {
    return Duration.ofNanos(nanoTime.getAsLong() - startNanos);
  }

  /** Whether the restarts span five minutes, and the last one is less than five minutes ago. */
  synchronized boolean keepsRestarting() {
    return restarted
        && lastRestartNanos - firstRestartNanos >= RESTARTS_NANOS_MAX
        && nanoTime.getAsLong() - lastRestartNanos < RESTARTS_NANOS_MAX;
  }
}
