package dev.stator.client.experiment.workload.run;

import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.client.experiment.workload.Requests;
import dev.stator.client.experiment.workload.value.DrawContext;
import org.jspecify.annotations.Nullable;

/** Puts the items of one entry of {@code data}. It ends at the first failure. */
final class DataWork implements Work {
  private final Requests.Data data;
  private final DrawContext context;
  private final long firstOperation;
  private long next;
  private volatile @Nullable String failure;

  /**
   * @param firstOperation numbers the items of all entries, for their random values
   */
  DataWork(Requests.Data data, DrawContext context, long firstOperation) {
    this.data = data;
    this.context = context;
    this.firstOperation = firstOperation;
  }

  /** Synchronized, so that an item gets the same sequence numbers in every run. */
  @Override
  public synchronized boolean next(int worker, WorkerOperation operation) {
    if (next == data.items() || failure != null) {
      return false;
    }
    long[] positions = operation.setGenerated(Op.PUT, data.request());
    // Negative numbers keep the values independent of those of the patterns.
    data.draw(next, positions, context, context.random(-1 - firstOperation - next));
    next++;
    return true;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    data.request().release(operation.positions, context);
    if (result != Result.OK && failure == null) {
      failure = answer.text();
    }
  }

  @Nullable String failure() {
    return failure;
  }
}
