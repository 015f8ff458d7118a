package dev.stator.client.experiment.bench.workload;

import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Inserts items and immediately deletes all but the last ones of each collection, so that a query
 * from the start of a collection must skip all the deleted rows.
 */
public final class Churn implements Work {
  /** The number of items at the end of each collection that are not deleted. */
  private static final long KEPT = 10;

  private final long keys;
  private final long rows;
  private final AtomicLong taken = new AtomicLong();
  private final long[] inserted;

  /**
   * @param rows items of a collection
   */
  public Churn(long keys, long rows, int workerCount) {
    this.keys = keys;
    this.rows = rows;
    this.inserted = new long[workerCount];
    Arrays.fill(inserted, -1);
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    long key = inserted[worker];
    if (key >= 0 && key % rows < rows - KEPT) {
      inserted[worker] = -1;
      operation.set(Op.DELETE, key, 0);
      return true;
    }
    key = taken.getAndIncrement();
    inserted[worker] = key;
    operation.set(Op.PUT, key, 0);
    return key < keys;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {}
}
