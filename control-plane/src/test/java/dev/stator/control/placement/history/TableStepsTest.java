package dev.stator.control.placement.history;

import static dev.stator.control.placement.history.TestHistory.TABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.history.TableSeries;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.UsageKey;
import dev.stator.proto.history.TrafficCodec;
import dev.stator.proto.history.UsageCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class TableStepsTest {
  private final TestHistory test = new TestHistory();

  private static TableSeries read(LoadHistory member, int tableId, int minutes) {
    return TrafficCodec.decode(
        TrafficCodec.encode(member.tableSeries(new UsageKey(tableId, ""), minutes * 60_000L)));
  }

  private static List<Double> last(TableSeries table, String name, int count) {
    var values = Objects.requireNonNull(table.series().series().get(name));
    return values.subList(values.size() - count, values.size());
  }

  @Test
  void aTableHasOnlyItsOwnTrafficFromAllRoutersAlsoOnAFollower() {
    test.now += 5_000;
    test.send(test.leader, "a", 0, test.report(1, Map.of(TABLE, 10, TABLE + 1, 500)));
    test.send(test.leader, "b", 0, test.report(1, Map.of(TABLE, 5)));
    test.now += 5_000;
    test.send(test.leader, "a", 1, test.report(2, Map.of(TABLE + 1, 500)));
    test.now += 7_000;
    var follower = test.newMember();
    test.updater(follower).runRound(HistoryUpdater.Role.FOLLOWER);

    var table = read(follower, TABLE, 5);
    assertEquals(List.of(3.0, 0.0, Double.NaN), last(table, "reads", 3), "busy, idle, no report");
    assertEquals(3.0, last(table, "readUnits", 3).getFirst());
    assertEquals(1.0, last(table, "readP99", 3).getFirst(), 0.25);
    assertFalse(table.series().series().containsKey("provisionedReadUnits"), "that of all tables");
    assertTrue(table.complete());

    test.now += 600_000;
    test.pass(2);
    var hour = read(test.leader, TABLE, 60);
    assertEquals(1.5, last(hour, "reads", 10).getFirst(), "the mean of the two reported steps");
    assertEquals(15, Objects.requireNonNull(hour.totals().get("")).requests());
  }

  @Test
  void recentThrottlesCoverTheLastTwoStepsOfThrottledTables() {
    for (int i = 1; i <= 3; i++) {
      test.now += 5_000;
      var report = test.report(i, Map.of(TABLE, 10, TABLE + 1, 10));
      var batch =
          TrafficCodec.encode(new TrafficReport.Batch("a", i - 1, test.now, List.of(report)))
              .toBuilder();
      for (var usage : batch.getReportsBuilder(0).getUsageBuilderList()) {
        if (usage.getKey().getTableId() == TABLE) {
          usage.getUsageBuilder().getThrottledWritesBuilder().setNodeBusy(10L * i);
        }
      }
      test.leader.accept(TrafficCodec.decode(batch.build()));
    }
    test.now += 1_000;

    var recent = UsageCodec.decode(UsageCodec.encode(test.leader.recentThrottles()));
    assertEquals(10_000, recent.periodMillis());
    assertEquals(1, recent.byKey().size());
    assertEquals(50, recent.byKey().get(new UsageKey(TABLE, "")).nodeBusy());
    assertEquals(List.of(6.0), last(read(test.leader, TABLE, 5), "throttledNodeBusy", 1));
    test.now += 10_000;
    assertEquals(Map.of(), test.leader.recentThrottles().byKey());
  }

  @Test
  void atTheMemoryLimitTheBusiestTableIsExactAndOthersHaveGaps() {
    var gets = new HashMap<Integer, Integer>();
    for (int i = 0; i < 5_000; i++) {
      gets.put(TABLE + i, i == 4_000 ? 1_000 : i == 7 ? 1 : 2);
    }
    test.tables(5_000);
    for (int i = 1; i <= 3; i++) {
      test.now += 5_000;
      test.send(test.leader, "a", i - 1, test.report(i, gets));
    }
    test.now += 1_000;

    assertEquals(
        List.of(200.0, 200.0, 200.0), last(read(test.leader, TABLE + 4_000, 5), "reads", 3));
    var dropped = read(test.leader, TABLE + 7, 5);
    assertEquals(List.of(Double.NaN), last(dropped, "reads", 1));
    assertFalse(dropped.complete());
  }

  @Test
  void aRouterOfAnEarlierReleaseMakesTheSeriesIncomplete() {
    test.now += 5_000;
    var report =
        TrafficCodec.encode(
            new TrafficReport.Batch("a", 0, test.now, List.of(test.report(1, Map.of(TABLE, 10)))))
            .toBuilder();
    report.getReportsBuilder(0).clearTables().clearTablesComplete();
    test.leader.accept(TrafficCodec.decode(report.build()));

    assertFalse(read(test.leader, TABLE, 5).complete());
  }
}
