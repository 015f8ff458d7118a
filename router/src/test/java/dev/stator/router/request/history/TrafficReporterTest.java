package dev.stator.router.request.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.ThrottlingReason;
import dev.stator.model.history.Throttles;
import dev.stator.model.history.TimeSpan;
import dev.stator.model.history.Traffic;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.Usage;
import dev.stator.model.history.UsageKey;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.rpc.control.RefusedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TrafficReporterTest {
  private final List<TrafficReport> received = new ArrayList<>();
  private long now;
  private boolean refuses;

  private long accept(TrafficReport.Batch batch) {
    if (refuses) {
      throw new RefusedException("Method not found");
    }
    if (batch.after() <= lastSequence()) {
      received.addAll(batch.reports());
    }
    return lastSequence();
  }

  private long lastSequence() {
    return received.isEmpty() ? 0 : received.getLast().sequence();
  }

  private TrafficReporter reporter(TrafficRecorder recorder) {
    return new TrafficReporter(recorder, this::accept, () -> Instant.ofEpochMilli(now), 64 << 20);
  }

  private void steps(TrafficReporter reporter, int count) {
    for (int i = 0; i < count; i++) {
      now += TrafficReport.STEP_MILLIS;
      reporter.runRound();
    }
  }

  @Test
  void requestsAreCountedByWhatTheyDo() {
    var router = new TestRouter().withMusic();
    int table = router.cluster.image().tables().values().iterator().next().schema().tableId();
    router.call(
        "PutItem",
        "{'TableName':'Music','Item':{'p':{'S':'a'},'s':{'N':'1'},'v':{'S':'%s'}}}"
            .formatted("x".repeat(3_000)));
    router.call(
        "ExecuteStatement",
        "{'Statement':'INSERT INTO Music VALUE ?','Parameters':[{'M':{'p':{'S':'b'},'s':{'N':'1'}}}]}");
    router.call("ExecuteStatement", "{'Statement':'SELECT * FROM Music WHERE v IS MISSING'}");
    router.call(
        "ExecuteStatement",
        "{'Statement':'SELECT * FROM Music WHERE p = ?','Parameters':[{'S':'b'}]}");
    router.call("GetItem", "{'TableName':'Missing','Key':{'p':{'S':'a'}}}");
    router.cluster.rowKeys().forEach(router.cluster::overload);
    router.call("GetItem", "{'TableName':'Music','Key':{'p':{'S':'a'},'s':{'N':'1'}}}");

    steps(reporter(router.traffic), 1);

    var traffic = received.getFirst().traffic();
    assertEquals(
        List.of(7L, 3L, 2L, 1L, 1L),
        List.of(
            traffic.requests(),
            traffic.reads().requests(),
            traffic.writes().requests(),
            traffic.userErrors(),
            traffic.throttled()));
    assertEquals(1, traffic.throttles().total());
    var usage = received.getFirst().usage().get(new UsageKey(table, ""));
    assertEquals(new Usage.Requests(2, 4, 0, 0), usage.write());
    assertEquals(new Usage.Requests(1, 0.5, 2, 1), usage.scan());
    assertEquals(new Usage.Requests(1, 0.5, 1, 1), usage.query());
    assertEquals(traffic.throttles(), usage.throttledReads());
    assertEquals(3_006, usage.largestItemBytes());
    var music = Objects.requireNonNull(received.getFirst().tables().byTableId().get(table));
    assertEquals(
        List.of(5L, 0L, 1L), List.of(music.requests(), music.userErrors(), music.throttled()));
    assertEquals(traffic.writes().latency(), music.writes().latency());
  }

  @Test
  void usageHasItsTimesAndAStoppingRouterReportsTheUnfinishedStep() {
    var table = new TestRouter().withMusic().cluster.image().tables().values().iterator().next();
    var recorder = new TrafficRecorder(64 << 20, () -> Instant.ofEpochMilli(now));
    var reporter = reporter(recorder);
    steps(reporter, 1);
    for (int i = 0; i < 3; i++) {
      now += 1_000;
      recorder.cacheLookup(table, true);
    }

    reporter.close();

    assertEquals(List.of(1L, 2L), received.stream().map(TrafficReport::sequence).toList());
    assertEquals(5_000, received.getLast().startMillis());
    assertEquals(
        List.of(new TimeSpan(6_000, 8_001)),
        received.getLast().usage().values().stream().map(Usage::active).toList());
  }

  @Test
  void interleavedRequestsCountForTheirOwnTables() {
    var counter = new TrafficCounter(new TrafficCounter.Budget(1 << 20));
    for (int tableId : new int[] {7, 7, 8, 7, 8}) {
      counter.finishedInTable(tableId, RequestKind.READ, null, false, 1);
    }

    var tables = new TreeMap<Integer, Traffic>();
    counter.addTablesTo(tables);
    assertEquals(List.of(3L, 2L), tables.values().stream().map(Traffic::requests).toList());
  }

  @Test
  void reportsWaitForALeaderAndAreRepeatedForOneThatLacksThem() {
    var recorder = new TrafficRecorder(64 << 20);
    var reporter = reporter(recorder);
    refuses = true;
    steps(reporter, 1_000);
    refuses = false;
    steps(reporter, 1);
    received.removeLast();
    received.removeLast();
    recorder.finished(null, RequestKind.READ, ErrorCode.INTERNAL_SERVER_ERROR, false, 1);
    steps(reporter, 1);

    assertEquals(
        LongStream.rangeClosed(282, 1_002).boxed().toList(),
        received.stream().map(TrafficReport::sequence).toList());
    assertEquals(1, received.getLast().traffic().systemErrors());
    assertEquals(now - TrafficReport.STEP_MILLIS, received.getLast().startMillis());
  }

  @Test
  void usageIsDroppedAtTheMemoryLimitsButTrafficIsNot() {
    var table = new TestRouter().withMusic().cluster.image().tables().values().iterator().next();
    var recorder = new TrafficRecorder(1 << 20);
    var backlog = new ReportBacklog(50_000);
    for (int sequence = 1; sequence <= 10; sequence++) {
      for (int i = 0; i < 1_000; i++) {
        recorder.throttled(
            table, "index" + i, true, Throttles.of(ThrottlingReason.Limit.PROVISIONED));
      }
      backlog.add(recorder.drain(sequence, 0));
    }

    assertTrue(backlog.usageBytes() <= 50_000, backlog.usageBytes() + " bytes");
    var reports = backlog.nextBatch();
    assertEquals(
        10_000, reports.stream().mapToLong(report -> report.traffic().throttles().total()).sum());
    assertEquals(Map.of(), reports.getFirst().usage());
    assertFalse(reports.getLast().usage().isEmpty());
    assertTrue(reports.getLast().usageDropped());
  }
}
