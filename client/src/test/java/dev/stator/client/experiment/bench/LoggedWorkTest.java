package dev.stator.client.experiment.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.client.experiment.bench.workload.Preload;
import dev.stator.client.experiment.traffic.TrafficLog;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LoggedWorkTest {
  @Test
  void countsEveryResultOfAWorkload() {
    var log = new TrafficLog(Set.of());
    var period = log.watch(System.nanoTime(), call -> call.mayUse("Bench"));
    var work = new LoggedWork(new Preload(1, null), "Bench", log);
    var operation = new WorkerOperation();
    assertTrue(work.next(0, operation));
    Map.of(
            Result.OK,
            "{}",
            Result.ERROR,
            "9 attempts failed; last error: connection refused",
            Result.THROTTLED,
            "some items were not processed",
            Result.CONFLICT,
            "HTTP 400 {\"__type\":\"x#TransactionCanceledException\",\"CancellationReasons\":[{\"Code\":\"TransactionConflict\"}]}")
        .forEach((result, text) -> work.done(0, operation, result, () -> text));
    assertEquals(
        List.of(
            "FAILED NoResponse",
            "FAILED TransactionCanceledException (TransactionConflict)",
            "FAILED UnprocessedItems",
            "SUCCEEDED OK"),
        log.results().stream().map(row -> row.status() + " " + row.result().text()).toList());
    assertTrue(period.hadRequest());
  }
}
