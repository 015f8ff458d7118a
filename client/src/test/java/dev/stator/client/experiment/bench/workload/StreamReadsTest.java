package dev.stator.client.experiment.bench.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamReadsTest {
  private long now;

  @Test
  void anOldIteratorIsRenewedWithinOneOperation() {
    var work = new StreamReads(List.of(new StreamReads.Shard("renew", "read", 0)), 7, () -> now);
    var operation = new WorkerOperation();
    work.next(0, operation);
    assertEquals("read", operation.body);

    now += StreamReads.ITERATOR_AGE_MAX.toNanos();
    work.next(0, operation);
    assertEquals("renew", operation.body);
    work.done(0, operation, Result.OK, () -> "{\"ShardIterator\":\"new\"}");

    String renewed = "{\"ShardIterator\":\"new\",\"Limit\":7}";
    assertTrue(operation.continues());
    assertEquals(Op.GET_RECORDS, operation.op);
    assertEquals(renewed, operation.body);
    work.next(0, operation);
    assertEquals(renewed, operation.body);
  }
}
