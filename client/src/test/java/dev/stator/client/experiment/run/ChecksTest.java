package dev.stator.client.experiment.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.bench.LoadMeasurement;
import dev.stator.client.experiment.bench.driver.LoadDriverPool;
import dev.stator.client.experiment.plan.Experiment;
import dev.stator.client.experiment.plan.ExperimentFile;
import dev.stator.client.experiment.result.Check;
import dev.stator.client.experiment.result.LoadResult;
import dev.stator.client.experiment.result.RunInfo;
import dev.stator.client.experiment.result.Runs;
import dev.stator.client.experiment.timeline.Timeline;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.client.experiment.traffic.CallResult;
import dev.stator.client.experiment.traffic.ResultCount;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ChecksTest {
  private static final ApiCall PUT =
      new ApiCall("PutItem", List.of("Orders"), ApiCall.Access.WRITE);
  private static final Experiment.Expected EXPECTED =
      ExperimentFile.parse(
              "x", "load: {bench: put}\nexpect: {failed: 20, longest-gap: 1s, p99: 10ms}")
          .expected();

  private static LoadMeasurement load(long fast, long slow, long failed, @Nullable Long gapMillis) {
    var latencies = LoadDriverPool.newHistogram();
    LongStream.range(0, fast + slow)
        .forEach(i -> latencies.recordValue(i < fast ? 1_000 : 500_000));
    var results =
        Stream.of(
                row(PUT, ResultCount.Status.SUCCEEDED, fast + slow),
                row(PUT, ResultCount.Status.FAILED, failed))
            .filter(row -> row.count() > 0)
            .toList();
    return new LoadMeasurement(
        1,
        latencies,
        results,
        List.of(),
        0,
        0,
        gapMillis == null ? Map.of() : Map.of(ApiCall.Access.WRITE, gapMillis),
        LoadResult.NONE);
  }

  private static ResultCount row(ApiCall call, ResultCount.Status status, long count) {
    return new ResultCount(
        call,
        status == ResultCount.Status.SUCCEEDED ? CallResult.OK : CallResult.NO_RESPONSE,
        status,
        count);
  }

  private static String statuses(List<Check> checks) {
    return checks.stream()
        .map(check -> check.name() + " " + check.status().id())
        .collect(Collectors.joining(", "));
  }

  @Test
  void limitsAreInclusive() {
    assertEquals(
        "failed met, longest-gap met, p99 met",
        statuses(Checks.ofLoad(EXPECTED, load(9_900, 80, 20, 1_000L))));
    assertEquals(
        "failed missed, longest-gap missed, p99 missed",
        statuses(Checks.ofLoad(EXPECTED, load(9_899, 80, 21, 1_001L))));
  }

  @Test
  void failuresCountAsSlowOperations() {
    assertEquals(
        "failed met, longest-gap met, p99 missed",
        statuses(Checks.ofLoad(EXPECTED, load(100, 0, 2, 1L))));
  }

  @Test
  void aLoadWithoutRequestsMeetsNothing() {
    assertEquals(
        "requests missed, failed not-measured, longest-gap not-measured, p99 not-measured",
        statuses(Checks.ofLoad(EXPECTED, load(0, 0, 0, null))));
  }

  @Test
  void nothingLostNeedsAcknowledgedWritesAndACompleteReadBack() {
    assertEquals("lost met, duplicated met", writes(5, 0, 0));
    assertEquals("lost not-measured, duplicated not-measured", writes(0, 0, 0));
    assertEquals("lost not-measured, duplicated not-measured", writes(5, 0, 1));
    assertEquals("lost missed, duplicated not-measured", writes(5, 1, 1));
  }

  @Test
  void noStaleReadNeedsASuccessfulRead() {
    assertEquals(
        "stale met, stale missed, stale not-measured",
        statuses(List.of(Checks.stale(0, 0, 5), Checks.stale(0, 1, 5), Checks.stale(0, 0, 0))));
  }

  private static String writes(long acknowledged, long lost, long unreadable) {
    return statuses(
        Checks.ofWrites(EXPECTED, new Checks.Writes(acknowledged, lost, 0, 0, unreadable)));
  }

  @Test
  void throttlingAndUnsentLoadAreChecked() {
    var orders = Runs.orders("put", 10, "NEW").load();
    var plain = load(1, 0, 0, 1L);
    var load =
        new LoadMeasurement(
            1, plain.latencies(), plain.results(), List.of(), 0, 0, Map.of(), orders);
    var expected =
        ExperimentFile.parse("x", "{load: {bench: put --rate 1}, expect: {throttled: 0}}")
            .expected();

    assertEquals("sent met, throttled missed", statuses(Checks.ofLoad(expected, load)));
    assertThrows(
        CommandFailure.class,
        () -> ExperimentFile.parse("x", "{load: {bench: put}, expect: {sent: 50%}}"));
  }

  @Test
  void aCheckThatWasNotMeasuredFailsTheExperiment() {
    var timedOut = Checks.exitCode("exit-code", 0, null, Duration.ofSeconds(1));
    var report =
        new ExperimentReport(
            RunInfo.of("x", 0, 1, Map.of()),
            List.of(timedOut),
            load(1, 0, 0, 1L),
            List.of(),
            new Timeline(List.of(), List.of()));

    assertFalse(report.passed());
    assertTrue(report.json().contains("\"not-measured\""), report.json());
    assertTrue(report.html().contains("<td class='not-measured'>NOT MEASURED</td>"), report.html());
  }

  @Test
  void successfulReadsDoNotHideThatEveryWriteFailed() {
    var get = new ApiCall("GetItem", List.of("Orders"), ApiCall.Access.READ);
    var results =
        List.of(
            row(PUT, ResultCount.Status.FAILED, 1), row(get, ResultCount.Status.SUCCEEDED, 500));
    var load =
        new LoadMeasurement(
            1,
            load(500, 0, 0, 1L).latencies(),
            results,
            List.of(),
            0,
            0,
            Map.of(ApiCall.Access.WRITE, 1L),
            LoadResult.NONE);
    assertEquals(
        "writes missed, failed met, longest-gap not-measured, p99 met",
        statuses(Checks.ofLoad(EXPECTED, load)));
  }

  @Test
  void everyFormatListsTheResults() {
    var report =
        new ExperimentReport(
            RunInfo.of("x", 0, 1, Map.of()),
            List.of(),
            load(1, 0, 7, 5L),
            List.of(),
            new Timeline(List.of(), List.of()));
    for (String text : List.of(report.text(), report.html())) {
      assertTrue(text.matches("(?s).* 7 +PutItem +Orders +failed +NoResponse\\b.*"), text);
    }
    String json = report.json().replaceAll("[\\s\"]", "");
    assertTrue(json.contains("longestWriteGapMillis:5},results:["), json);
    assertTrue(
        json.contains(
            "{operation:PutItem,tables:[Orders],status:failed,code:NoResponse,reasons:[],count:7}"),
        json);
  }

  @Test
  void anOperationThatAlwaysFailsNeedsALimitOnFailures() {
    var transaction = new ApiCall("TransactWriteItems", List.of("Orders"), ApiCall.Access.WRITE);
    var describe = new ApiCall("DescribeTable", List.of("Absent"), ApiCall.Access.OTHER);
    var results =
        List.of(
            row(transaction, ResultCount.Status.FAILED, 3),
            row(describe, ResultCount.Status.FAILED, 1),
            row(PUT, ResultCount.Status.FAILED, 1),
            row(PUT, ResultCount.Status.SUCCEEDED, 500));
    var load =
        new LoadMeasurement(
            1,
            load(500, 0, 0, 1L).latencies(),
            results,
            List.of(),
            0,
            0,
            Map.of(ApiCall.Access.WRITE, 1L),
            LoadResult.NONE);
    var defaults = ExperimentFile.parse("x", "load: {bench: put}").expected();
    assertEquals("TransactWriteItems on Orders missed", statuses(Checks.ofLoad(defaults, load)));
    assertEquals("failed met, longest-gap met, p99 met", statuses(Checks.ofLoad(EXPECTED, load)));
  }
}
