package dev.stator.client.experiment.application;

/**
 * Measures the longest gap of one kind of request. A gap lasts from a request, or from a success
 * while other requests wait, until the next success. An application that sends nothing therefore
 * causes no gap. Not thread-safe.
 */
final class RequestGaps {
  private int inFlight;
  private boolean failedSinceSuccess;
  private long startNanos;
  private long longestNanos;

  void began(long nanos) {
    if (inFlight++ == 0 && !failedSinceSuccess) {
      startNanos = nanos;
    }
  }

  void succeeded(long nanos) {
    ended(nanos);
    failedSinceSuccess = false;
    startNanos = nanos;
  }

  void failed(long nanos) {
    ended(nanos);
    failedSinceSuccess = true;
  }

  /** Ends a request whose result says nothing about availability. */
  void ended(long nanos) {
    inFlight--;
    longestNanos = Math.max(longestNanos, nanos - startNanos);
  }

  long longestMillis() {
    return Math.round(longestNanos / 1e6);
  }
}
