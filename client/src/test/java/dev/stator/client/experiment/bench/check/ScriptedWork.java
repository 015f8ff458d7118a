package dev.stator.client.experiment.bench.check;

import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;

/** Lets a test choose each operation that a ledger sees. */
final class ScriptedWork implements Work {
  static WorkerOperation start(Ledger ledger, int worker, Op op, long key) {
    var operation = new WorkerOperation();
    operation.set(op, key, 0);
    ledger.next(worker, operation);
    return operation;
  }

  /** Returns a GetItem response with the item that a write stored. */
  static String item(WorkerOperation write) {
    return "{\"Item\":{\"s\":{\"S\":\"" + write.sequence + "\"}}}";
  }

  /** Answers every read of the read-back with {@code response}. */
  static AckViolations readBack(Ledger ledger, String response) {
    var work = ledger.readBack();
    var operation = new WorkerOperation();
    while (work.next(0, operation)) {
      work.done(0, operation, Result.OK, () -> response);
    }
    return ledger.findings();
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    return true;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {}
}
