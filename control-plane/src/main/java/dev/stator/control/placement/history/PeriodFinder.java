package dev.stator.control.placement.history;

import dev.stator.model.history.LoadPeriod;
import dev.stator.model.history.TimeSpan;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the ends of a period that a query leaves open. The default is the latest interval of
 * continuous load, so idle time before and after a load test does not lower its rates.
 */
final class PeriodFinder {

  /** A pause of this length ends an interval. A failover is shorter. */
  private static final long PAUSE_MILLIS_MIN = 30_000;

  /** A step with less than this share of the busiest step's load is background load. */
  private static final double BACKGROUND_STEP_SHARE = 0.02;

  /** Background load counts as idle time only up to this share of all load. */
  private static final double BACKGROUND_TOTAL_SHARE = 0.1;

  /** An interval with less than this share of the largest one's load is skipped. */
  private static final double INTERVAL_SHARE_MIN = 0.05;

  /**
   * A run at a larger scale is small too. It counts if it has this length and load, between idle
   * times.
   */
  private static final long RUN_MILLIS_MIN = 10_000;

  private static final double RUN_DEMAND_MIN = 100;

  /**
   * @param demand see {@link dev.stator.model.history.Usage#demand}
   */
  record Step(TimeSpan active, double demand, boolean throttled) {}

  private PeriodFinder() {}

  /**
   * @param steps oldest first
   */
  static TimeSpan find(LoadPeriod.Query query, List<Step> steps, TimeSpan kept) {
    var limits =
        new TimeSpan(query.fromMillis(), query.toMillis() == 0 ? Long.MAX_VALUE : query.toMillis());
    var candidates =
        latestRun(steps.stream().filter(step -> step.active.shareIn(limits) > 0).toList());
    var intervals = atLeast(INTERVAL_SHARE_MIN, intervals(withoutBackground(candidates)));
    if (intervals.isEmpty()) {
      return kept.intersection(limits);
    }
    var latest = intervals.getLast().active;
    long start = query.fromMillis() == 0 ? latest.startMillis() : query.fromMillis();
    return new TimeSpan(
        Math.max(start, kept.startMillis()),
        query.toMillis() == 0 ? latest.endMillis() : Math.min(query.toMillis(), kept.endMillis()));
  }

  /** Returns the share of the load that lies outside a span. */
  static double shareOutside(List<Step> steps, TimeSpan span) {
    double outside =
        steps.stream().mapToDouble(step -> step.demand * (1 - step.active.shareIn(span))).sum();
    return steps.isEmpty() ? 0 : outside / total(steps);
  }

  /**
   * Returns the steps of the latest load between idle times, so that a larger one cannot hide it.
   */
  private static List<Step> latestRun(List<Step> steps) {
    var runs = intervals(steps);
    var large = atLeast(INTERVAL_SHARE_MIN, runs);
    for (var run : runs.reversed()) {
      if (large.contains(run)
          || (run.demand >= RUN_DEMAND_MIN && run.active.length().toMillis() >= RUN_MILLIS_MIN)) {
        return steps.stream()
            .filter(step -> run.active.union(step.active).equals(run.active))
            .toList();
      }
    }
    return steps;
  }

  private static List<Step> intervals(List<Step> steps) {
    var intervals = new ArrayList<Step>();
    for (var step : steps) {
      if (!intervals.isEmpty()
          && step.active.startMillis() - intervals.getLast().active.endMillis()
              < PAUSE_MILLIS_MIN) {
        var last = intervals.removeLast();
        intervals.add(
            new Step(
                last.active.union(step.active),
                last.demand + step.demand,
                last.throttled || step.throttled));
      } else {
        intervals.add(step);
      }
    }
    return intervals;
  }

  private static List<Step> withoutBackground(List<Step> steps) {
    var busy = atLeast(BACKGROUND_STEP_SHARE, steps);
    return total(busy) >= (1 - BACKGROUND_TOTAL_SHARE) * total(steps) ? busy : steps;
  }

  /** Also keeps the steps with throttling, which the advisor must report. */
  private static List<Step> atLeast(double shareOfLargest, List<Step> steps) {
    double least = shareOfLargest * steps.stream().mapToDouble(Step::demand).max().orElse(0);
    return steps.stream().filter(step -> step.demand >= least || step.throttled).toList();
  }

  private static double total(List<Step> steps) {
    return steps.stream().mapToDouble(Step::demand).sum();
  }
}
