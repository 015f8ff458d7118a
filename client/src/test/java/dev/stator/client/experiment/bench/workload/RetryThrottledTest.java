package dev.stator.client.experiment.bench.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryThrottledTest {
  private final RetryThrottled work = new RetryThrottled(new Preload(10, null), 1);
  private final WorkerOperation operation = new WorkerOperation();

  private long run(Result result) {
    assertTrue(work.next(0, operation));
    work.done(0, operation, result, () -> "");
    return operation.key;
  }

  @Test
  void aThrottledItemIsNotSkipped() {
    assertEquals(
        List.of(0L, 0L, 1L), List.of(run(Result.THROTTLED), run(Result.OK), run(Result.OK)));
    assertFalse(work.gaveUp());
  }

  @Test
  void endsIfAnItemStaysThrottled() {
    for (int i = 0; i <= RetryThrottled.REPEATS_MAX; i++) {
      run(Result.THROTTLED);
    }
    assertTrue(work.gaveUp());
    assertFalse(work.next(0, operation));
  }
}
