package dev.stator.control.placement.history;

import dev.stator.model.history.HistoryRecord.UsagePeriod;
import dev.stator.model.history.HistoryRecord.UsageStep;
import dev.stator.model.history.TimeSpan;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.Usage;
import dev.stator.model.history.UsageKey;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Keeps the usage of the busiest tables and indexes in steps of five seconds, so that any period of
 * the last hour can be added up. Each step gets an equal share of the memory. Not thread-safe.
 *
 * <p>{@link UsagePeriods} has the sums of all tables for every ten minutes. Where a table's steps
 * add up to less, some did not fit or an earlier release led, and a share of the sum is used.
 */
final class UsageSteps {

  /** An hour, with the steps that have expired but are not yet removed. */
  static final int STEPS_MAX = 740;

  private static final long STEP_MILLIS = TrafficReport.STEP_MILLIS;
  private static final double ROUNDING_TOLERANCE = 1e-9;

  /** See {@link dev.stator.model.history.ClusterUsage#estimated}. */
  record Sums(Map<UsageKey, Usage> byKey, boolean estimated) {}

  private record PeriodId(UsageKey key, long startMillis) {}

  private final RecordLog log;
  private final long bytesMax;

  UsageSteps(RecordLog log, long bytesMax) {
    this.log = log;
    this.bytesMax = bytesMax;
  }

  static long heapBytes(Map.Entry<UsageKey, Usage> entry) {
    return entry.getKey().heapBytes() + entry.getValue().heapBytes();
  }

  void add(Map<UsageKey, Usage> usage, long startMillis) {
    if (usage.isEmpty()) {
      return;
    }
    var known = log.usageStep(startMillis);
    var all = new HashMap<>(usage);
    if (known != null) {
      known.byKey().forEach((key, earlier) -> all.merge(key, earlier, Usage::plus));
    }
    var busiestFirst =
        all.entrySet().stream()
            .sorted(Comparator.comparingDouble(entry -> -entry.getValue().demand()))
            .toList();
    var kept = new HashMap<UsageKey, Usage>();
    long remaining = bytesMax / STEPS_MAX - RecordLog.ENTRY_BYTES;
    for (var entry : busiestFirst) {
      remaining -= heapBytes(entry);
      if (remaining < 0) {
        break;
      }
      kept.put(entry.getKey(), entry.getValue());
    }
    log.put(new UsageStep(startMillis, kept));
  }

  /** Needed for steps that were copied from a member with more memory. */
  void limit() {
    log.limit(UsageStep.class, bytesMax);
  }

  /** Returns the load of some tables and indexes in each step that has any, oldest first. */
  List<PeriodFinder.Step> loads(Predicate<UsageKey> counts, TimeSpan within) {
    return log.all(UsageStep.class)
        .filter(step ->
            step.startMillis() >= within.startMillis() && step.startMillis() < within.endMillis())
        .sorted(Comparator.comparingLong(UsageStep::startMillis))
        .map(step ->
            step.byKey().entrySet().stream()
                .filter(entry -> counts.test(entry.getKey()))
                .map(Map.Entry::getValue)
                .reduce(Usage.NONE, Usage::plus))
        .filter(usage -> usage.demand() > 0)
        .map(usage ->
            new PeriodFinder.Step(
                usage.active(),
                usage.demand(),
                usage.throttledReads().total() + usage.throttledWrites().total() > 0))
        .toList();
  }

  /** Returns the usage during a span, with its peaks. */
  Sums during(TimeSpan span) {
    var recorded = new HashMap<PeriodId, Double>();
    var inSpan = new HashMap<PeriodId, Usage>();
    for (var step : log.all(UsageStep.class).toList()) {
      step.byKey()
          .forEach((key, usage) -> {
            var id = new PeriodId(key, UsagePeriods.startOf(step.startMillis()));
            recorded.merge(id, usage.demand(), Double::sum);
            if (usage.active().shareIn(span) > 0) {
              inSpan.merge(id, withPeaks(usage.during(span)), Usage::plus);
            }
          });
    }
    var sums = new HashMap<UsageKey, Usage>();
    boolean estimated = false;
    for (var period : log.all(UsagePeriod.class).toList()) {
      if (period.startMillis() == UsagePeriod.TOTAL) {
        continue;
      }
      var id = new PeriodId(period.key(), period.startMillis());
      if (recorded.getOrDefault(id, 0.0) >= (1 - ROUNDING_TOLERANCE) * period.usage().demand()) {
        sums.merge(period.key(), inSpan.getOrDefault(id, Usage.NONE), Usage::plus);
      } else {
        var whole = UsagePeriods.timed(period);
        double share = whole.active().shareIn(span);
        estimated |= share > 0 && share < 1;
        sums.merge(period.key(), whole.during(span), Usage::plus);
      }
    }
    return new Sums(sums, estimated);
  }

  /** The report of a router that was paused covers more than one step. */
  private static Usage withPeaks(Usage step) {
    double seconds = Math.max(STEP_MILLIS, step.active().length().toMillis()) / 1e3;
    return step.withPeaks(step.readUnits() / seconds, step.writeUnits() / seconds);
  }
}
