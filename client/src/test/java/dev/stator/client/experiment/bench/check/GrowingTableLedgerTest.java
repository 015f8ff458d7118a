package dev.stator.client.experiment.bench.check;

import static dev.stator.client.experiment.bench.check.ScriptedWork.item;
import static dev.stator.client.experiment.bench.check.ScriptedWork.readBack;
import static dev.stator.client.experiment.bench.check.ScriptedWork.start;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.experiment.bench.driver.ItemKeys;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table has one collection, so an item's number is also its sort key. */
class GrowingTableLedgerTest {
  private final AtomicLong itemCount = new AtomicLong(4);
  private final GrowingTableLedger ledger =
      new GrowingTableLedger(new ScriptedWork(), new ItemKeys(4, 4), itemCount::get, 1, 500, true);

  private WorkerOperation insert(Result result) {
    var insert = start(ledger, 0, Op.INSERT, itemCount.get());
    ledger.done(0, insert, result, () -> "");
    itemCount.incrementAndGet();
    return insert;
  }

  @ParameterizedTest
  @CsvSource({
    "2 3 4 6, 10, 0",
    "2 3 4 5 6 7, 10, 0",
    "2 3, 2, 0",
    "3 4 6, 10, 1",
    "2 3 6, 10, 1",
    "2 3 4, 10, 1",
    "1 2, 2, 1",
    "2 2, 2, 1"
  })
  void aQueryMustReturnTheKnownItemsInOrder(String sortKeys, int limit, int violations) {
    insert(Result.OK);
    insert(Result.ERROR);
    insert(Result.OK);
    var query = start(ledger, 0, Op.RANGE_QUERY, 2);
    query.limit = limit;
    String page =
        Arrays.stream(sortKeys.split(" "))
            .map(key -> "{\"sk\":{\"S\":\"00" + key + "\"}}")
            .collect(Collectors.joining(",", "{\"Items\":[", "]}"));

    ledger.done(0, query, Result.OK, () -> page);

    assertEquals(violations, ledger.findings().staleCount());
  }

  @Test
  void anAcknowledgedInsertMustBeReadable() {
    var insert = insert(Result.OK);
    assertTrue(readBack(ledger, item(insert)).none());
    ledger.done(0, start(ledger, 0, Op.GET, 4), Result.OK, () -> "{}");
    assertEquals(1, ledger.findings().staleCount());
    assertEquals(1, readBack(ledger, "{}").lostCount());
  }

  @Test
  void aThrottledInsertMustBeAbsent() {
    var insert = insert(Result.THROTTLED);
    ledger.done(0, start(ledger, 0, Op.GET, 4), Result.OK, () -> "{}");
    assertTrue(readBack(ledger, "{}").none());
    assertEquals(1, readBack(ledger, item(insert)).throttledAppliedCount());
  }
}
