package dev.stator.client.experiment.bench.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.experiment.bench.check.InsertLedger;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import org.junit.jupiter.api.Test;

class OutageTimeoutTest {
  private long now;

  @Test
  void aReadBackEndsDuringAnOutageAndCountsTheRestAsUnreadable() {
    var operation = new WorkerOperation();
    var ledger = new InsertLedger(Op.PUT, 1, 0);
    for (int i = 0; i < 100; i++) {
      ledger.next(0, operation);
      ledger.done(0, operation, Result.OK, () -> "{}");
    }
    var work = new OutageTimeout(ledger.readBack(), () -> now);

    for (var result : new Result[] {Result.ERROR, Result.OK, Result.ERROR, Result.ERROR}) {
      assertTrue(work.next(0, operation));
      now += OutageTimeout.TIMEOUT.toNanos() / 2;
      work.done(0, operation, result, () -> "{}");
    }

    assertFalse(work.next(0, operation));
    assertEquals(99, ledger.findings().unreadableCount());
  }
}
