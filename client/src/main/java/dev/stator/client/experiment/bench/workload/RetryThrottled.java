package dev.stator.client.experiment.bench.workload;

import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;

/**
 * Repeats operations that are still throttled after the SDK's retries. The initial load and the
 * read-back use it, because they must not skip an item.
 */
public final class RetryThrottled implements Work {
  /** With the SDK's backoff, an operation is given up after about two minutes. */
  static final int REPEATS_MAX = 20;

  private final Work work;
  private final int[] repeats;
  private volatile boolean gaveUp;

  public RetryThrottled(Work work, int workerCount) {
    this.work = work;
    this.repeats = new int[workerCount];
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    return !gaveUp && (repeats[worker] > 0 || work.next(worker, operation));
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    if (result != Result.THROTTLED) {
      repeats[worker] = 0;
      work.done(worker, operation, result, answer);
    } else if (++repeats[worker] > REPEATS_MAX) {
      gaveUp = true;
      work.done(worker, operation, result, answer);
    }
  }

  /** Returns whether the work was ended early because an operation stayed throttled. */
  public boolean gaveUp() {
    return gaveUp;
  }
}
