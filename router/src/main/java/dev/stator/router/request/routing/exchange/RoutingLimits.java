package dev.stator.router.request.routing.exchange;

import java.time.Duration;

/**
 * The limits of the data path.
 *
 * @param deadlineMillis how long a request is retried before it fails; also a write's notAfter
 * @param attemptMillis how long to wait for one replica before trying another
 * @param firstPauseMillis the backoff after every replica has failed once; it doubles up to {@code
 *     pauseMaxMillis}
 * @param overloadedAttemptsMax how often a full queue is tried before the caller is throttled
 * @param callsInFlightMax the number of calls in flight at which a silent stream accepts no more
 */
public record RoutingLimits(
    long deadlineMillis,
    long attemptMillis,
    long firstPauseMillis,
    long pauseMaxMillis,
    int overloadedAttemptsMax,
    int callsInFlightMax) {
  public RoutingLimits {
    if (attemptMillis >= deadlineMillis || firstPauseMillis > pauseMaxMillis) {
      throw new IllegalArgumentException(
          "an attempt must be shorter than its deadline, and the longest pause must not be shorter than the first");
    }
  }

  /**
   * Derives the limits from the election timeout. A leader that is silent for longer will soon be
   * replaced.
   */
  public static RoutingLimits of(Duration electionTimeout) {
    long deadlineMillis = 10_000;
    long attemptMillis = Math.min(electionTimeout.toMillis() * 6 / 5, deadlineMillis - 1);
    return new RoutingLimits(deadlineMillis, attemptMillis, 5, 100, 12, 8_192);
  }
}
