package dev.stator.client.experiment.bench.check;

import static dev.stator.client.experiment.bench.check.ScriptedWork.item;
import static dev.stator.client.experiment.bench.check.ScriptedWork.readBack;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.experiment.bench.driver.ItemKeys;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import org.junit.jupiter.api.Test;

/** Several workers write one key. */
class KeyedLedgerTest {
  private final KeyedLedger ledger =
      new KeyedLedger(new ScriptedWork(), new ItemKeys(4, 1), 3, 500, true, false);

  private WorkerOperation start(int worker, Op op) {
    return ScriptedWork.start(ledger, worker, op, 2);
  }

  private WorkerOperation put(Result result, boolean hadAmbiguousAttempt) {
    var put = start(0, Op.PUT);
    put.hadAmbiguousAttempt = hadAmbiguousAttempt;
    ledger.done(0, put, result, () -> "");
    return put;
  }

  @Test
  void eitherOfTwoConcurrentWritesMayWin() {
    var slow = start(1, Op.PUT);
    var fast = put(Result.OK, false);
    ledger.done(1, slow, Result.OK, () -> "");
    assertTrue(readBack(ledger, item(slow)).none());
    assertTrue(readBack(ledger, item(fast)).none());
    assertEquals(2, ledger.findings().readBackCount());
  }

  @Test
  void aWriteThatStartsAfterAnAcknowledgementMustWin() {
    var first = put(Result.OK, false);
    put(Result.OK, false);
    assertEquals(1, readBack(ledger, item(first)).lostCount());
  }

  @Test
  void aThrottledWriteMustNotBeApplied() {
    var acknowledged = put(Result.OK, false);
    var throttled = put(Result.THROTTLED, false);
    assertTrue(readBack(ledger, item(acknowledged)).none());
    assertEquals(1, readBack(ledger, item(throttled)).throttledAppliedCount());
  }

  @Test
  void aWriteWithAnUnknownOutcomeMayBeAppliedLate() {
    var throttledAfterTimeout = put(Result.THROTTLED, true);
    var failed = put(Result.ERROR, false);
    put(Result.OK, false);
    assertTrue(readBack(ledger, item(throttledAfterTimeout)).none());
    assertTrue(readBack(ledger, item(failed)).none());
  }

  @Test
  void onlyASuccessfulReadCountsAsChecked() {
    var put = put(Result.OK, false);
    ledger.done(1, start(1, Op.GET), Result.ERROR, () -> "");
    ledger.done(1, start(1, Op.GET), Result.OK, () -> item(put));
    assertEquals(1, ledger.findings().checkedReadCount());
  }

  @Test
  void aReadIsStaleOnlyIfItsValueWasReplacedBeforeItStarted() {
    var first = put(Result.OK, false);
    var earlyRead = start(1, Op.GET);
    var otherEarlyRead = start(2, Op.GET);
    var second = put(Result.OK, false);
    ledger.done(1, earlyRead, Result.OK, () -> item(first));
    ledger.done(2, otherEarlyRead, Result.OK, () -> item(second));
    assertTrue(ledger.findings().none());

    ledger.done(1, start(1, Op.GET), Result.OK, () -> item(first));
    assertEquals(1, ledger.findings().staleCount());
  }
}
