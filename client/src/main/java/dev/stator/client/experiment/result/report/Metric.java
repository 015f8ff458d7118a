package dev.stator.client.experiment.result.report;

import dev.stator.client.experiment.result.PatternResult;
import dev.stator.runtime.text.Figures;
import java.util.List;
import java.util.function.DoubleFunction;
import java.util.function.ToDoubleFunction;

/**
 * A figure that reports show for each pattern.
 *
 * @param value returns NaN if it was not measured
 */
record Metric(String name, ToDoubleFunction<PatternResult> value, DoubleFunction<String> format) {
  /** Returns the same metrics in the same order for every run. */
  static List<Metric> of(CostEstimate cost) {
    var run = cost.run();
    double factor = run.info().scale() / run.load().seconds();
    double unitsFactor = cost.isMeasured() ? factor : Double.NaN;
    double offeredFactor = run.load().paced() ? factor : Double.NaN;
    return List.of(
        new Metric("Offered/s", each -> each.offered().total() * offeredFactor, Figures::amount),
        new Metric("Sent/s", each -> each.sent().total() * factor, Figures::amount),
        new Metric("Completed/s", each -> each.completed().total() * factor, Figures::amount),
        new Metric(
            "Throttled", each -> each.throttled().total() / each.attempts(), Metric::percent),
        new Metric("Failed", each -> each.failed() / each.sent().total(), Metric::percent),
        latency(50),
        latency(99),
        new Metric("RCU/s", each -> each.totalUnits(false) * unitsFactor, Figures::amount),
        new Metric("WCU/s", each -> each.totalUnits(true) * unitsFactor, Figures::amount),
        new Metric(
            "On demand/month",
            each -> cost.isMeasured() ? cost.of(each.units()).onDemand() : Double.NaN,
            cost::money));
  }

  private static Metric latency(int percentile) {
    return new Metric(
        "p" + percentile,
        each -> {
          var histogram = each.latencies().histogram();
          return histogram.getTotalCount() == 0
              ? Double.NaN
              : (double) histogram.getValueAtPercentile(percentile);
        },
        micros -> Figures.latency(Math.round(micros)));
  }

  private static String percent(double share) {
    return Figures.amount(100 * share) + "%";
  }

  String text(double measured) {
    return Double.isFinite(measured) ? format.apply(measured) : "-";
  }
}
