package dev.stator.client.experiment.bench.workload;

import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Puts the items 0 to keys - 1, each once, with the sequence 0. */
public final class Preload implements Work {
  private final long keys;
  private final @Nullable LongFunction<String> requests;
  private final AtomicLong taken = new AtomicLong();

  /**
   * @param requests returns the request for a key; null for standard items
   */
  public Preload(long keys, @Nullable LongFunction<String> requests) {
    this.requests = requests;
    this.keys = keys;
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    long key = taken.getAndIncrement();
    operation.set(Op.PUT, key, 0);
    operation.body = requests == null ? null : requests.apply(key);
    return key < keys;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {}
}
