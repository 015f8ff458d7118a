package dev.stator.client.experiment.bench.driver;

import dev.stator.runtime.retry.Backoff;
import java.util.random.RandomGenerator;

/**
 * Retries like the AWS SDKs do for DynamoDB: exponential backoff with full jitter.
 *
 * @param attempts of one operation, the first included
 * @param baseNanos bound of the first wait
 * @param maxNanos bound of any wait
 * @param retriesThrottled whether throttled requests are retried
 * @param numbersAttempts whether each request has the header amz-sdk-request
 */
public record RetryPolicy(
    int attempts,
    long baseNanos,
    long maxNanos,
    boolean retriesThrottled,
    boolean numbersAttempts) {
  /** 10 attempts, from 25 ms, at most 20 s. */
  public static final RetryPolicy SDK = new RetryPolicy(10, 25_000_000L, 20_000_000_000L, true);

  public RetryPolicy(int attempts, long baseNanos, long maxNanos, boolean retriesThrottled) {
    this(attempts, baseNanos, maxNanos, retriesThrottled, false);
  }

  public RetryPolicy withoutThrottlingRetries() {
    return new RetryPolicy(attempts, baseNanos, maxNanos, false, numbersAttempts);
  }

  public RetryPolicy withoutRetries() {
    return new RetryPolicy(1, baseNanos, maxNanos, false, numbersAttempts);
  }

  public RetryPolicy withAttempts(int count) {
    return new RetryPolicy(count, baseNanos, maxNanos, retriesThrottled, numbersAttempts);
  }

  public RetryPolicy withNumberedAttempts(boolean numbered) {
    return new RetryPolicy(attempts, baseNanos, maxNanos, retriesThrottled, numbered);
  }

  boolean mayRepeat(int attemptsMade) {
    return attemptsMade < attempts;
  }

  /** How long to wait after {@code attemptsMade} attempts. */
  long waitNanos(int attemptsMade, RandomGenerator random) {
    return random.nextLong(boundNanos(attemptsMade) + 1);
  }

  long boundNanos(int attemptsMade) {
    return Backoff.delay(baseNanos, maxNanos, attemptsMade - 1);
  }
}
