package dev.stator.client.experiment.result.report;

import dev.stator.admin.advisor.cost.CostModel;
import dev.stator.admin.advisor.cost.MonthlyCost;
import dev.stator.admin.advisor.cost.Prices;
import dev.stator.admin.advisor.cost.Workload;
import dev.stator.client.experiment.result.ConsumedUnits;
import dev.stator.client.experiment.result.Resource;
import dev.stator.client.experiment.result.RunResult;
import dev.stator.client.experiment.result.TimeSeries;
import dev.stator.runtime.text.Figures;
import java.util.List;

/** The monthly cost of the units that a run consumed, at full scale. */
record CostEstimate(RunResult run, Prices prices) {
  /** A peak is the mean of this period, because single seconds of a scaled load vary widely. */
  private static final double PEAK_SECONDS = 5;

  static double peakSeconds(RunResult run) {
    return Math.clamp(run.load().seconds(), 1, PEAK_SECONDS);
  }

  boolean isMeasured() {
    return run.load().patterns().stream().anyMatch(pattern -> !pattern.units().isEmpty());
  }

  MonthlyCost total() {
    return of(run.load().total().units());
  }

  MonthlyCost of(List<ConsumedUnits> units) {
    return units.stream()
        .map(ConsumedUnits::resource)
        .distinct()
        .map(resource ->
            new CostModel(prices)
                .monthly(
                    new Workload(
                        rates(units, resource, false),
                        rates(units, resource, true),
                        /* bytes= */ 0,
                        /* rows= */ 0,
                        run.load().infrequentAccessTables().contains(resource.table()),
                        /* pitr= */ false)))
        .reduce(MonthlyCost.ZERO, MonthlyCost::plus);
  }

  /** Returns units per second. */
  Workload.Units rates(List<ConsumedUnits> units, Resource resource, boolean write) {
    var series =
        TimeSeries.sum(
            units.stream()
                .filter(each -> each.resource().equals(resource) && each.write() == write)
                .map(ConsumedUnits::units));
    double scale = run.info().scale();
    return new Workload.Units(
        series.total() / run.load().seconds() * scale, series.peakRate(peakSeconds(run)) * scale);
  }

  String money(double amount) {
    return Figures.format(amount < 100 ? "%,.2f %s" : "%,.0f %s", amount, prices.currency());
  }

  String summary() {
    if (!isMeasured()) {
      return "The cost is not known, because no response had ConsumedCapacity.";
    }
    var cost = total();
    return "Monthly cost: %s on demand, %s with auto scaling, %s provisioned for the peak."
        .formatted(
            money(cost.onDemand()), money(cost.autoScaled()), money(cost.provisionedForPeak()));
  }

  String assumptions() {
    return "The cost assumes this run's mean load all month, at %s prices of %s. It omits storage, failed conditions, and operations that did not complete."
        .formatted(prices.region(), prices.date());
  }
}
