package dev.stator.router.request.history;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.history.TableTraffic;
import dev.stator.model.history.Throttles;
import dev.stator.model.history.Traffic;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.Usage;
import dev.stator.model.history.UsageKey;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.DataResult;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts a router's requests and the usage of each table and index between two reports. Threads are
 * spread over several counters, so that they rarely wait for each other. Thread-safe.
 */
public final class TrafficRecorder {
  private static final int STRIPES_MAX = 8;
  private static final long USAGE_BYTES_MAX = 16 << 20;

  /** Its monitor guards the counter. */
  private static final class Stripe {
    private TrafficCounter counter;

    Stripe(TrafficCounter counter) {
      this.counter = counter;
    }
  }

  private final InstantSource clock;
  private final long usageBytesMax;
  private final List<Stripe> stripes;

  public TrafficRecorder(long heapBytes) {
    this(heapBytes, InstantSource.system());
  }

  TrafficRecorder(long heapBytes, InstantSource clock) {
    this.clock = clock;
    this.usageBytesMax = Math.min(heapBytes / 32, USAGE_BYTES_MAX);
    var budget = new TrafficCounter.Budget(usageBytesMax);
    this.stripes =
        Stream.generate(() -> new Stripe(new TrafficCounter(budget)))
            .limit(Math.min(Runtime.getRuntime().availableProcessors(), STRIPES_MAX))
            .toList();
  }

  private Stripe stripe() {
    return stripes.get(Math.floorMod(Thread.currentThread().threadId(), stripes.size()));
  }

  /**
   * Counts a completed request.
   *
   * @param table its first table, or null if it has none
   * @param error null if it succeeded
   * @param throttled whether the error is caused by throttling
   */
  public void finished(
      @Nullable TableRecord table,
      RequestKind kind,
      @Nullable ErrorCode error,
      boolean throttled,
      long nanos) {
    var stripe = stripe();
    synchronized (stripe) {
      stripe.counter.finished(kind, error, throttled, nanos);
      if (table != null) {
        stripe.counter.finishedInTable(table.schema().tableId(), kind, error, throttled, nanos);
      }
    }
  }

  /** Counts a request that was passed to {@link #finished} for another of its tables. */
  public void finishedInTable(
      TableRecord table,
      RequestKind kind,
      @Nullable ErrorCode error,
      boolean throttled,
      long nanos) {
    var stripe = stripe();
    synchronized (stripe) {
      stripe.counter.finishedInTable(table.schema().tableId(), kind, error, throttled, nanos);
    }
  }

  /**
   * Counts one read or write of a request.
   *
   * @param wrote whether its units are write units; a repeated transaction only reads
   */
  public void consumed(DataPlan<?> plan, DataResult result, boolean wrote) {
    var stripe = stripe();
    synchronized (stripe) {
      if (wrote) {
        stripe.counter.at(clock.millis()).wrote(plan, result);
      } else {
        stripe.counter.at(clock.millis()).read(plan, result);
      }
    }
  }

  /** Counts writes from other regions. */
  public void replicated(TableRecord table, int writes, ConsumedUnits units) {
    var stripe = stripe();
    synchronized (stripe) {
      stripe.counter.at(clock.millis()).replicated(table.schema().tableId(), writes, units);
    }
  }

  /**
   * Counts throttle events.
   *
   * @param table null if it is not known
   * @param index the name of the index that was overloaded or over its limit, or empty
   */
  public void throttled(
      @Nullable TableRecord table, String index, boolean write, Throttles events) {
    var stripe = stripe();
    synchronized (stripe) {
      stripe
          .counter
          .at(clock.millis())
          .throttled(table == null ? 0 : table.schema().tableId(), index, write, events);
    }
  }

  /** Counts a read that looked in the cache. */
  public void cacheLookup(TableRecord table, boolean hit) {
    var stripe = stripe();
    synchronized (stripe) {
      stripe.counter.at(clock.millis()).cacheLookup(table.schema().tableId(), hit);
    }
  }

  /** Records a measurement of the lag of cache invalidations. */
  public void cacheLag(Duration lag) {
    var stripe = stripe();
    synchronized (stripe) {
      stripe.counter.cacheLag(lag.toMillis());
    }
  }

  /** Returns everything that was counted since the last call. */
  TrafficReport drain(long sequence, long startMillis) {
    var budget = new TrafficCounter.Budget(usageBytesMax);
    var traffic = Traffic.NONE;
    var usage = new HashMap<UsageKey, Usage>();
    var tables = new HashMap<Integer, Traffic>();
    boolean dropped = false;
    boolean droppedTables = false;
    for (var stripe : stripes) {
      TrafficCounter counted;
      synchronized (stripe) {
        counted = stripe.counter;
        stripe.counter = new TrafficCounter(budget);
      }
      traffic = traffic.plus(counted.traffic());
      counted.addUsageTo(usage);
      dropped |= counted.droppedUsage();
      counted.addTablesTo(tables);
      droppedTables |= counted.droppedTables();
    }
    return new TrafficReport(
        sequence, startMillis, traffic, usage, dropped, new TableTraffic(tables, !droppedTables));
  }
}
