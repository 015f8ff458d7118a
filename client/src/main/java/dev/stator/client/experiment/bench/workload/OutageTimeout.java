package dev.stator.client.experiment.bench.workload;

import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Fails the remaining operations of finite work, without sending them, once every operation has
 * failed for {@link #TIMEOUT}. Retrying each of them against a stopped cluster would take hours.
 */
public final class OutageTimeout implements Work {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Work work;
  private final LongSupplier nanoTime;
  private volatile long servedAtNanos;
  private volatile boolean expired;

  public OutageTimeout(Work work, LongSupplier nanoTime) {
    this.work = work;
    this.nanoTime = nanoTime;
    this.servedAtNanos = nanoTime.getAsLong();
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    while (work.next(worker, operation)) {
      if (!expired) {
        return true;
      }
      work.done(worker, operation, Result.ERROR, () -> "not sent, because all requests fail");
    }
    return false;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    work.done(worker, operation, result, answer);
    if (result != Result.ERROR) {
      servedAtNanos = nanoTime.getAsLong();
    } else if (nanoTime.getAsLong() - servedAtNanos >= TIMEOUT.toNanos()) {
      expired = true;
    }
  }
}
