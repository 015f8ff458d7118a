package dev.stator.client.experiment.bench.check;

import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Checks transactions that add 1 to a counter in each of their items. */
public final class TransactLedger implements Ledger {
  private final Work work;
  private final int keyCount;
  private final UpdateCounts updates;
  private final LongAdder acknowledged = new LongAdder();
  private final AckViolations findings = new AckViolations();

  /** Every key must hold an item without a counter. */
  public TransactLedger(Work work, int keyCount) {
    this.work = work;
    this.keyCount = keyCount;
    this.updates = new UpdateCounts(keyCount);
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    return work.next(worker, operation);
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    work.done(worker, operation, result, answer);
    if (result == Result.OK) {
      acknowledged.increment();
    }
    for (long key : operation.transactionKeys) {
      updates.add((int) key, operation, result);
    }
  }

  @Override
  public long acknowledged() {
    return acknowledged.sum();
  }

  @Override
  public AckViolations findings() {
    return findings;
  }

  /** Reads every item, because a cancelled transaction may have changed any of them. */
  @Override
  public Work readBack() {
    return new ReadBack(LongStream.range(0, keyCount), findings, this::check);
  }

  private void check(long key, @Nullable StoredItem item) {
    if (item == null) {
      findings.lost("k" + key + " is missing");
    } else {
      updates.check((int) key, item, findings);
    }
  }
}
