package dev.stator.control.placement.history;

import static dev.stator.control.placement.history.TestHistory.TABLE;
import static dev.stator.control.placement.history.TestHistory.usage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.placement.history.HistoryUpdater.Role;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.heat.KeyBand;
import dev.stator.model.heat.KeyLoad;
import dev.stator.model.history.ClusterUsage;
import dev.stator.model.history.HeatGrid;
import dev.stator.model.history.HistoryPage;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.Usage;
import dev.stator.model.history.UsageKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LoadHistoryTest {
  private final TestHistory test = new TestHistory();
  private final LoadHistory leader = test.leader;

  @Test
  void everyMemberFreesTheRecordsOfDeletedTables() {
    var follower = test.newMember();
    var updater = test.updater(follower);
    test.tables(1_000);
    var gets = new HashMap<Integer, Integer>();
    for (int i = 0; i < 1_000; i++) {
      gets.put(TABLE + i, 1);
    }
    test.now += 5_000;
    test.send(leader, "a", 0, test.report(1, gets));
    updater.runRound(Role.FOLLOWER);
    long before = follower.heapBytes();

    test.tables(1);
    test.pass(30);
    updater.runRound(Role.FOLLOWER);

    assertEquals(leader.heapBytes(), follower.heapBytes());
    assertTrue(follower.heapBytes() < before / 50, follower.heapBytes() + " of " + before);
    assertEquals(1, usage(follower).of(TABLE, "").total().reads());
  }

  @Test
  void aFollowerWithAnOlderMapKeepsTheRecordsOfTablesThatItDoesNotKnow() {
    var follower = new LoadHistory(() -> ClusterImage.EMPTY, test.clock, TestHistory.HEAP_BYTES);
    var updater =
        new HistoryUpdater(
            follower, () -> ClusterImage.EMPTY, () -> null, leader::changesAfter, test.clock);
    test.now += 5_000;
    test.send(leader, "a", 0, test.report(1, Map.of(TABLE, 100)));
    updater.runRound(Role.FOLLOWER);

    test.pass(30);
    updater.runRound(Role.FOLLOWER);

    assertEquals(100, usage(follower).of(TABLE, "").total().reads());
  }

  @Test
  void theRoutersOfAStepAreAddedOnceEvenIfAClockIsWrong() {
    test.now += 5_000;
    var report = test.report(1, Map.of(TABLE, 100));
    assertEquals(1, test.send(leader, "a", 0, report));
    assertEquals(1, test.send(leader, "a", 0, report));
    test.now -= 600_000;
    var late =
        new TrafficReport.Batch("b", 0, test.now, List.of(test.report(1, Map.of(TABLE, 50))));
    test.now += 600_000;
    leader.accept(late);
    test.now += 6_000;

    var series = leader.series(10_000).series();

    assertEquals(List.of(30.0, Double.NaN), series.get("reads"));
    assertEquals(List.of(14.0, Double.NaN), series.get("provisionedReadUnits"));
    assertEquals(1, series.get("readP99").getFirst(), 0.25);
    assertEquals(Double.NaN, series.get("writeP99").getFirst());
    assertEquals(150, usage(leader).of(TABLE, "").total().reads());
    assertEquals(30, usage(leader).of(TABLE, "").total().peakReadUnits());
    assertEquals(180, leader.series(Long.MAX_VALUE).steps());
  }

  @Test
  void recentUsageEndsAfterAnHourAndTotalsEndWithTheTable() {
    test.now += 5_000;
    test.send(leader, "a", 0, test.report(1, Map.of(TABLE, 100, TABLE + 1, 1)));
    test.pass(2_900);
    assertEquals(100, usage(leader).of(TABLE, "").recent().reads());
    assertEquals(
        Set.of(new UsageKey(TABLE + 1, "")),
        leader.usage(null, new UsageKey(TABLE, ""), 5).byKey().keySet());

    test.addIndex("new");
    test.pass(2);
    long added = test.now;
    test.pass(900);

    var usage = usage(leader);
    assertEquals(Usage.NONE, usage.of(TABLE, "").recent());
    assertEquals(100, usage.of(TABLE, "").total().reads());
    assertEquals(ClusterUsage.Periods.NONE, usage.of(TABLE + 1, ""));
    assertEquals(added, usage.of(TABLE, "new").addedMillis());
    assertTrue(leader.heapBytes() < 1_000, leader.heapBytes() + " bytes");
  }

  @Test
  void aReadOfANewIndexCountsIfItArrivesBeforeTheNextRound() {
    test.pass(6);
    test.addIndex("new");
    var read = test.report(1, Map.of(TABLE, 1));
    var ofIndex = Map.of(new UsageKey(TABLE, "new"), read.usage().get(new UsageKey(TABLE, "")));
    test.send(
        leader, "a", 0, new TrafficReport(1, read.startMillis(), read.traffic(), ofIndex, false));
    test.pass(2);

    assertEquals(1, usage(leader).of(TABLE, "new").total().reads());
  }

  @Test
  void missingReportsCountAsDroppedUsageUnlessMeasurementBeganAfterThem() {
    var beforeMeasurement = test.report(50, Map.of(TABLE, 1));
    test.send(leader, "a", 0, beforeMeasurement);
    test.now += 5_000;
    test.send(leader, "a", 50, test.report(51, Map.of(TABLE, 1)));
    assertEquals(0, usage(leader).droppedMillis());

    test.now += 10_000;
    test.send(leader, "a", 51, test.report(53, Map.of(TABLE, 1)));
    assertEquals(test.now, usage(leader).droppedMillis());

    test.now += 5_000;
    var expired = test.report(54, Map.of(TABLE, 1));
    long end = test.now;
    test.now += LoadHistory.PERIOD_MILLIS;
    test.send(leader, "a", 53, expired);
    assertEquals(end, usage(leader).droppedMillis());
  }

  /** Copying its own records would make them changes again, so the pages would never end. */
  @Test
  void aMemberThatIsElectedDuringItsCallDoesNotCopyFromItself() {
    for (int i = 1; i <= 720; i++) {
      test.now += 5_000;
      test.send(leader, "a", i - 1, test.report(i, Map.of(TABLE, 1)));
    }
    assertTrue(leader.changesAfter(HistoryPage.Cursor.START).more());
    var calls = new AtomicInteger();
    var updater =
        new HistoryUpdater(
            leader,
            () -> test.image,
            () -> null,
            cursor -> {
              assertTrue(calls.incrementAndGet() < 100, "The copy does not end");
              return leader.changesAfter(cursor);
            },
            test.clock);

    updater.runRound(Role.FOLLOWER);

    assertEquals(1, calls.get());
  }

  @Test
  void tenThousandBusyTablesStayWithinTheLimitAndTheBusiestIsExact() {
    test.tables(10_000);
    var gets = new HashMap<Integer, Integer>();
    for (int i = 0; i < 10_000; i++) {
      gets.put(TABLE + i, i == 5_000 ? 1_000 : 1);
    }
    for (int i = 1; i <= 2; i++) {
      test.now += 600_000;
      leader.accept(new TrafficReport.Batch("a", i - 1, test.now, List.of(test.report(i, gets))));
    }

    assertTrue(leader.heapBytes() < TestHistory.HEAP_BYTES / 10, leader.heapBytes() + " bytes");
    var usage = leader.usage(null, null, 10_000);
    assertEquals(2_000, usage.of(TABLE + 5_000, "").total().reads());
    assertEquals(test.now, usage.droppedMillis());
  }

  @Test
  void aFollowerCopiesOnlyChangesAndAsLeaderAsksForWhatItLacks() {
    var follower = test.newMember();
    var copier = test.updater(follower);
    var bands = new ArrayList<KeyBand>();
    for (int i = 0; i < 130; i++) {
      bands.add(new KeyBand(TABLE, i, i + 1, 9, 0, 0));
    }
    test.heat = new KeyLoad(bands, List.of());
    test.pass(400); // More than one page.
    test.send(leader, "a", 0, test.report(1, Map.of(TABLE, 100)));
    copier.runRound(Role.FOLLOWER);
    test.recordsCopied = 0;
    test.pass(2);
    copier.runRound(Role.FOLLOWER);

    assertEquals(1, test.recordsCopied);
    assertEquals(leader.series(60_000), follower.series(60_000));
    assertEquals(usage(leader), usage(follower));
    assertEquals(
        leader.heatGrid(300_000, HeatGrid.Metric.LOAD, 0, 32),
        follower.heatGrid(300_000, HeatGrid.Metric.LOAD, 0, 32));

    test.now += 5_000;
    var notCopied = test.report(2, Map.of(TABLE, 10));
    test.send(leader, "a", 1, notCopied);
    test.now += 5_000;
    var next = test.report(3, Map.of(TABLE, 1));
    assertEquals(1, test.send(follower, "a", 2, next));
    assertEquals(3, test.send(follower, "a", 1, notCopied, next));
    assertEquals(111, usage(follower).of(TABLE, "").total().reads());
  }
}
