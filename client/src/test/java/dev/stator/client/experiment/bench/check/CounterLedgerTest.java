package dev.stator.client.experiment.bench.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.experiment.bench.check.CounterLedger.Counts;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import org.junit.jupiter.api.Test;

class CounterLedgerTest {
  private static final int KEY = 3;

  private final CounterLedger ledger = new CounterLedger(10);

  /** One request for {@link #KEY} that has begun. */
  private final class Request implements Work {
    private final WorkerOperation operation = new WorkerOperation();
    private final Work tracked = ledger.track(this, 1);

    Request(Op op) {
      operation.set(op, KEY, 0);
      tracked.next(0, operation);
    }

    void end(Result result, String response) {
      tracked.done(0, operation, result, () -> response);
    }

    @Override
    public boolean next(int worker, WorkerOperation next) {
      return true;
    }

    @Override
    public void done(int worker, WorkerOperation ended, Result result, Answer answer) {}
  }

  @Test
  void countsEveryWriteOfADeletedItemAsLost() {
    write(5, Result.OK);
    new Request(Op.GET).end(Result.OK, "{}");
    assertEquals(new Counts(5, 0, 0, 0, 5, 0), ledger.counts());
  }

  @Test
  void laterWritesDoNotHideARollback() {
    write(5, Result.OK);
    read(5);
    write(10, Result.OK);
    read(13);
    read(13);
    assertEquals(new Counts(15, 0, 0, 13, 2, 0), ledger.counts());
  }

  @Test
  void aReadNeedNotIncludeConcurrentWrites() {
    write(2, Result.OK);
    var slowRead = new Request(Op.GET);
    write(1, Result.OK);
    var _ = new Request(Op.UPDATE);
    slowRead.end(Result.OK, item(2));
    assertEquals(new Counts(3, 0, 0, 2, 0, 0), ledger.counts());
    read(4);
    assertEquals(new Counts(3, 0, 0, 3, 0, 0), ledger.counts());
  }

  @Test
  void anUnknownWriteThatWasSeenCannotHideALostOne() {
    write(3, Result.OK);
    write(2, Result.ERROR);
    read(3);
    read(4);
    assertEquals(new Counts(3, 0, 2, 3, 0, 0), ledger.counts());
    write(1, Result.OK);
    read(4);
    assertEquals(new Counts(4, 0, 2, 3, 1, 0), ledger.counts());
  }

  @Test
  void aThrottledWriteMustHaveNoEffect() {
    write(1, Result.OK);
    write(1, Result.THROTTLED);
    read(2);
    assertEquals(new Counts(1, 1, 0, 1, 0, 1), ledger.counts());
  }

  @Test
  void theFinalReadBackRepeatsFailedReadsAndCoversVerifiedItems() {
    write(2, Result.OK);
    read(2);

    readFinally(Result.ERROR, "no response");
    assertEquals(1, ledger.unreadItems());
    readFinally(Result.OK, item(1));

    assertEquals(0, ledger.unreadItems());
    assertEquals(new Counts(2, 0, 0, 1, 1, 0), ledger.counts());
  }

  private void readFinally(Result result, String response) {
    var readBack = ledger.finalReadBack(1, () -> true);
    var operation = new WorkerOperation();
    assertTrue(readBack.next(0, operation));
    assertEquals(KEY, operation.key);
    readBack.done(0, operation, result, () -> response);
    assertFalse(readBack.next(0, operation));
  }

  private void write(int count, Result result) {
    for (int i = 0; i < count; i++) {
      new Request(Op.UPDATE).end(result, "{}");
    }
  }

  private void read(long counter) {
    new Request(Op.GET).end(Result.OK, item(counter));
  }

  private static String item(long counter) {
    return "{\"Item\":{\"c\":{\"N\":\"" + counter + "\"}}}";
  }
}
