package dev.stator.router.request.routing;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.runtime.admission.AdmissionQueue;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.retry.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The pauses between the attempts of one request. Belongs to the request's thread. */
final class RetryBackoff {
  /**
   * How long to retry with minimal pauses while a key is moving or a new partition has no leader. A
   * split takes longer only if something is broken.
   */
  private static final long FAST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A leadership transfer usually ends within this many pauses. */
  private static final int SHORT_PAUSES = 3;

  /** Without a budget, retries are this many times fewer, and their pauses as much longer. */
  private static final int OVER_BUDGET_FACTOR = 4;

  private final StorageClient client;
  private final long deadlineNanos;
  private int retries;

  /** In {@link System#nanoTime}; 0 before the first pause. */
  private long firstPauseNanos;

  private int overloaded;

  /**
   * @param deadlineNanos the request's deadline, in {@link System#nanoTime}
   */
  RetryBackoff(StorageClient client, long deadlineNanos) {
    this.client = client;
    this.deadlineNanos = deadlineNanos;
  }

  /** Starts again from the shortest pause, because the request goes to another partition. */
  void reset() {
    retries = 0;
    firstPauseNanos = 0;
  }

  /**
   * Whether the pauses so far are short enough that a split or election may still be in progress.
   */
  boolean inFastRetryPeriod() {
    return firstPauseNanos == 0 || client.scheduler.nanoTime() - firstPauseNanos < FAST_RETRY_NANOS;
  }

  /**
   * Pauses before the next round over the replicas, with exponential backoff.
   *
   * @param transitory whether the cause is expected to be brief; pauses then stay short at first
   * @return false, without pausing, if the pause would pass the deadline
   */
  boolean pause(boolean transitory) {
    boolean fast = transitory && inFastRetryPeriod();
    if (firstPauseNanos == 0) {
      firstPauseNanos = client.scheduler.nanoTime();
    }
    if (fast) {
      return sleep(between(client.limits.firstPauseMillis(), 2 * client.limits.firstPauseMillis()));
    }
    long millis =
        Backoff.delay(client.limits.firstPauseMillis(), client.limits.pauseMaxMillis(), retries++);
    return sleep(between(millis / 2, millis));
  }

  boolean hasPaused() {
    return firstPauseNanos != 0;
  }

  boolean hasPausedLong() {
    return retries > SHORT_PAUSES;
  }

  /** Whether less than half of a request's time is left until the deadline. */
  boolean isInSecondHalf() {
    long halfNanos = TimeUnit.MILLISECONDS.toNanos(client.limits.deadlineMillis()) / 2;
    return deadlineNanos - client.scheduler.nanoTime() < halfNanos;
  }

  /**
   * Counts an overloaded reply, and returns whether the caller should now be throttled. A node
   * without memory refuses at once, also in a short burst. So even without a budget, a call is
   * repeated a few times until it has waited as long as it could in a queue.
   *
   * @param waitedNanos since the first attempt
   */
  boolean countOverload(boolean withinBudget, long waitedNanos) {
    overloaded += withinBudget ? 1 : OVER_BUDGET_FACTOR;
    return overloaded >= client.limits.overloadedAttemptsMax()
        || (!withinBudget && waitedNanos >= AdmissionQueue.WAIT_NANOS_MAX);
  }

  /**
   * Pauses after an overloaded reply. A full queue drains quickly or not at all.
   *
   * @return false, without pausing, if the pause would pass the deadline
   */
  boolean pauseAfterOverload(boolean withinBudget) {
    long longMillis = OVER_BUDGET_FACTOR * client.limits.pauseMaxMillis();
    return sleep(
        withinBudget
            ? Backoff.delay(
                client.limits.firstPauseMillis(),
                client.limits.pauseMaxMillis(),
                Math.min(overloaded, 6))
            : between(longMillis / 2, longMillis * 3 / 2));
  }

  private long between(long min, long max) {
    return client.scheduler.random().nextLong(min, max + 1);
  }

  private boolean sleep(long millis) {
    return sleep(client.scheduler, millis, deadlineNanos);
  }

  /** Returns false, without sleeping, if the sleep would pass the deadline. */
  static boolean sleep(Scheduler scheduler, long millis, long deadlineNanos) {
    if (scheduler.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis) >= deadlineNanos) {
      return false;
    }
    try {
      scheduler.sleep(Duration.ofMillis(millis));
      return true;
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  static RequestException interrupted() {
    Thread.currentThread().interrupt();
    return shuttingDown();
  }

  static RequestException shuttingDown() {
    return new RequestException(ErrorCode.SERVICE_UNAVAILABLE, "The router is shutting down.");
  }
}
