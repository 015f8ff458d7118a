package dev.stator.admin.advisor;

import dev.stator.admin.advisor.Finding.Severity;
import dev.stator.admin.advisor.cost.Workload;
import dev.stator.model.definition.ReadWriteUnits;
import dev.stator.model.history.Throttles;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Finds tables and global indexes whose peak exceeded their capacity without being throttled, as
 * happens when limits are not enforced.
 */
final class CapacityRule {

  /** DynamoDB keeps up to this much unused provisioned capacity for bursts. */
  private static final int BURST_SECONDS = 300;

  /** With fewer requests, a scaled peak depends on single ones. */
  private static final int RELIABLE_REQUESTS_MIN = 30;

  private enum Limit {
    PROVISIONED(ThrottleCause.PROVISIONED, "provisioned capacity"),
    ON_DEMAND_MAXIMUM(ThrottleCause.ON_DEMAND_MAXIMUM, "on-demand maximum"),
    WARM(ThrottleCause.KEY_RANGE, "warm throughput");

    private final ThrottleCause cause;
    private final String noun;

    Limit(ThrottleCause cause, String noun) {
      this.cause = cause;
      this.noun = noun;
    }
  }

  /**
   * @param access "read" or "write"
   */
  private record Demand(
      String access,
      long requests,
      Workload.Units rates,
      Throttles throttles,
      ToLongFunction<ReadWriteUnits> unitsOf) {}

  private CapacityRule() {}

  /** Returns the most severe finding for reads or writes. */
  static Optional<Finding> check(Subject subject) {
    var usage = subject.recent();
    if (subject.isLocalIndex() || usage.demand() == 0) {
      return Optional.empty();
    }
    var findings = new ArrayList<Finding>();
    for (var demand :
        List.of(
            new Demand(
                "read",
                usage.get().count() + usage.query().count() + usage.scan().count(),
                subject.reads(),
                usage.throttledReads(),
                ReadWriteUnits::read),
            new Demand(
                "write",
                usage.write().count(),
                subject.writes(),
                usage.throttledWrites(),
                ReadWriteUnits::write))) {
      for (var limit : Limit.values()) {
        long units = demand.unitsOf.applyAsLong(units(subject, limit));
        if (units > 0 && demand.rates.peak() > units && limit.cause.count(demand.throttles) == 0) {
          findings.add(finding(subject, demand, limit, units));
        }
      }
    }
    return findings.stream()
        .min(Comparator.comparing(Finding::severity).thenComparingDouble(each -> -each.weight()));
  }

  private static ReadWriteUnits units(Subject subject, Limit limit) {
    var throughput = subject.throughput();
    return switch (limit) {
      case PROVISIONED -> throughput.provisioned();
      case ON_DEMAND_MAXIMUM -> throughput.caps();
      case WARM ->
          throughput.provisioned().equals(ReadWriteUnits.NONE)
              ? throughput.warm()
              : ReadWriteUnits.NONE;
    };
  }

  private static Finding finding(Subject subject, Demand demand, Limit limit, long units) {
    double ratio = demand.rates.peak() / units;
    double excess = (demand.rates.mean() - units) * subject.recentPeriod().toMillis() / 1e3;
    boolean throttles =
        limit == Limit.ON_DEMAND_MAXIMUM
            || (limit == Limit.PROVISIONED && excess > (double) BURST_SECONDS * units);
    String effect =
        limit == Limit.WARM
            ? "DynamoDB throttles this load unless the %s has served half as much before."
                .formatted(subject.noun())
            : throttles
                ? "DynamoDB would throttle this load."
                : "DynamoDB throttles this load once its burst capacity is used up.";
    if (subject.all().scale() > 1 && demand.requests < RELIABLE_REQUESTS_MIN) {
      effect += " So few requests can coincide by chance: confirm this at a smaller scale.";
      throttles = false;
    }
    var text =
        new Finding.Text(
            "Above the " + limit.noun,
            "At its peak, the %s used %s %s units a second, which is %s its %s of %s. %s"
                .formatted(
                    subject.noun(),
                    Figures.amount(demand.rates.peak()),
                    demand.access,
                    ratio < 2 ? Figures.share(ratio) + " of" : Figures.amount(ratio) + " times",
                    limit.noun,
                    Figures.count(units),
                    effect),
            limit == Limit.WARM
                ? "Raise WarmThroughput before the load arrives, or increase the load gradually."
                : limit.cause.advice());
    return subject.finding(
        Finding.Kind.OVER_CAPACITY,
        throttles ? Severity.CRITICAL : Severity.WARNING,
        ratio,
        subject.recentPeriod(),
        text,
        List.of());
  }
}
