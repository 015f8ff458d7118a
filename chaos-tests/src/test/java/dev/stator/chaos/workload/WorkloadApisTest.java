package dev.stator.chaos.workload;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.workload.transaction.SdkWorkload;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Runs the workloads without faults. A chaos run would count an invalid request as an unknown
 * outcome, and so check nothing with it.
 */
@Slow
class WorkloadApisTest {
  private static LocalStator stator;

  @BeforeAll
  static void start() {
    stator = LocalStator.singleNode();
  }

  @AfterAll
  static void stop() {
    stator.close();
  }

  @Test
  void everyRequestIsValid() {
    try (var store = store("valid")) {
      passes(new RegisterWorkload(1, 400, 6), store, 200);
      passes(new CounterWorkload(), store, 40);
      passes(new ScanWorkload(), store.entries(), 400);
      passes(new IndexWorkload(false), store.indexed(), 60);
      try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        SdkWorkload.all().stream()
            .map(workload -> CompletableFuture.runAsync(() -> passes(workload, store, 40), threads))
            .toList()
            .forEach(CompletableFuture::join);
      }
    }
  }

  @Test
  void throttledWritesAreRecordedAndNotApplied() {
    try (var store = store("limited")) {
      store.limitWrites(1);
      var random = new Random(Seeds.get());
      for (var workload : List.of(new SetWorkload(), new CounterWorkload())) {
        Await.until(
            "throttled writes",
            () -> {
              workload.call(store, 0, random);
              return workload.tally().throttled() >= 2;
            });
        assertInstanceOf(Verdict.Pass.class, workload.judge(store));
      }
    }
  }

  private static <S> void passes(Workload<S> workload, S store, int calls) {
    var random = new Random(Seeds.get());
    for (int i = 0; i < calls; i++) {
      workload.call(store, 0, random);
    }
    var verdict = workload.judge(store);
    System.out.println(workload.name() + ": " + workload.tally() + "; " + verdict);
    assertInstanceOf(Verdict.Pass.class, verdict);
    assertFalse(workload.tally().toString().contains("Validation"), workload.tally().toString());
  }

  private static DynamoStore store(String name) {
    var store =
        new DynamoStore(
            List.of(stator.endpoint()),
            ClientSecurity.of(null),
            List.of(name + "-a", name + "-b"),
            name + "-entries",
            name + "-indexed",
            name + "-streamed");
    store.createTables();
    Await.until("active tables", store::tablesActive);
    return store;
  }
}
