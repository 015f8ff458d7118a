package dev.stator.model.throughput;

/**
 * One router's token bucket for one limit, filled by its share of a {@link SharedLimit}.
 * Thread-safe, but only one thread may call {@link #report} and {@link #accept}.
 *
 * <p>A request is admitted while any tokens are left, because its cost is known only afterwards.
 * Before the first share, the bucket assumes an equal part of the limit and has no burst. When the
 * leader is unreachable, it keeps its last rate, or takes an equal part if that is more.
 *
 * <p>Under a scale factor, costs wait in {@link UnpaidCosts} until there are tokens for them, and
 * count as consumed only then. So neither chance nor one large request causes throttling.
 */
public final class ShareBucket {
  private static final double SHARE_TIMEOUT_SECONDS = 3;
  private static final double LATE_REPLY_SECONDS = 1;
  private static final double IDLE_SECONDS = 10;
  private static final double DEMAND_SMOOTHING_SECONDS = 1;
  private static final double COST_SMOOTHING = 0.1;

  private static final double UNPAID_SECONDS_MAX = 300;

  private final CapacityKey key;
  private final UnpaidCosts unpaid = new UnpaidCosts();
  private ThroughputLimit configured;
  private UsageReport.State state = UsageReport.State.STARTING;
  private double limit;
  private double equalRate;
  private double rate;
  private double tokens;
  private double tokensMax;
  private long refilledNanos;

  /** Whether a report would bring more tokens. */
  private boolean expectsMore = true;

  /** The estimated units of requests in progress, which are already taken from the tokens. */
  private double reserved;

  private double averageCost = 1;
  private double demand;
  private double reportedDemand;
  private boolean used;
  private long usedNanos;

  // The usage since the last report that was answered.
  private long periodStartNanos;
  private double consumed;
  private double throttled;
  private boolean unenforced;

  /** Whether the consumed units include some from the last period that must not cause a debt. */
  private boolean debtFree;

  /**
   * @param routers the number of routers in the cluster, as far as it is known
   */
  public ShareBucket(ThroughputLimit configured, int routers, long nowNanos) {
    this.key = configured.key();
    this.configured = configured;
    this.limit = configured.unitsPerSecond(0);
    this.equalRate = limit / routers;
    this.rate = equalRate;
    this.tokens = equalRate;
    this.tokensMax = equalRate;
    this.refilledNanos = nowNanos;
    this.usedNanos = nowNanos;
    this.periodStartNanos = nowNanos;
  }

  /** What a request finds in the bucket. */
  public enum Level {
    AVAILABLE,
    /** The request is admitted, and the router should report now to get more tokens. */
    LOW,
    /** No tokens are left, but a report would bring more. */
    AWAITING_SHARE,
    EXHAUSTED
  }

  public CapacityKey key() {
    return key;
  }

  /** Returns the units per second of all routers together. */
  public synchronized double limit() {
    return limit;
  }

  /**
   * @param current the limit in the router's latest map
   */
  public synchronized Level level(ThroughputLimit current, long nowNanos) {
    used = true;
    refill(nowNanos);
    boolean changed = !current.equals(configured);
    if (changed) {
      configured = current;
      expectsMore = true;
    }
    if (tokens <= 0 && !admitsWithoutTokens()) {
      return expectsMore ? Level.AWAITING_SHARE : Level.EXHAUSTED;
    }
    boolean low = changed || state != UsageReport.State.SHARING || tokens < tokensMax / 4;
    return expectsMore && low ? Level.LOW : Level.AVAILABLE;
  }

  private boolean admitsWithoutTokens() {
    return configured.scale() > 1 && unpaid.excess(limit, configured.scale()) < 0;
  }

  private void payFromTokens() {
    double paid = unpaid.pay(Math.max(0, tokens));
    tokens -= paid;
    consumed += paid;
  }

  private void refill(long nowNanos) {
    if (nowNanos - refilledNanos <= 0) {
      payFromTokens();
      return;
    }
    if (rate < equalRate && seconds(nowNanos - periodStartNanos) > SHARE_TIMEOUT_SECONDS) {
      rate = equalRate;
      tokensMax = Math.max(tokensMax, rate);
    }
    tokens += rate * seconds(nowNanos - refilledNanos);
    payFromTokens();
    tokens = Math.min(tokensMax, tokens);
    refilledNanos = nowNanos;
  }

  /** Takes the estimated cost of a request. {@link #settle} must follow. */
  public synchronized void reserve(double units) {
    reserved += units;
    tokens -= units;
  }

  /** Replaces a reservation, which may be 0, with the actual cost. */
  public synchronized void settle(double reservedUnits, double units) {
    used = true;
    reserved -= reservedUnits;
    int scale = configured.scale();
    if (scale == 1) {
      tokens += reservedUnits - units;
      consumed += units;
    } else {
      tokens += reservedUnits;
      unpaid.add(units, UNPAID_SECONDS_MAX * limit * scale, scale, refilledNanos);
      payFromTokens();
    }
    if (units > 0) {
      averageCost += COST_SMOOTHING * (units - averageCost);
    }
  }

  /** Counts the demand of a throttled request. */
  public synchronized void countThrottled() {
    throttled += averageCost;
  }

  /** Counts units that were consumed without enforcement. They cause no debt. */
  public synchronized void countUnenforced(double units) {
    used = true;
    unenforced = true;
    consumed += units;
  }

  /** Returns the usage to report. An idle bucket gives up its share, unless it is in debt. */
  public synchronized UsageReport report(long nowNanos) {
    refill(nowNanos);
    double seconds = seconds(nowNanos - periodStartNanos);
    if (used) {
      used = false;
      usedNanos = nowNanos;
      state = state == UsageReport.State.RELEASED ? UsageReport.State.STARTING : state;
    } else if (tokens >= 0
        && unpaid.total() == 0
        && seconds < SHARE_TIMEOUT_SECONDS
        && seconds(nowNanos - usedNanos) > IDLE_SECONDS) {
      state = UsageReport.State.RELEASED;
      expectsMore = true;
      rate = equalRate;
      tokensMax = equalRate;
      tokens = Math.min(tokens, tokensMax);
    }
    // An exponential moving average that is also correct for very short periods.
    reportedDemand =
        (demand * DEMAND_SMOOTHING_SECONDS + consumed + throttled)
            / (DEMAND_SMOOTHING_SECONDS + seconds);
    return new UsageReport(
        key,
        periodStartNanos,
        seconds,
        consumed,
        throttled,
        reportedDemand + unpaid.total(),
        tokens + reserved,
        !unenforced && !debtFree,
        state);
  }

  /**
   * Applies the leader's answer to the latest report.
   *
   * @return false if the bucket is idle and can be discarded
   */
  public synchronized boolean accept(
      UsageReport report, CapacityShare share, int routers, long nowNanos) {
    periodStartNanos = Math.max(nowNanos - periodStartNanos, 1) + periodStartNanos;
    consumed = Math.max(0, consumed - report.consumed());
    throttled = Math.max(0, throttled - report.throttled());
    // A leader that was away has no credit for the time that the reply took.
    boolean late = seconds(nowNanos - report.period()) - report.seconds() > LATE_REPLY_SECONDS;
    debtFree = (late || unenforced) && consumed > 0;
    unenforced = false;
    demand = reportedDemand;
    if (report.state() == UsageReport.State.RELEASED) {
      return used;
    }
    expectsMore = share.burstLeft();
    if (share.limit() > 0) {
      state = UsageReport.State.SHARING;
      limit = share.limit();
      equalRate = limit / routers;
      rate = share.rate();
      tokensMax = Math.max(share.tokens(), rate);
      double spent = debtFree ? Math.clamp(share.tokens(), 0, consumed) : consumed;
      tokens = share.tokens() - spent - reserved;
      refilledNanos = nowNanos;
    }
    return true;
  }

  private static double seconds(long nanos) {
    return nanos / 1e9;
  }
}
