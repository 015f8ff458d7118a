package dev.stator.runtime.admission;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The cost in flight, and its limit: the least that keeps the cores busy. More would only move the
 * queue into the schedulers, which are neither fair between tables nor bounded.
 *
 * <p>Work stops counting after one or two periods, because it is then probably waiting for
 * something other than CPU, such as an election.
 *
 * <p>Thread-safe, but one thread at a time calls {@link #adjust}. Concurrent callers can exceed the
 * limit by one request each.
 */
final class InFlightLimit {
  /** About 128 small requests or half a full page. */
  static final long MIXED_MIN_PER_CORE = 512 << 10;

  /** Requests of one tenant and size delay no others, and larger Raft batches save CPU. */
  static final long UNIFORM_MIN_PER_CORE = 4 * MIXED_MIN_PER_CORE;

  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final double GROWTH = 1.5;
  private static final double DECAY = 0.96;

  /** One request cannot keep many cores busy, however large it is. */
  private static final long COUNTED_COST_MAX = 1 << 20;

  /** Small requests can use this fraction of the limit, whatever large ones have in flight. */
  private static final int SMALL_RESERVE_DIVISOR = 4;

  /** The unfinished work that started in one period. */
  static final class Period {
    private final AtomicLong small = new AtomicLong();
    private final AtomicLong large = new AtomicLong();
    private final LongAdder started = new LongAdder();
    private volatile @Nullable Object tenant;
    private volatile boolean tenantIsSmall;
    private volatile boolean mixed;

    void add(long cost) {
      (Cost.isSmall(cost) ? small : large).addAndGet(Math.min(cost, COUNTED_COST_MAX));
    }

    void subtract(long cost) {
      (Cost.isSmall(cost) ? small : large).addAndGet(-Math.min(cost, COUNTED_COST_MAX));
    }
  }

  private final int cores;
  private volatile Period current = new Period();
  private volatile Period previous = new Period();
  private volatile long limit;
  private long periodStartNanos;

  InFlightLimit(int cores, long nowNanos) {
    this.cores = cores;
    this.periodStartNanos = nowNanos;
    this.limit = cores * UNIFORM_MIN_PER_CORE;
  }

  /** Counts work, and returns the period to subtract it from. */
  Period start(Object tenant, long cost) {
    var period = current;
    if (period.tenant == null) {
      period.tenantIsSmall = Cost.isSmall(cost);
      period.tenant = tenant;
    } else if (!period.mixed
        && (!tenant.equals(period.tenant) || period.tenantIsSmall != Cost.isSmall(cost))) {
      period.mixed = true;
    }
    period.add(cost);
    period.started.add(cost);
    return period;
  }

  boolean hasRoom() {
    return inFlight() < limit;
  }

  boolean isNearlyReached() {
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
   * @param grow whether the limit was nearly reached although a core was idle
   */
  void adjust(boolean contended, boolean grow, long nowNanos) {
    long elapsedNanos = nowNanos - periodStartNanos;
    if (elapsedNanos >= PERIOD_NANOS) {
      periodStartNanos = nowNanos;
      previous = current;
      current = new Period();
    }
    boolean wasIdle = elapsedNanos >= 2 * PERIOD_NANOS && inFlight() == 0;

    limit = Math.max(minimum(contended), wasIdle ? 0 : (long) (limit * (grow ? GROWTH : DECAY)));
  }

  private long minimum(boolean contended) {
    long low = cores * MIXED_MIN_PER_CORE;
    long high = cores * UNIFORM_MIN_PER_CORE;
    if (current.mixed || previous.mixed) {
      return low;
    }
    // A slow machine gets only what it finishes in a quarter of a period.
    return contended ? Math.clamp(previous.started.sum() / 4, low, high) : high;
  }
}
