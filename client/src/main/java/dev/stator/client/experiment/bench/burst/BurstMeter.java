package dev.stator.client.experiment.bench.burst;

import dev.stator.client.experiment.bench.driver.Arrivals;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** Counts the outcomes of a workload's operations for each second of a burst run. Thread-safe. */
public final class BurstMeter implements Work {
  private final Work work;
  private final BurstPlan plan;
  private final double capacity;
  private final long startNanos;
  private final long timeoutNanos;
  private final long[] offered;
  private final AtomicLongArray sent;
  private final AtomicLongArray onTime;
  private final AtomicLongArray goodput;

  public BurstMeter(Work work, BurstPlan plan, double capacity, long startNanos, Duration timeout) {
    this.work = work;
    this.plan = plan;
    this.capacity = capacity;
    this.startNanos = startNanos;
    this.timeoutNanos = timeout.toNanos();
    this.offered = plan.offered(capacity);
    this.sent = new AtomicLongArray(offered.length);
    this.onTime = new AtomicLongArray(offered.length);
    this.goodput = new AtomicLongArray(offered.length);
  }

  public Arrivals newArrivals() {
    return new Arrivals(startNanos, offered);
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    return work.next(worker, operation);
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    work.done(worker, operation, result, answer);
    if (!operation.continues()) {
      count(operation.intendedNanos, System.nanoTime(), result);
    }
  }

  void count(long intendedNanos, long endNanos, Result result) {
    sent.incrementAndGet(second(intendedNanos));
    if (result == Result.ERROR || result == Result.THROTTLED) {
      return;
    }
    // A conflict is a timely answer, but like the capacity, goodput counts only commits.
    if (endNanos - intendedNanos <= timeoutNanos) {
      onTime.incrementAndGet(second(intendedNanos));
    }
    if (result != Result.CONFLICT && second(endNanos) < offered.length) {
      goodput.incrementAndGet(second(endNanos));
    }
  }

  private int second(long nanos) {
    return (int) ((nanos - startNanos) / 1_000_000_000);
  }

  /** Returns the result, once all operations have ended. The arguments count attempts. */
  public BurstResult result(long timeouts, long serverErrors) {
    var seconds =
        IntStream.range(0, offered.length)
            .mapToObj(
                i -> new BurstResult.Second(offered[i], sent.get(i), onTime.get(i), goodput.get(i)))
            .toList();
    return new BurstResult(plan, capacity, seconds, timeouts, serverErrors);
  }
}
