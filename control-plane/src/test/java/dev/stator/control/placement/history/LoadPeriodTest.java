package dev.stator.control.placement.history;

import static dev.stator.control.placement.history.TestHistory.TABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.placement.history.HistoryUpdater.Role;
import dev.stator.model.Bytes;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyBand;
import dev.stator.model.heat.KeyLoad;
import dev.stator.model.history.ClusterUsage;
import dev.stator.model.history.HeatGrid;
import dev.stator.model.history.HistoryPage;
import dev.stator.model.history.HistoryRecord;
import dev.stator.model.history.LoadPeriod;
import dev.stator.model.history.TimeSpan;
import dev.stator.model.history.Traffic;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.Usage;
import dev.stator.model.history.UsageKey;
import dev.stator.proto.history.HeatGridCodec;
import dev.stator.proto.history.TrafficCodec;
import dev.stator.proto.history.UsageCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a router and two members second by second, and asks for periods at different times. */
class LoadPeriodTest {

  private static final Bytes KEY = Bytes.copyOf(new byte[20]);
  private static final UsageKey USAGE_KEY = new UsageKey(TABLE, "");

  private record Answer(TimeSpan span, double units, double peak, double keyPeak) {}

  private final TestHistory test = new TestHistory();
  private final LoadHistory follower = test.newMember();
  private final HistoryUpdater copier = test.updater(follower);
  private final Map<UsageKey, Usage> unreported = new HashMap<>();
  private final List<TrafficReport> reports = new ArrayList<>();
  private LoadHistory leader = test.leader;
  private Role followerRole = Role.FOLLOWER;
  private String router = "a";
  private long routerSkewMillis;
  private long delivered;
  private int table = TABLE;
  private double keyLoadFactor = 1;

  /** The first second that has load lies at each place within a step and a frame. */
  @ParameterizedTest
  @ValueSource(ints = {40, 41, 42, 43, 44, 598})
  void theAnswerIsTheSameAsLongAsTheLoadIsKept(int idleSeconds) {
    run(idleSeconds, 0);
    var load = run(15, 1_500);
    var expected = new Answer(load, 15 * 1_500, 1_500, 1_500);
    run((int) Math.ceilDiv(period(0, 0).pendingMillis(), 1_000), 0);

    for (int seconds : new int[] {0, 240, 2_700}) {
      run(seconds, 0);

      assertEquals(expected, answer(0, 0));
      assertEquals(expected, answer(load.startMillis(), load.endMillis()));
      assertFalse(usage(load).estimated());
      assertFalse(period(0, 0).routerStopped());
    }
    run(1_300, 0);
    assertTrue(period(load.startMillis(), load.endMillis()).span().isEmpty());
    assertEquals(period(0, 0).kept(), period(0, 0).span());
    assertEquals(List.of(), records(HistoryRecord.UsageStep.class));
    assertEquals(List.of(), records(HistoryRecord.KeyPeakStep.class));
  }

  @Test
  void aNewLeaderGivesTheSameAnswerForALoadThatItSawInPart() {
    run(7, 0);
    var first = run(20, 100);
    followerRole = Role.WITHOUT_LEADER;
    run(6, 100);
    leader = follower;
    followerRole = Role.LEADER;
    var last = run(11, 100);
    run(300, 0);

    assertEquals(new Answer(first.union(last), 3_700, 100, 100), answer(0, 0));
  }

  @Test
  void aRestartedRouterWithAnotherClockContinuesThePeriod() {
    run(7, 0);
    var first = run(20, 100);
    report(test.now / 5_000 * 5_000);
    router = "b";
    routerSkewMillis = -600_000;
    reports.clear();
    delivered = 0;
    var last = run(20, 100);
    run(300, 0);

    assertEquals(new Answer(first.union(last), 4_000, 100, 100), answer(0, 0));
    assertTrue(period(0, 0).routerStopped());
    assertFalse(period(last.startMillis() + 10_000, 0).routerStopped());
  }

  /** A split restarts a window, and both leaders of a partition can report during a transfer. */
  @ParameterizedTest
  @ValueSource(doubles = {0, 2})
  void aFrameThatLacksAKeyOrCountsItTwiceDoesNotChangeItsPeak(double factor) {
    run(10, 0);
    run(2, 100);
    keyLoadFactor = factor;
    run(2, 100);
    keyLoadFactor = 1;
    run(2, 100);
    run(10, 0);

    assertEquals(100, answer(0, 0).keyPeak());
  }

  @Test
  void aBurstInOneFrameCountsAsItsMeanOverSixSeconds() {
    run(10, 0);
    run(2, 900);
    run(10, 0);

    assertEquals(300, answer(0, 0).keyPeak());
  }

  @Test
  void theDefaultIsTheLatestLoadAndAnyOtherPeriodCanBeChosen() {
    run(3, 0);
    var before = run(30, 300);
    run(60, 0);
    var after = run(12, 100).union(run(20, 0)).union(run(18, 100));
    run(60, 0);
    run(1, 200); // Too little to be the latest load.
    run(10, 0);

    assertEquals(new Answer(after, 3_000, 100, 100), answer(0, 0));
    assertEquals(9_200 / 12_200.0, period(0, 0).otherLoadShare(), 1e-9);
    assertEquals(new Answer(before, 9_000, 300, 300), answer(0, before.endMillis()));
    assertEquals(
        new Answer(before.union(after), 12_000, 300, 300), answer(before.startMillis(), 0));
    var part = new TimeSpan(before.startMillis() + 3_000, before.startMillis() + 14_000);
    assertEquals(new Answer(part, 3_300, 300, 300), answer(part.startMillis(), part.endMillis()));
    assertEquals(period(0, 0).kept(), period(1, Long.MAX_VALUE).span());
  }

  @Test
  void aRunAtAHundredthOfTheEarlierLoadIsTheLatestLoad() {
    run(3, 0);
    run(30, 2_000);
    run(60, 0);
    var scaled = run(30, 20);
    run(10, 0);

    assertEquals(new Answer(scaled, 600, 20, 20), answer(0, 0));
  }

  @Test
  void throttlingIsNeverBackgroundLoad() {
    var throttled = new PeriodFinder.Step(new TimeSpan(1_000, 5_000), 10, true);
    var busy = new PeriodFinder.Step(new TimeSpan(5_000, 10_000), 20_000, false);

    assertEquals(
        new TimeSpan(1_000, 10_000),
        PeriodFinder.find(
            new LoadPeriod.Query(0, 0, 0), List.of(throttled, busy), new TimeSpan(0, 60_000)));
  }

  @Test
  void backgroundLoadIsIdleTimeUnlessItAddsUp() {
    run(100, 1);
    var load = run(20, 200);
    run(100, 1);
    assertEquals(load, period(0, 0).span());

    run(500, 1);
    assertEquals(period(0, 0).kept(), period(0, 0).span());
  }

  @Test
  void aTableHasItsOwnPeriodAndKeysAndADeletedTableHasNone() {
    run(5, 0);
    var first = run(20, 100);
    table = TABLE + 1;
    var second = run(20, 100);
    run(10, 0);

    var own = leader.loadPeriod(new LoadPeriod.Query(0, 0, TABLE + 1));
    assertEquals(second, own.span());
    assertEquals(List.of(TABLE + 1), own.keyPeaks().stream().map(HotKey::id).toList());
    assertEquals(first.union(second), period(0, 0).span());
    test.tables(1);
    assertEquals(first, period(0, 0).span());
  }

  @Test
  void tablesThatDoNotFitIntoAStepAreEstimatedFromTheirSums() {
    test.tables(200);
    run(5, 0);
    long start = test.now;
    for (int second = 0; second < 40; second++) {
      for (int i = 1; i < 200; i++) {
        count(TABLE + i, 1_000 - i);
      }
      run(1, 2_000);
    }
    run(10, 0);

    var whole = usage(period(0, 0).span());
    assertEquals(40 * 801, whole.of(TABLE + 199, "").recent().readUnits());
    assertFalse(whole.estimated());
    var half = usage(new TimeSpan(start, start + 20_000));
    assertEquals(20 * 801, half.of(TABLE + 199, "").recent().readUnits());
    assertTrue(half.estimated());
    for (var step : records(HistoryRecord.UsageStep.class)) {
      assertTrue(step.byKey().containsKey(USAGE_KEY));
      assertTrue(RecordLog.heapBytes(step) <= TestHistory.HEAP_BYTES / 48 / UsageSteps.STEPS_MAX);
    }
  }

  @Test
  void usageWithoutTimesFillsItsStep() {
    run(10, 0);
    test.send(leader, "earlier release", 0, test.report(1, Map.of(TABLE, 100)));
    var step = new TimeSpan(test.now - 5_000, test.now);
    run(5, 0);

    assertEquals(new Answer(step, 100, 20, 0), answer(0, 0));
  }

  @Test
  void aLateReportOfAPausedRouterIsNoPeak() {
    run(10, 0);
    for (int second = 0; second < 20; second++) {
      count(TABLE, 100);
      test.now += 1_000;
    }
    report(test.now - 5_000);
    run(5, 0);

    assertEquals(100, answer(0, 0).peak());
  }

  @Test
  void theHeatMapHasThePeaksOfItsMetric() {
    run(10, 100);
    run(30, 0);

    var grid = leader.heatGrid(60_000, HeatGrid.Metric.LOAD, 0, 32);

    assertEquals(List.of(key(100)), HeatGridCodec.decode(HeatGridCodec.encode(grid)).keyPeaks());
    assertEquals(List.of(), leader.heatGrid(60_000, HeatGrid.Metric.THROTTLED, 0, 32).keyPeaks());
    assertEquals(
        List.of(), leader.heatGrid(60_000, HeatGrid.Metric.LOAD, TABLE + 1, 32).keyPeaks());
    assertEquals(List.of(), leader.heatGrid(10_000, HeatGrid.Metric.LOAD, TABLE, 32).keyPeaks());
  }

  /** Reads one key at a steady rate, and returns the time that this took. */
  private TimeSpan run(int seconds, int unitsPerSecond) {
    long start = test.now;
    for (int i = 0; i < seconds; i++) {
      if (unitsPerSecond > 0) {
        count(table, unitsPerSecond);
      }
      test.now += 1_000;
      if (test.now % 5_000 == 0) {
        report(test.now - 5_000);
      }
      if (test.now % 2_000 == 0) {
        double load = keyLoadFactor * unitsPerSecond;
        test.heat =
            new KeyLoad(
                List.of(new KeyBand(table, 0, 1, (float) load, 0, 0)),
                load == 0 ? List.of() : List.of(key(load)));
        test.updater.runRound(Role.LEADER);
        copier.runRound(followerRole);
      }
    }
    return new TimeSpan(start, test.now);
  }

  private HotKey key(double load) {
    return new HotKey(table, 0, HotKey.Kind.ACCESSED_PARTITION_KEY, KEY, load);
  }

  /** Counts gets during the next second. */
  private void count(int tableId, int gets) {
    var key = new UsageKey(tableId, "");
    long now = test.now + routerSkewMillis;
    var usage = test.report(1, Map.of(tableId, gets)).usage().get(key);
    unreported.merge(key, usage.withActive(new TimeSpan(now, now + 1_000)), Usage::plus);
  }

  /** Sends the reports that the leader lacks, as a router does. */
  private void report(long stepMillis) {
    reports.add(
        new TrafficReport(
            reports.size() + 1, stepMillis + routerSkewMillis, Traffic.NONE, unreported, false));
    unreported.clear();
    while (delivered < reports.size()) {
      var batch =
          new TrafficReport.Batch(
              router,
              delivered,
              test.now + routerSkewMillis,
              reports.subList((int) delivered, reports.size()));
      delivered = leader.accept(TrafficCodec.decode(TrafficCodec.encode(batch)));
    }
  }

  private LoadPeriod period(long fromMillis, long toMillis) {
    return UsageCodec.decode(
        UsageCodec.encode(leader.loadPeriod(new LoadPeriod.Query(fromMillis, toMillis, 0))));
  }

  private ClusterUsage usage(TimeSpan span) {
    return UsageCodec.decode(UsageCodec.encode(leader.usage(span, null, 10_000)));
  }

  private Answer answer(long fromMillis, long toMillis) {
    var period = period(fromMillis, toMillis);
    var usage = usage(period.span()).of(TABLE, "").recent();
    return new Answer(
        period.span(),
        usage.readUnits(),
        usage.peakReadUnits(),
        period.keyPeaks().stream().mapToDouble(HotKey::perSecond).max().orElse(0));
  }

  private <T extends HistoryRecord> List<T> records(Class<T> type) {
    var records = new ArrayList<T>();
    var cursor = HistoryPage.Cursor.START;
    HistoryPage page;
    do {
      page = leader.changesAfter(cursor);
      page.records().stream().filter(type::isInstance).map(type::cast).forEach(records::add);
      cursor = page.next();
    } while (page.more());
    return records;
  }
}
