package dev.stator.control.placement.history;

import dev.stator.model.history.HistoryRecord.TrafficStep;
import dev.stator.model.history.TimeSeries;
import dev.stator.model.history.Traffic;
import dev.stator.model.history.TrafficReport;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Adds up the routers' traffic by step, and turns it into time series. Not thread-safe. */
final class TrafficSteps {
  private static final long STEP_MILLIS = TrafficReport.STEP_MILLIS;

  /** Consecutive steps. Those without a report do not count towards the seconds. */
  private record Point(Traffic traffic, double seconds, TrafficStep last) {}

  private static final Map<String, ToDoubleFunction<Point>> SERIES =
      Map.ofEntries(
          rate("requests", traffic -> (double) traffic.requests()),
          rate("reads", traffic -> (double) traffic.reads().requests()),
          rate("writes", traffic -> (double) traffic.writes().requests()),
          rate("userErrors", traffic -> (double) traffic.userErrors()),
          rate("systemErrors", traffic -> (double) traffic.systemErrors()),
          rate("throttled", traffic -> (double) traffic.throttled()),
          rate("throttledProvisioned", traffic -> (double) traffic.throttles().provisioned()),
          rate(
              "throttledOnDemandMaximum",
              traffic -> (double) traffic.throttles().onDemandMaximum()),
          rate("throttledKeyRange", traffic -> (double) traffic.throttles().keyRange()),
          rate("throttledOverload", traffic -> (double) traffic.throttles().overload()),
          rate("throttledRouterBusy", traffic -> (double) traffic.throttles().routerBusy()),
          rate("throttledRouterMemory", traffic -> (double) traffic.throttles().routerMemory()),
          rate("throttledNodeBusy", traffic -> (double) traffic.throttles().nodeBusy()),
          rate("throttledIndexLag", traffic -> (double) traffic.throttles().indexLag()),
          rate("throttledDiskFull", traffic -> (double) traffic.throttles().diskFull()),
          rate("readUnits", traffic -> traffic.reads().units()),
          rate("writeUnits", traffic -> traffic.writes().units()),
          level("cacheHitRate", point -> point.traffic.cache().hitRate()),
          level("cacheLag", point -> (double) point.traffic.cacheLagMillis()),
          level("provisionedReadUnits", point -> (double) point.last.provisionedReadUnits()),
          level("provisionedWriteUnits", point -> (double) point.last.provisionedWriteUnits()),
          level("readP50", point -> point.traffic.reads().latency().quantileMillis(0.5)),
          level("readP99", point -> point.traffic.reads().latency().quantileMillis(0.99)),
          level("writeP50", point -> point.traffic.writes().latency().quantileMillis(0.5)),
          level("writeP99", point -> point.traffic.writes().latency().quantileMillis(0.99)));

  private static final Set<String> CLUSTER_ONLY =
      Set.of("cacheLag", "provisionedReadUnits", "provisionedWriteUnits");

  private final RecordLog log;

  TrafficSteps(RecordLog log) {
    this.log = log;
  }

  private static Map.Entry<String, ToDoubleFunction<Point>> rate(
      String name, ToDoubleFunction<Traffic> count) {
    return level(name, point -> count.applyAsDouble(point.traffic) / point.seconds);
  }

  private static Map.Entry<String, ToDoubleFunction<Point>> level(
      String name, ToDoubleFunction<Point> value) {
    return Map.entry(name, value);
  }

  void add(long startMillis, Traffic traffic, ProvisionedCapacity.Units provisioned) {
    var known = log.step(startMillis);
    var sum = known == null ? traffic : known.traffic().plus(traffic);
    log.put(new TrafficStep(startMillis, sum, provisioned.read(), provisioned.write()));
  }

  TimeSeries series(long periodMillis, long nowMillis) {
    var window = SeriesWindow.of(periodMillis, STEP_MILLIS, nowMillis);
    return window.series(SERIES, at -> point(at, at + window.stepMillis()));
  }

  /**
   * Returns the series of a part of the traffic, such as that of one table.
   *
   * @param partAt returns the part in the step with a start time, or null if it is unknown
   */
  TimeSeries seriesOfPart(SeriesWindow window, LongFunction<@Nullable Traffic> partAt) {
    var definitions = new HashMap<>(SERIES);
    definitions.keySet().removeAll(CLUSTER_ONLY);
    return window.series(
        definitions,
        at -> {
          var all = point(at, at + window.stepMillis());
          var part = partAt.apply(at);
          return all == null || part == null ? null : new Point(part, all.seconds, all.last);
        });
  }

  private @Nullable Point point(long startMillis, long endMillis) {
    var sum = Traffic.NONE;
    double seconds = 0;
    TrafficStep last = null;
    for (long at = startMillis; at < endMillis; at += STEP_MILLIS) {
      var step = log.step(at);
      if (step != null) {
        sum = sum.plus(step.traffic());
        seconds += STEP_MILLIS / 1e3;
        last = step;
      }
    }
    return last == null ? null : new Point(sum, seconds, last);
  }
}
