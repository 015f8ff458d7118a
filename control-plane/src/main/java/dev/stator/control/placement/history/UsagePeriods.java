package dev.stator.control.placement.history;

import dev.stator.model.heat.TableLookup;
import dev.stator.model.history.ClusterUsage;
import dev.stator.model.history.ClusterUsage.Periods;
import dev.stator.model.history.HistoryPage;
import dev.stator.model.history.HistoryRecord.IndexAdded;
import dev.stator.model.history.HistoryRecord.UsagePeriod;
import dev.stator.model.history.HistoryRecord.UsageStep;
import dev.stator.model.history.TimeSpan;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.Usage;
import dev.stator.model.history.UsageKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Adds up the usage of each table and index, in total and in periods of ten minutes. At its memory
 * limit it discards the least used ones. Not thread-safe.
 */
final class UsagePeriods {
  private static final long PERIOD_MILLIS = Duration.ofMinutes(10).toMillis();
  private static final int RECENT_PERIODS = 6;
  private static final double STEP_SECONDS = TrafficReport.STEP_MILLIS / 1e3;

  private record Units(double read, double write) {
    Units plus(Units other) {
      return new Units(read + other.read, write + other.write);
    }
  }

  private final RecordLog log;
  private final Supplier<TableLookup> tables;
  private final long bytesMax;

  /** The units of all routers in the latest step, from which the peaks follow. */
  private Map<UsageKey, Units> stepUnits = new HashMap<>();

  private long stepMillis;
  private long sinceMillis;
  private long droppedMillis;

  UsagePeriods(RecordLog log, Supplier<TableLookup> tables, long bytesMax) {
    this.log = log;
    this.tables = tables;
    this.bytesMax = bytesMax;
  }

  /** Returns the start of the period that includes a time. */
  static long startOf(long millis) {
    return millis / PERIOD_MILLIS * PERIOD_MILLIS;
  }

  /** Returns a period's usage with its times, which a leader of an earlier release omits. */
  static Usage timed(UsagePeriod period) {
    var whole = new TimeSpan(period.startMillis(), period.startMillis() + PERIOD_MILLIS);
    return period.usage().active().isEmpty() ? period.usage().withActive(whole) : period.usage();
  }

  /** Returns the start of the oldest step that the periods include. */
  long keptSinceMillis(long nowMillis) {
    long firstStep = sinceMillis / TrafficReport.STEP_MILLIS * TrafficReport.STEP_MILLIS;
    return Math.max(firstStep, recentStart(nowMillis));
  }

  long sinceMillis() {
    return sinceMillis;
  }

  long droppedMillis() {
    return droppedMillis;
  }

  /** Begins measurement, unless it has begun here or on a member that this one copied. */
  void begin(long nowMillis) {
    sinceMillis = sinceMillis == 0 ? nowMillis : sinceMillis;
  }

  /** Adopts the leader's times. If its measurement began anew, the usage here no longer fits. */
  void follow(HistoryPage page) {
    if (page.sinceMillis() != sinceMillis) {
      log.removeIf(UsagePeriod.class, _ -> true);
      log.removeIf(UsageStep.class, _ -> true);
      sinceMillis = page.sinceMillis();
      droppedMillis = 0;
    }
    droppedMillis = Math.max(droppedMillis, page.droppedMillis());
  }

  /** Records that reports up to this time are missing, unless measurement began after it. */
  void missingUntil(long millis) {
    if (millis > sinceMillis) {
      droppedMillis = Math.max(droppedMillis, millis);
    }
  }

  void add(TrafficReport report, long startMillis, long nowMillis) {
    if (startMillis > stepMillis) {
      stepMillis = startMillis;
      stepUnits = new HashMap<>();
    }
    if (report.usageDropped()) {
      droppedMillis = nowMillis;
    }
    report
        .usage()
        .forEach((key, usage) -> {
          var own = new Units(usage.readUnits(), usage.writeUnits());
          var all = startMillis == stepMillis ? stepUnits.merge(key, own, Units::plus) : own;
          var withPeaks = usage.withPeaks(all.read / STEP_SECONDS, all.write / STEP_SECONDS);
          add(key, UsagePeriod.TOTAL, withPeaks);
          add(key, startOf(startMillis), withPeaks);
          limit(nowMillis);
        });
  }

  private void add(UsageKey key, long startMillis, Usage usage) {
    var known = log.usage(key, startMillis);
    log.put(new UsagePeriod(key, startMillis, known == null ? usage : known.usage().plus(usage)));
  }

  /** Frees a fifth of the memory at a time, so that the sorting is rare. */
  void limit(long nowMillis) {
    if (log.bytes(UsagePeriod.class) <= bytesMax) {
      return;
    }
    removeDeleted();
    while (log.bytes(UsagePeriod.class) > 0.8 * (double) bytesMax) {
      var units =
          log.all(UsagePeriod.class)
              .collect(
                  Collectors.toMap(
                      UsagePeriod::key,
                      period -> period.usage().readUnits() + period.usage().writeUnits(),
                      Math::max));
      var leastUsed = new HashSet<UsageKey>();
      units.entrySet().stream()
          .sorted(Comparator.comparingDouble(Map.Entry::getValue))
          .limit(1 + units.size() / 4)
          .forEach(entry -> leastUsed.add(entry.getKey()));
      log.removeIf(UsagePeriod.class, period -> leastUsed.contains(period.key()));
      stepUnits.keySet().removeAll(leastUsed);
      droppedMillis = nowMillis;
    }
  }

  void expire(long nowMillis) {
    long oldest = recentStart(nowMillis);
    log.removeIf(
        UsagePeriod.class,
        period ->
            period.startMillis() != UsagePeriod.TOTAL
                && (period.startMillis() < oldest
                    || period.startMillis() > nowMillis + PERIOD_MILLIS));
    if (Math.max(stepMillis, Math.max(sinceMillis, droppedMillis)) > nowMillis + PERIOD_MILLIS) {
      // The clock has gone back.
      stepMillis = 0;
      sinceMillis = Math.min(sinceMillis, nowMillis);
      droppedMillis = nowMillis;
    }
  }

  void removeDeleted() {
    var lookup = tables.get();
    log.removeIf(UsagePeriod.class, period -> !exists(lookup, period.key()));
    log.removeIf(IndexAdded.class, added -> !exists(lookup, added.key()));
  }

  static boolean exists(TableLookup lookup, UsageKey key) {
    var table = lookup.table(key.tableId());
    return table != null
        && (key.index().isEmpty()
            || table.schema().indexes().stream()
                .anyMatch(index -> index.name().equals(key.index())));
  }

  private static long recentStart(long nowMillis) {
    return (nowMillis / PERIOD_MILLIS - (RECENT_PERIODS - 1)) * PERIOD_MILLIS;
  }

  /** Returns the sums of the periods of the last hour. */
  UsageSteps.Sums lastHour(long nowMillis) {
    return new UsageSteps.Sums(
        log.all(UsagePeriod.class)
            .filter(period -> period.startMillis() >= recentStart(nowMillis))
            .collect(Collectors.toMap(UsagePeriod::key, UsagePeriod::usage, Usage::plus)),
        false);
  }

  /** Returns the first {@code limit} tables and indexes after a key, or from the start. */
  ClusterUsage page(
      UsageSteps.Sums recent,
      long recentStart,
      @Nullable UsageKey after,
      int limit,
      long nowMillis) {
    var all = new TreeMap<UsageKey, Periods>();
    log.all(IndexAdded.class)
        .forEach(
            added -> all.put(added.key(), new Periods(Usage.NONE, Usage.NONE, added.millis())));
    log.all(UsagePeriod.class)
        .forEach(period -> {
          var known = all.getOrDefault(period.key(), Periods.NONE);

          var total = period.startMillis() == UsagePeriod.TOTAL ? period.usage() : known.total();
          all.put(
              period.key(),
              new Periods(
                  recent.byKey().getOrDefault(period.key(), Usage.NONE),
                  total,
                  known.addedMillis()));
        });
    var page =
        (after == null ? all : all.tailMap(after, /* inclusive= */ false))
            .entrySet().stream()
                .limit(limit)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    return new ClusterUsage(
        sinceMillis,
        Math.max(sinceMillis, recentStart),
        nowMillis,
        droppedMillis,
        recent.estimated(),
        page);
  }
}
