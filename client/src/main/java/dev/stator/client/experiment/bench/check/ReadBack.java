package dev.stator.client.experiment.bench.check;

import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.PrimitiveIterator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Reads items after a run and passes each one to a ledger's check. */
final class ReadBack implements Work {
  /** Compares an item with the recorded writes. */
  interface Check {
    /**
     * @param item null if the item does not exist
     */
    void check(long key, @Nullable StoredItem item);
  }

  private final PrimitiveIterator.OfLong keys;
  private final AckViolations findings;
  private final Check check;

  ReadBack(LongStream keys, AckViolations findings, Check check) {
    this.keys = keys.iterator();
    this.findings = findings;
    this.check = check;
  }

  @Override
  public synchronized boolean next(int worker, WorkerOperation operation) {
    if (!keys.hasNext()) {
      return false;
    }
    operation.set(Op.GET, keys.nextLong(), 0);
    return true;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    if (result == Result.OK) {
      findings.readBack();
      check.check(operation.key, StoredItem.parse(answer.text()));
    } else {
      findings.unreadable("k" + operation.key + ": " + answer.text());
    }
  }
}
