package dev.stator.client.experiment.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.client.CommandFailure;
import dev.stator.client.HostPort;
import dev.stator.client.experiment.bench.burst.BurstResult;
import dev.stator.client.experiment.bench.check.AckViolations;
import dev.stator.client.experiment.bench.driver.Pacer;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.client.experiment.result.PatternRecorder;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The generator against a small server whose flaws it must find. */
@Slow
@Execution(ExecutionMode.CONCURRENT)
class BenchRunTest {
  private static final int OPERATIONS = 400;

  /** Ends after a fixed number of operations, which start once the run is measuring. */
  private record CountedWork(Work work, CompletableFuture<Boolean> measuring, AtomicInteger started)
      implements Work {
    @Override
    public boolean next(int worker, WorkerOperation operation) {
      measuring.join();
      return started.incrementAndGet() <= OPERATIONS && work.next(worker, operation);
    }

    @Override
    public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
      work.done(worker, operation, result, answer);
    }
  }

  private static BenchPlan plan(List<HostPort> endpoints, String... options) {
    var arguments =
        new ArrayList<>(
            List.of(
                "--conns=8",
                "--seconds=3600",
                "--warmup=0",
                "--seed=" + Seeds.get(),
                "--attempt-timeout-ms=" + Await.TIMEOUT.toMillis(),
                "--endpoint="
                    + String.join(",", endpoints.stream().map(HostPort::toString).toList())));
    arguments.addAll(List.of(options));
    var command = new BenchCommand();
    new CommandLine(command)
        .setOverwrittenOptionsAllowed(true)
        .parseArgs(arguments.toArray(String[]::new));
    return command.plan();
  }

  private static BenchReport run(List<HostPort> endpoints, String... options)
      throws InterruptedException {
    var measuring = new CompletableFuture<Boolean>();
    Consumer<String> progress =
        line -> {
          if (line.contains("p50")) {
            measuring.complete(true);
          }
        };
    return new BenchRun(
            plan(endpoints, options),
            progress,
            work -> new CountedWork(work, measuring, new AtomicInteger()))
        .execute();
  }

  private static BenchReport run(TinyDynamo server, String... options) throws InterruptedException {
    return run(List.of(server.address()), options);
  }

  private static AckViolations findings(BenchReport report) {
    var findings = report.findings();
    assertNotNull(findings);
    return findings;
  }

  @Test
  void aCorrectServerPasses() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.NONE)) {
      var report = run(server, "put", "--check");
      assertTrue(report.passed(), report.text());
      assertEquals(server.writes(), report.acknowledged());
      assertEquals(report.acknowledged(), findings(report).readBackCount());
      assertTrue(
          report
              .text()
              .contains("acknowledged " + report.acknowledged() + ", lost 0, SDK-visible errors 0"),
          report.text());
    }
  }

  @Test
  void everyWorkloadOverASetOfKeysPasses() throws IOException, InterruptedException {
    for (String workload : List.of("put", "cput", "update", "get", "select")) {
      try (var server = new TinyDynamo(TinyDynamo.Flaw.NONE)) {
        var report = run(server, workload, "--check", "--keys", "200");
        assertTrue(report.passed(), workload + report.text());
        assertEquals(OPERATIONS, report.operations(), workload);
      }
    }
  }

  private static BenchReport transact(TinyDynamo.Flaw flaw)
      throws IOException, InterruptedException {
    try (var server = new TinyDynamo(flaw)) {
      return run(server, "transact", "--check", "--keys=64", "--placement=any", "--contention=20");
    }
  }

  @Test
  void conflictsAreCountedButAreNotErrors() throws IOException, InterruptedException {
    var report = transact(TinyDynamo.Flaw.CANCELS);
    assertTrue(report.passed(), report.text());
    assertEquals(OPERATIONS - 8, report.operations());
    assertTrue(report.text().contains("conflicts      8   (2.0%"), report.text());
    assertTrue(BenchJson.of(report).contains("\"conflicts\" : 8"));
    assertEquals(Result.ERROR, Result.ofFinalError(TinyDynamo.cancellation("ValidationError")));
    assertEquals(Result.THROTTLED, Result.ofFinalError(TinyDynamo.cancellation("ThrottlingError")));
  }

  @Test
  void aTransactionIsRetriedWithTheSameToken() throws IOException, InterruptedException {
    var report = transact(TinyDynamo.Flaw.DROPS_ANSWERS);
    assertTrue(report.passed(), report.text());
    assertTrue(report.retries() > 0);
  }

  @Test
  void aPartialCommitIsFound() throws IOException, InterruptedException {
    assertTrue(findings(transact(TinyDynamo.Flaw.LOSES_WRITES)).lostCount() > 0);
  }

  @Test
  void anEffectOfACancelledTransactionIsFound() throws IOException, InterruptedException {
    assertTrue(findings(transact(TinyDynamo.Flaw.APPLIES_CANCELLED)).doubledCount() > 0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put --items=3",
        "query --items=0",
        "batch-put --items=26",
        "batch-get --keys=10",
        "batch-put --check",
        "put --expired --check",
        "put --burst-load=2",
        "put --burst --rate=5",
        "put --burst --seconds=15",
        "put --burst --base-load=NaN",
        "put --burst --capacity=0",
        "churn --burst",
        "put --burst --keys=0",
        "put --burst --warmup=Infinity",
        "put --burst --attempt-timeout-ms=0",
        "batch-get --items=100 --size=200000",
        "stream --check",
        "stream --items=1001",
        "vector --rows=2",
        "vector --size=10",
        "mix --mix=vector=1",
        "transact --items=101",
        "transact --contention=NaN",
        "transact --placement=x",
        "transact --token-placement=x",
        "transact --token-placement=same --placement=any",
        "transact --rows=10",
        "transact --distribution=hot",
        "transact --items=100 --size=100000",
        "transact --check --eventual",
        "mix --mix=transact=1",
        "put --partitions=0",
        "put --hot-period=5",
        "put --distribution=moving --hot-period=0",
        "put --distribution=moving --hot-keys=NaN",
        "put --report=.",
        "put --report=no-such-directory/report.html",
        "put --enforce-capacity",
        "churn --check",
        "ycsb-e --rows=1",
        "ycsb-g"
      })
  void invalidOptionsAreRejected(String options) {
    var endpoints = List.of(new HostPort("127.0.0.1", 1));
    assertEquals(
        2,
        assertThrows(CommandFailure.class, () -> plan(endpoints, options.split(" "))).exitCode());
  }

  @Test
  void aCheckedPutKeepsItsDistribution() {
    var endpoints = List.of(new HostPort("127.0.0.1", 1));
    assertTrue(plan(endpoints, "put", "--check").traffic().insertOnly());
    assertFalse(
        plan(endpoints, "put", "--conns=128", "--distribution=zipfian", "--check")
            .traffic()
            .insertOnly());
  }

  @Test
  void aReadModifyWriteIsOneOperationOfTwoRequests() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.DROPS_ANSWERS)) {
      var report = run(server, "rmw", "--check", "--keys=16", "--distribution=hot");

      assertTrue(report.passed(), report.text());
      assertEquals(OPERATIONS, report.operations());
      assertEquals(OPERATIONS, report.acknowledged());
    }
  }

  @Test
  void throttledRequestsAreRetriedAndCounted() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.THROTTLES)) {
      var report = run(server, "ycsb-a", "--check", "--keys=64");

      assertTrue(report.passed(), report.text());
      assertEquals(OPERATIONS, report.operations());
      assertTrue(report.throttledRequests() > 0);
      assertEquals(0, report.throttledOperations());
    }
  }

  @Test
  void throttledOperationsAreNeitherErrorsNorLost() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.THROTTLES)) {
      var report = run(server, "put", "--check", "--no-throttling-retries");

      assertTrue(report.passed(), report.text());
      assertEquals(8, report.throttledOperations());
      assertEquals(OPERATIONS - 8, report.acknowledged());
      assertTrue(report.html().contains("throttled      8 requests"), report.text());
      var total = report.load().total();
      assertEquals(Map.of(PatternRecorder.THROTTLED, 8L), total.errors());
      assertEquals(8, total.throttling().getFirst().keyed());
      assertEquals(
          List.of(OPERATIONS, OPERATIONS - 8),
          List.of((int) total.sent().count(), (int) total.completed().count()));
    }
  }

  @Test
  void throttlingIsAnErrorUnlessAnOptionExpectsIt() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.THROTTLES)) {
      var report = run(server, "transact", "--placement=any");

      assertFalse(report.passed());
      assertEquals(8, report.errors());
      assertEquals(8, report.throttledOperations());
    }
    assertTrue(temporaryPlan("put", "--enforce-capacity").expectsThrottling());
    assertFalse(temporaryPlan("put", "--enforce-capacity=false").expectsThrottling());
  }

  @Test
  void placedTransactionsRunWithoutTheBalancerByDefault() {
    assertEquals("false", temporaryPlan("transact").startupSettings().get("balancer.enabled"));
    assertEquals(
        "true", temporaryPlan("transact", "--balancer").startupSettings().get("balancer.enabled"));
    assertTrue(temporaryPlan("put").startupSettings().isEmpty());
  }

  @Test
  void aBurstNumbersItsAttemptsAndCanHaveFewerKeysThanConnections() {
    var plan = temporaryPlan("get", "--burst", "--keys=10");
    assertTrue(plan.traffic().retries().numbersAttempts());
    assertEquals(4_000, plan.connections());
  }

  private static BenchPlan temporaryPlan(String... arguments) {
    var command = new BenchCommand();
    new CommandLine(command).parseArgs(arguments);
    return command.plan();
  }

  @Test
  void aThrottledWriteThatWasAppliedIsFound() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.APPLIES_THROTTLED)) {
      var report = run(server, "put", "--check", "--no-throttling-retries");

      assertEquals(8, findings(report).throttledAppliedCount());
      assertFalse(report.passed());
    }
  }

  @Test
  void aSecondRunChangesWhatTheFirstOneWrote() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.NONE)) {
      run(server, "put");
      long first = server.writes();
      run(server, "put");
      assertTrue(server.writes() > first);
      assertEquals(0, server.unchanged());
    }
  }

  @Test
  void lostWritesAreCounted() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.LOSES_WRITES)) {
      var report = run(server, "put", "--check");
      assertEquals(server.writes() / 50, findings(report).lostCount(), report.text());
      assertTrue(!report.passed());
    }
  }

  @Test
  void aStaleReadIsSeenWhileItRuns() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.LOSES_WRITES)) {
      // One connection and a fixed seed determine which read follows a lost write.
      var report =
          run(
              server,
              "mix",
              "--mix=get=50,update=50",
              "--check",
              "--keys=16",
              "--conns=1",
              "--seed=1");
      assertTrue(findings(report).staleCount() > 0, report.text());
    }
  }

  @Test
  void serverErrorsAreRepeatedAndNotSeen() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.FAILS_FIRST)) {
      var report = run(server, "put", "--check");
      assertTrue(report.passed(), report.text());
      assertTrue(report.retries() > 0);
    }
  }

  @Test
  void lostAnswersAreRepeatedUnderTheSameId() throws IOException, InterruptedException {
    for (String workload : List.of("cput", "update")) {
      try (var server = new TinyDynamo(TinyDynamo.Flaw.DROPS_ANSWERS)) {
        var report =
            workload.equals("cput")
                ? run(server, "cput", "--check")
                : run(server, "update", "--check", "--keys", "64");
        assertTrue(report.passed(), report.text());
        assertTrue(report.retries() > 0);
      }
    }
  }

  @Test
  void aRetryThatIsCarriedOutTwiceIsFound() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.FORGETS_RETRIES)) {
      assertTrue(findings(run(server, "cput", "--check")).doubledCount() > 0);
    }
    try (var server = new TinyDynamo(TinyDynamo.Flaw.FORGETS_RETRIES)) {
      var report = run(server, "update", "--check", "--keys", "64");
      assertTrue(findings(report).doubledCount() > 0, report.text());
    }
  }

  @Test
  void finalErrorsAreSeenAndNotCalledLost() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.REFUSES)) {
      var report = run(server, "put", "--check");
      assertTrue(report.errors() > 0);
      assertEquals(0, findings(report).lostCount());
      assertTrue(report.firstErrors().getFirst().contains("ValidationException"));
    }
  }

  @Test
  void workersOfARouterThatIsGoneGoToTheOther() throws IOException, InterruptedException {
    try (var one = new TinyDynamo(TinyDynamo.Flaw.NONE)) {
      var gone = new HostPort("127.0.0.1", TestPorts.reserve());
      var report = run(List.of(one.address(), gone), "put", "--check");
      assertTrue(report.passed(), report.text());
      assertTrue(report.retries() > 0);
    }
  }

  @Test
  void aBatchWithUnprocessedItemsIsThrottled() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.THROTTLES)) {
      var report = run(server, "batch-put", "--no-retries");
      assertEquals(8, report.throttledOperations());
      assertEquals(OPERATIONS - 8, report.operations());
    }
  }

  private static BenchReport burst(TinyDynamo server, String options) throws InterruptedException {
    String all = "put --burst --burst-seconds=1 --seconds=7 " + options;
    return new BenchRun(plan(List.of(server.address()), all.split(" ")), line -> {}, work -> work)
        .execute();
  }

  @Test
  void aBurstFindsServerErrorsThatRetriesHide() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.FAILS_FIRST)) {
      var report = burst(server, "--capacity=100 --check --conns=64");
      var json = new ObjectMapper().readTree(BenchJson.of(report)).path("burst");

      assertEquals("[50,50,50,300,50,50,50]", json.path("offered").toString());
      assertEquals(
          report.acknowledged(),
          report.burst().seconds().stream().mapToLong(BurstResult.Second::sent).sum());
      assertEquals(server.writes() - report.acknowledged(), json.path("serverErrors").asLong());
      assertEquals(0, report.errors());
      assertFalse(report.passed());
      assertTrue(report.html().contains("data-series='offered'"));
    }
  }

  @Test
  @Soak
  void aBurstIsAMultipleOfTheMeasuredCapacity() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.NONE)) {
      var report = burst(server, "--warmup=1 --check --threads=2");

      assertEquals(
          Math.ceil(3 * report.burst().capacity()),
          (double) report.burst().seconds().get(3).offered());
      assertEquals(server.writes(), report.acknowledged());
      assertTrue(findings(report).none(), report.text());
    }
  }

  @Test
  @Soak
  void aServerThatOnlyTimesOutHasNotRecovered() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.IGNORES_WRITES)) {
      var report = burst(server, "--capacity=100 --no-retries --attempt-timeout-ms=200");

      assertTrue(report.burst().timeouts() > report.plan().connections(), report.text());
      assertEquals(0, report.retries());
      assertEquals(0, report.errors());
      assertTrue(report.text().contains("NOT RECOVERED"), report.text());
    }
  }

  @Test
  @Soak
  void anErrorInTheWarmUpFailsABurst() throws IOException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.REFUSES)) {
      assertThrows(CommandFailure.class, () -> burst(server, "--capacity=1 --warmup=5"));
    }
  }

  @Test
  @Soak
  void aServerThatStopsInABurstIsReported() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.NONE)) {
      String options =
          "put --burst --burst-seconds=1 --seconds=7 --capacity=10 --conns=100 --attempt-timeout-ms=1000";
      Consumer<String> progress =
          line -> {
            if (line.equals("the burst begins")) {
              server.stop();
            }
          };
      var plan = plan(List.of(server.address()), options.split(" "));
      var report = new BenchRun(plan, progress, work -> work).execute();

      long failed =
          report.burst().seconds().stream().mapToLong(each -> each.sent() - each.onTime()).sum();
      assertTrue(report.errors() > failed / 2, report.text());
      assertFalse(report.passed());
    }
  }

  @Test
  void anOpenLoopSchedulesOperationsAtItsRate() {
    var pacer = new Pacer(7, 200);
    for (long i = 0; i < 100; i++) {
      assertEquals(7 + i * 5_000_000, pacer.next());
    }
  }

  @Test
  void anOpenLoopSendsEveryScheduledOperation() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.NONE)) {
      assertEquals(OPERATIONS, run(server, "put", "--rate=200").operations());
    }
  }

  @Test
  void anOpenLoopSendsNoMoreThanItsSchedule() throws IOException, InterruptedException {
    try (var server = new TinyDynamo(TinyDynamo.Flaw.NONE)) {
      var plan = plan(List.of(server.address()), "put", "--rate=200", "--seconds=0.5");
      var report = new BenchRun(plan, line -> {}, new EarlyStop()).execute();
      assertTrue(server.writes() <= 100, server.writes() + " writes");
      assertTrue(BenchJson.of(report).contains("\"operationsPerSecond\""));
    }
  }
}
