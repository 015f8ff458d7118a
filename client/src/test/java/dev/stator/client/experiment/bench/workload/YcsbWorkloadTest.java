package dev.stator.client.experiment.bench.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.client.experiment.bench.keys.KeyChooser;
import dev.stator.testing.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class YcsbWorkloadTest {
  private static final int OPERATIONS = 40_000;

  @ParameterizedTest
  @CsvSource({
    "ycsb-a, 50, 50, 0, 0", "ycsb-b, 95, 5, 0, 0", "ycsb-c, 100, 0, 0, 0",
    "ycsb-d, 95, 0, 5, 0", "ycsb-e, 0, 0, 5, 95", "ycsb-f, 100, 50, 0, 0"
  })
  void sendsItsRequestsPerHundredOperations(
      String name, int gets, int updates, int puts, int queries) {
    var inserts = new InsertCounter(100);
    var work =
        new PlainWork(
            OperationMix.of(name, ""), new KeyChooser.Uniform(100), inserts, 1, Seeds.get(), 0);
    var requests = new HashMap<Op, Integer>();
    var limits = new TreeSet<Integer>();
    var operation = new WorkerOperation();
    for (int i = 0; i < OPERATIONS; i++) {
      work.next(0, operation);
      requests.merge(operation.op == Op.READ_MODIFY_WRITE ? Op.GET : operation.op, 1, Integer::sum);
      limits.add(operation.limit);
      work.done(0, operation, Result.OK, () -> "{\"ScannedCount\":1}");
      if (operation.continues()) {
        requests.merge(operation.op, 1, Integer::sum);
      }
    }

    Map.of(Op.GET, gets, Op.UPDATE, updates, Op.INSERT, puts, Op.RANGE_QUERY, queries)
        .forEach((op, percent) ->
            assertEquals(
                (double) percent,
                100.0 * requests.getOrDefault(op, 0) / OPERATIONS,
                1.5,
                op.name()));
    assertEquals(100 + requests.getOrDefault(Op.INSERT, 0), inserts.itemCount());
    assertEquals(List.of(1, queries > 0 ? 100 : 1), List.of(limits.first(), limits.last()));
  }

  @Test
  void anItemIsReadableOnlyAfterAllEarlierInsertsHaveEnded() {
    var inserts = new InsertCounter(10);
    long first = inserts.begin();
    inserts.end(inserts.begin());
    assertEquals(10, inserts.itemCount());
    inserts.end(first);
    assertEquals(12, inserts.itemCount());
  }
}
