package dev.stator.control.placement.history;

import dev.stator.model.history.HistoryRecord.TableStep;
import dev.stator.model.history.HistoryRecord.TableStepsDropped;
import dev.stator.model.history.LatencyHistogram;
import dev.stator.model.history.RecentThrottles;
import dev.stator.model.history.TableSeries;
import dev.stator.model.history.Throttles;
import dev.stator.model.history.Traffic;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.Usage;
import dev.stator.model.history.UsageKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the traffic of each table and index in steps of five seconds for five minutes, and in steps
 * of a minute for an hour. Near its memory limit it records only the busiest ones. Not thread-safe.
 */
final class TableSteps {
  private static final long FINE_MILLIS = TrafficReport.STEP_MILLIS;
  private static final long COARSE_MILLIS = Duration.ofMinutes(1).toMillis();
  private static final long FINE_PERIOD_MILLIS = Duration.ofMinutes(5).toMillis();

  private static final long THROTTLES_PERIOD_MILLIS = 2 * FINE_MILLIS;
  private static final int THROTTLED_KEYS_MAX = 1_000;

  /** The memory of a table that has reads and writes in every step. */
  private static final long BUSY_TABLE_BYTES = 128 << 10;

  private static final Comparator<Traffic> BUSIEST_FIRST =
      Comparator.comparingDouble(traffic ->
          -((double) traffic.requests() + traffic.reads().units() + traffic.writes().units()));

  private final RecordLog log;
  private final TrafficSteps cluster;
  private final long bytesMax;

  TableSteps(RecordLog log, TrafficSteps cluster, long bytesMax) {
    this.log = log;
    this.cluster = cluster;
    this.bytesMax = bytesMax;
  }

  void add(TrafficReport report, long startMillis, long nowMillis) {
    boolean dropped =
        report.usageDropped() || (!report.tables().complete() && report.traffic().requests() > 0);
    var ranked =
        byKey(report).entrySet().stream()
            .sorted(Map.Entry.comparingByValue(BUSIEST_FIRST))
            .toList();
    for (int rank = 0; rank < ranked.size(); rank++) {
      if (rank >= bytesMax / BUSY_TABLE_BYTES && log.bytes(TableStep.class) > bytesMax / 4 * 3) {
        dropped = true;
        break;
      }
      var entry = ranked.get(rank);
      addStep(entry.getKey(), startMillis, FINE_MILLIS, entry.getValue());
      addStep(
          entry.getKey(),
          startMillis / COARSE_MILLIS * COARSE_MILLIS,
          COARSE_MILLIS,
          entry.getValue());
    }
    if (dropped) {
      log.put(new TableStepsDropped(nowMillis));
    }
    limit(nowMillis);
  }

  private static Map<UsageKey, Traffic> byKey(TrafficReport report) {
    var all = new HashMap<UsageKey, Traffic>();
    report
        .tables()
        .byTableId()
        .forEach((tableId, traffic) -> all.put(new UsageKey(tableId, ""), traffic));
    report
        .usage()
        .forEach((key, usage) -> {
          var throttles = usage.throttledReads().plus(usage.throttledWrites());
          all.merge(
              key,
              Traffic.consumed(usage.readUnits(), usage.writeUnits(), throttles, usage.cache(), 0),
              Traffic::plus);
          if (!key.index().isEmpty()) {
            all.merge(key, indexRequests(usage), Traffic::plus);
          }
        });
    return all;
  }

  /**
   * Routers count requests only by table. An index's are its reads and the writes that change it.
   */
  private static Traffic indexRequests(Usage usage) {
    long writes = usage.write().count();
    return new Traffic(
        usage.reads() + writes,
        new Traffic.Items(usage.reads(), 0, LatencyHistogram.EMPTY),
        new Traffic.Items(writes, 0, LatencyHistogram.EMPTY),
        0,
        0,
        0,
        Throttles.NONE);
  }

  private void addStep(UsageKey key, long startMillis, long lengthMillis, Traffic traffic) {
    var known = log.tableStep(key, startMillis, lengthMillis);
    log.put(
        new TableStep(
            key,
            startMillis,
            lengthMillis,
            known == null ? traffic : known.traffic().plus(traffic)));
  }

  /** Drops the oldest steps. */
  void limit(long nowMillis) {
    if (log.bytes(TableStep.class) > bytesMax) {
      log.limit(TableStep.class, bytesMax / 10 * 9);
      log.put(new TableStepsDropped(nowMillis));
    }
  }

  void expire(long nowMillis) {
    log.removeIf(
        TableStep.class,
        step -> {
          long keptMillis =
              step.lengthMillis() == FINE_MILLIS ? FINE_PERIOD_MILLIS : LoadHistory.PERIOD_MILLIS;
          return step.startMillis() < nowMillis - keptMillis - 2 * step.lengthMillis()
              || step.startMillis() > nowMillis + COARSE_MILLIS;
        });
  }

  /**
   * @param key the table or index whose series are returned
   * @param indexes the names of all indexes of the table
   */
  TableSeries series(UsageKey key, List<String> indexes, long periodMillis, long nowMillis) {
    var window =
        SeriesWindow.of(
            periodMillis,
            periodMillis <= FINE_PERIOD_MILLIS ? FINE_MILLIS : COARSE_MILLIS,
            nowMillis);
    var dropped = log.tableStepsDropped();
    long droppedMillis = dropped == null ? 0 : dropped.millis();
    var series =
        cluster.seriesOfPart(
            window,
            at -> {
              var step = log.tableStep(key, at, window.stepMillis());
              if (step != null) {
                return step.traffic();
              }
              return at > droppedMillis ? Traffic.NONE : null; // A dropped step must not look idle.
            });
    var totals = new HashMap<String, Traffic>();
    Stream.concat(Stream.of(""), indexes.stream())
        .forEach(index -> totals.put(index, total(new UsageKey(key.tableId(), index), window)));
    return new TableSeries(series, totals, droppedMillis < window.startMillis());
  }

  RecentThrottles recentThrottles(long nowMillis) {
    var window = SeriesWindow.of(THROTTLES_PERIOD_MILLIS, FINE_MILLIS, nowMillis);
    var all =
        log.all(TableStep.class)
            .filter(step ->
                step.lengthMillis() == FINE_MILLIS
                    && step.startMillis() >= window.startMillis()
                    && step.startMillis() < window.endMillis()
                    && step.traffic().throttles().total() > 0)
            .collect(
                Collectors.toMap(
                    TableStep::key, step -> step.traffic().throttles(), Throttles::plus));
    return new RecentThrottles(
        THROTTLES_PERIOD_MILLIS,
        all.entrySet().stream()
            .sorted(Comparator.comparingLong(entry -> -entry.getValue().total()))
            .limit(THROTTLED_KEYS_MAX)
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
  }

  private Traffic total(UsageKey key, SeriesWindow window) {
    return window
        .stepStarts()
        .mapToObj(at -> log.tableStep(key, at, window.stepMillis()))
        .filter(Objects::nonNull)
        .map(TableStep::traffic)
        .reduce(Traffic.NONE, Traffic::plus);
  }
}
