package dev.stator.runtime.admission;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The cost in flight, and its limit: the least that keeps the cores busy. More would only move the
 * queue into the schedulers, which are neither fair between tables nor bounded.
 *
 * <p>Work stops counting after one or two periods, because it is then probably waiting for
 * something other than CPU, such as an election.
 *
 * <p>Thread-safe, but one thread at a time calls {@link #adjust} or {@link #endStall}. Concurrent
 * callers can exceed the limit by one request each.
 */
final class InFlightLimit {
  /** About 128 small requests or half a full page. */
  static final long MIXED_MIN_PER_CORE = 512 << 10;

  /** Requests of one tenant and size delay no others, and larger Raft batches save CPU. */
  static final long UNIFORM_MIN_PER_CORE = 4 * MIXED_MIN_PER_CORE;

  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** At each adjustment, the limit grows if the cores are less busy than this, or else decays. */
  private record Target(double busy, double growth, double decay) {}

  private static final Target THROUGHPUT = new Target(CpuPressure.SATURATED_BUSY_MIN, 1.5, 0.96);

  /**
   * Leaves idle time for one tenant's small requests beside another's large ones. Also used when
   * admitted work would take more than a period, because some workloads never keep all cores busy.
   */
  private static final Target LATENCY = new Target(0.75, 1.25, 0.8);

  /** One request cannot keep many cores busy, however large it is. */
  private static final long COUNTED_COST_MAX = 1 << 20;

  /** Small requests can use this fraction of the limit, whatever large ones have in flight. */
  private static final int SMALL_RESERVE_DIVISOR = 4;

  /** The unfinished work that started in one period. */
  static final class Period {
    private final AtomicLong small = new AtomicLong();
    private final AtomicLong large = new AtomicLong();
    private volatile @Nullable Object tenant;
    private volatile boolean tenantIsSmall;
    private volatile boolean severalTenants;
    private volatile boolean bothSizes;

    void add(long cost) {
      (Cost.isSmall(cost) ? small : large).addAndGet(Math.min(cost, COUNTED_COST_MAX));
    }

    void subtract(long cost) {
      (Cost.isSmall(cost) ? small : large).addAndGet(-Math.min(cost, COUNTED_COST_MAX));
    }
  }

  private final int cores;
  private final boolean fixed;
  private final LongAdder finished = new LongAdder();
  private volatile Period current = new Period();
  private volatile Period previous = new Period();
  private volatile long limit;
  private long periodStartNanos;
  private long finishedInPrevious;

  InFlightLimit(int cores, OptionalLong fixedLimit, long nowNanos) {
    this.fixed = fixedLimit.isPresent();
    this.cores = cores;
    this.periodStartNanos = nowNanos;
    this.limit = fixedLimit.orElse(cores * UNIFORM_MIN_PER_CORE);
  }

  /** Counts work, and returns the period to subtract it from. */
  Period start(Object tenant, long cost) {
    var period = current;
    if (period.tenant == null) {
      period.tenantIsSmall = Cost.isSmall(cost);
      period.tenant = tenant;
    }
    if (!period.severalTenants && !tenant.equals(period.tenant)) {
      period.severalTenants = true;
    }
    if (!period.bothSizes && period.tenantIsSmall != Cost.isSmall(cost)) {
      period.bothSizes = true;
    }
    period.add(cost);
    return period;
  }

  void finish(Period period, long cost) {
    period.subtract(cost);
    finished.add(Math.min(cost, COUNTED_COST_MAX));
  }

  boolean hasRoom() {
    return inFlight() < limit;
  }

  private boolean isNearlyReached() {
    return inFlight() > limit / 4 * 3;
  }

  boolean hasReservedRoom() {
    return smallInFlight() < limit / SMALL_RESERVE_DIVISOR;
  }

  long limit() {
    return limit;
  }

  long inFlight() {
    return smallInFlight() + current.large.get() + previous.large.get();
  }

  private long smallInFlight() {
    return current.small.get() + previous.small.get();
  }

  /**
   * @param contended whether work has waited since the last call
   * @param waiting the number of requests that wait now
   */
  void adjust(boolean contended, int waiting, DoubleSupplier cpuBusy, long nowNanos) {
    long elapsedNanos = nowNanos - periodStartNanos;
    if (elapsedNanos >= PERIOD_NANOS) {
      periodStartNanos = nowNanos;
      finishedInPrevious = finished.sumThenReset();
      previous = current;
      current = new Period();
    }
    if (fixed) {
      return;
    }
    boolean wasIdle = elapsedNanos >= 2 * PERIOD_NANOS && inFlight() == 0;

    boolean modestQueue = waiting <= AdmissionController.MODEST_QUEUE_MAX;
    boolean slow = limit > finishedInPrevious;
    var target =
        slow || (modestQueue && hasSeveralTenants() && hasBothSizes()) ? LATENCY : THROUGHPUT;
    boolean grow = (contended || isNearlyReached()) && cpuBusy.getAsDouble() < target.busy;
    limit =
        Math.max(
            Math.max(minimum(contended), minimumBeside(waiting)),
            wasIdle ? 0 : (long) (limit * (grow ? target.growth : target.decay)));
  }

  /** Undoes the growth from a time when cores were idle because no request could progress. */
  void endStall() {
    if (!fixed) {
      limit = Math.min(limit, Math.max(cores * UNIFORM_MIN_PER_CORE, finishedInPrevious / 2));
    }
  }

  private boolean hasSeveralTenants() {
    return current.severalTenants || previous.severalTenants;
  }

  private boolean hasBothSizes() {
    return current.bothSizes || previous.bothSizes;
  }

  /**
   * Reading and refusing many requests keeps the cores busy, and must not displace admitted work.
   */
  private long minimumBeside(int waiting) {
    return Math.min(waiting * Cost.CALL, cores * UNIFORM_MIN_PER_CORE);
  }

  private long minimum(boolean contended) {
    long low = cores * MIXED_MIN_PER_CORE;
    long high = cores * UNIFORM_MIN_PER_CORE;
    if (hasSeveralTenants() || hasBothSizes()) {
      return low;
    }
    // A slow machine gets only what it finishes in a quarter of a period.
    return contended ? Math.clamp(finishedInPrevious / 4, low, high) : high;
  }
}
