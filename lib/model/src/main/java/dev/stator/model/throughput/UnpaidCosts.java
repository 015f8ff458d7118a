package dev.stator.model.throughput;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The capacity units that requests have consumed and a limit's rate has not paid for yet. Decides
 * whether another request is admitted. Not thread-safe.
 *
 * <p>At full scale this is a token bucket that holds one second: a request is admitted while less
 * than that is unpaid.
 *
 * <p>A {@linkplain LimitSettings#scale scale factor} divides the rate, but not the cost of a
 * request. A bucket of one scaled second would overflow by chance, or from one large request. A
 * bucket of the full size would hide a hot key for minutes. So the number of unpaid requests
 * decides, and the cheapest is paid first. That number stays small for any mix of costs while the
 * load is below the limit, and grows steadily when it is above. The full-scale bucket still bounds
 * the sum of all costs but the largest.
 */
public final class UnpaidCosts {
  /**
   * Random arrivals at 90% of a limit exceed this about once in 5,000 requests. Requests of one
   * unit at twice a limit of 10 reach it in three seconds.
   */
  private static final int REQUESTS_MAX = 30;

  /** Costs within this time count as one request, because a batch arrives as separate calls. */
  private static final long GROUP_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /** Bounds the memory for costs that are added without admission. */
  private static final int COSTS_MAX = 4 * REQUESTS_MAX;

  private static final Comparator<Cost> CHEAPEST_FIRST =
      Comparator.comparingDouble(cost -> cost.units);

  private static final class Cost {
    final long startNanos;
    double units;

    Cost(long startNanos) {
      this.startNanos = startNanos;
    }
  }

  /** The cheapest is first. */
  private final List<Cost> costs = new ArrayList<>();

  private @Nullable Cost latest;

  /**
   * Adds a cost.
   *
   * @param unitsMax a total above this is forgiven, which bounds the time of throttling
   */
  public void add(double units, double unitsMax, int scale, long nowNanos) {
    if (units <= 0) {
      return;
    }
    var cost = latest;
    if (cost == null
        || (scale > 1 && nowNanos - cost.startNanos >= GROUP_NANOS && costs.size() < COSTS_MAX)) {
      cost = new Cost(nowNanos);
      costs.add(cost);
      latest = cost;
    }
    cost.units += units;
    costs.sort(CHEAPEST_FIRST);
    double forgiven = total() - unitsMax;
    if (forgiven > 0) {
      costs.getLast().units = Math.max(0, costs.getLast().units - forgiven);
      costs.sort(CHEAPEST_FIRST);
    }
  }

  /** Pays up to this many units, and returns how many were unpaid. */
  @SuppressWarnings("ReferenceEquality")
  public double pay(double units) {
    double left = units;
    while (left > 0 && !costs.isEmpty()) {
      var cheapest = costs.getFirst();
      double paid = Math.min(left, cheapest.units);
      left -= paid;
      cheapest.units -= paid;
      if (cheapest.units <= 0) {
        costs.removeFirst();
        latest = latest == cheapest ? null : latest;
      }
    }
    return units - left;
  }

  public double total() {
    return cheapest(costs.size());
  }

  /**
   * Returns the units to pay before another request is admitted. It is admitted now if they are
   * negative.
   *
   * @param rate the scaled limit, in units per second
   */
  public double excess(double rate, int scale) {
    double overOneSecond = total() - rate;
    if (scale == 1) {
      return overOneSecond;
    }
    double overFullScale = cheapest(costs.size() - 1) - rate * scale;
    return costs.size() < REQUESTS_MAX
        ? overFullScale
        : Math.max(
            overFullScale, Math.min(overOneSecond, cheapest(costs.size() - REQUESTS_MAX + 1)));
  }

  private double cheapest(int count) {
    double sum = 0;
    for (int i = 0; i < count; i++) {
      sum += costs.get(i).units;
    }
    return sum;
  }
}
