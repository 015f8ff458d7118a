package dev.stator.model.throughput;

import java.util.HashMap;
import java.util.Map;

/**
 * The control plane leader's token bucket for one limit. Not thread-safe.
 *
 * <p>The balance grows at the limit's rate, up to the burst, and falls by what routers report. A
 * router's share has two parts. Its <i>rate</i> follows its demand ({@link FairShares}). Its
 * <i>tokens</i> come from the part of the balance that no other router may have spent, so the burst
 * exists once. Rates can briefly add up to more than the limit, and a request can cost more than
 * its router has left. The balance then turns negative, and all routers repay that debt in
 * proportion to their rates. So errors do not accumulate.
 *
 * <p>A router gets at most half of a large balance, which leaves tokens for routers that join. The
 * tokens of a router that stops reporting count as spent. A new leader starts with an empty bucket
 * and adds the tokens that routers still hold. Both can lose burst, but never create it.
 */
public final class SharedLimit {
  private static final double HOLDER_TIMEOUT_SECONDS = 5;
  private static final double DEBT_SECONDS_MAX = 300;

  /**
   * Granted while other routers hold the unused balance, or a load that fits would be throttled.
   */
  private static final double ADVANCE_SECONDS = 0.25;

  private final Map<String, Holder> holders = new HashMap<>(4);

  /** The start of the time for which the balance has been credited. */
  private final long trackedSinceNanos;

  private double limit;
  private double burstSeconds;
  private double balance;
  private long updatedNanos;

  /**
   * The result of a report.
   *
   * @param consumed the recent units that no earlier report included
   * @param throttled likewise
   */
  public record Result(CapacityShare share, double consumed, double throttled) {}

  /** A router that has a share, and what it has reported for its latest period. */
  private static final class Holder {
    long period;
    double consumed;
    double throttled;
    boolean rejoined;
    long reportedNanos;
    double demand;
    double rate;
    double tokens;

    double refillSinceReport(long nowNanos) {
      return rate * Math.min(seconds(nowNanos - reportedNanos), HOLDER_TIMEOUT_SECONDS);
    }

    double mayHaveSpent(long nowNanos) {
      return Math.max(0, tokens + refillSinceReport(nowNanos));
    }
  }

  /**
   * @param unusedSeconds for how long the limit is known to have been unused
   */
  public SharedLimit(double limit, double burstSeconds, double unusedSeconds, long nowNanos) {
    this.limit = limit;
    this.burstSeconds = burstSeconds;
    this.balance = limit * Math.min(burstSeconds, 1 + unusedSeconds);
    this.updatedNanos = nowNanos;
    this.trackedSinceNanos = nowNanos - (long) (unusedSeconds * 1e9);
  }

  /**
   * Changes the limit. An increase is usable at once, and a decrease does not prolong a debt.
   *
   * @param ageSeconds for how long the new limit has been in effect
   */
  public void setLimit(double newLimit, double newBurstSeconds, double ageSeconds, long nowNanos) {
    if (newLimit > limit) {
      balance += (newLimit - limit) * (1 + Math.min(ageSeconds, seconds(nowNanos - updatedNanos)));
    } else if (balance < 0) {
      balance *= newLimit / limit;
    }
    advance(nowNanos);
    limit = newLimit;
    burstSeconds = newBurstSeconds;
  }

  /** Charges a router's usage and returns its next share. */
  public Result report(String router, UsageReport report, long nowNanos) {
    advance(nowNanos);
    var holder = holders.remove(router);
    if (holder != null && report.period() - holder.period < 0) {
      holders.put(router, holder); // A delayed duplicate.
      return new Result(CapacityShare.NONE, 0, 0);
    }
    var current = (holder != null && report.period() == holder.period) ? holder : new Holder();
    double consumed = Math.max(0, report.consumed() - current.consumed);
    double throttled = Math.max(0, report.throttled() - current.throttled);
    current.period = report.period();
    current.consumed += consumed;
    current.throttled += throttled;
    if (holder == null
        && (report.state() == UsageReport.State.SHARING
            || report.seconds() > HOLDER_TIMEOUT_SECONDS)) {
      rejoin(report, nowNanos);
      current.rejoined = true;
    } else if (report.enforced() && !current.rejoined) {
      balance -= consumed;
    } else {
      chargeWithoutDebt(consumed);
    }
    double unreported =
        holders.values().stream().mapToDouble(each -> each.refillSinceReport(nowNanos)).sum();
    balance = Math.clamp(balance, -limit * DEBT_SECONDS_MAX, limit * burstSeconds + unreported);

    var share =
        report.state() == UsageReport.State.RELEASED
            ? CapacityShare.NONE
            : grant(router, current, report.demand(), nowNanos);
    double recent = holder == null ? fraction(HOLDER_TIMEOUT_SECONDS, report) : 1;
    return new Result(share, consumed * recent, throttled * recent);
  }

  private void advance(long nowNanos) {
    balance += limit * seconds(nowNanos - updatedNanos);
    updatedNanos = nowNanos;
    for (var each = holders.values().iterator(); each.hasNext(); ) {
      var holder = each.next();
      if (seconds(nowNanos - holder.reportedNanos) > HOLDER_TIMEOUT_SECONDS) {
        balance -= holder.mayHaveSpent(nowNanos);
        each.remove();
      }
    }
  }

  /** The router kept within its own rate while it had no contact, so it owes no debt for that. */
  private void rejoin(UsageReport report, long nowNanos) {
    chargeWithoutDebt(report.consumed() * fraction(seconds(nowNanos - trackedSinceNanos), report));
    balance += report.tokens();
  }

  private void chargeWithoutDebt(double units) {
    balance -= Math.clamp(balance, 0, units);
  }

  /** Returns the part of a report's period that lies in its last {@code seconds}. */
  private static double fraction(double seconds, UsageReport report) {
    return report.seconds() <= seconds ? 1 : seconds / report.seconds();
  }

  private CapacityShare grant(String router, Holder holder, double demand, long nowNanos) {
    double[] demands = new double[holders.size() + 1];
    demands[0] = demand;
    double free = balance;
    double unspent = balance;
    int next = 1;
    for (var other : holders.values()) {
      demands[next++] = other.demand;
      free -= other.mayHaveSpent(nowNanos);
      unspent -= other.refillSinceReport(nowNanos);
    }
    holder.reportedNanos = nowNanos;
    holder.demand = demand;
    holder.rate = FairShares.of(limit, demands)[0];
    double part = holder.rate / limit;
    holder.tokens = free <= 0 ? free * part : Math.min(free, part * Math.max(limit, balance / 2));
    if (unspent >= limit / 2) {
      holder.tokens = Math.max(holder.tokens, holder.rate * ADVANCE_SECONDS);
    }
    holders.put(router, holder);
    return new CapacityShare(limit, holder.rate, holder.tokens, free - holder.tokens >= limit / 2);
  }

  public double limit() {
    return limit;
  }

  /** Whether there has been no report for so long that a new instance would have the same state. */
  public boolean isIdle(long nowNanos) {
    return seconds(nowNanos - updatedNanos) > DEBT_SECONDS_MAX + burstSeconds;
  }

  private static double seconds(long nanos) {
    return nanos / 1e9;
  }
}
