package dev.stator.router.request.capacity;

import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.model.error.ThrottlingReason;
import dev.stator.model.history.Throttles;
import dev.stator.model.item.Items;
import dev.stator.model.throughput.TableLimits;
import dev.stator.model.throughput.ThroughputLimit;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.VectorMetering;
import dev.stator.router.request.history.TrafficRecorder;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.RangePlan;
import dev.stator.router.request.plan.WritePlan;
import io.prometheus.client.CollectorRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits reads and writes against the limits of their table and its global indexes. Thread-safe.
 *
 * <p>A read needs capacity in the table or index that it reads. A write needs capacity in the table
 * and in all its global indexes, because only the partition knows which of them it changes. Without
 * enforcement, the usage of provisioned tables is still measured, for auto scaling.
 */
public final class CapacityLimiter {
  private final TableLimitsCache cache;
  private final RouterShares shares;
  private final CapacityMetrics metrics;
  private final TrafficRecorder traffic;

  public CapacityLimiter(
      Supplier<ClusterImage> map,
      RouterShares shares,
      TrafficRecorder traffic,
      CollectorRegistry registry) {
    this.cache = new TableLimitsCache(map);
    this.shares = shares;
    this.traffic = traffic;
    this.metrics = new CapacityMetrics(map, cache, shares).register(registry);
  }

  /** Whether the cluster's version supports capacity limits. */
  public boolean isSupported() {
    return cache.isSupported();
  }

  public boolean isEnforced(TableRecord table) {
    return isEnforced(cache.of(table));
  }

  private boolean isEnforced(TableLimits limits) {
    return cache.isEnforced(limits) && cache.isSupported();
  }

  /**
   * Checks a read or write and reserves its capacity.
   *
   * @throws RequestException if it is throttled
   */
  public Reservation admit(DataPlan<?> plan) {
    var limits = cache.of(plan.table());
    boolean enforced = isEnforced(limits);
    var throttled = enforced ? check(plan, limits) : null;
    if (throttled != null) {
      throw throttled;
    }
    return reserve(plan, limits, enforced, false);
  }

  /** Returns the error for a read or write that is throttled, or null. Reserves nothing. */
  public @Nullable RequestException check(DataPlan<?> plan) {
    var limits = cache.of(plan.table());
    return isEnforced(limits) ? check(plan, limits) : null;
  }

  /** Reserves capacity even if none is left. */
  public Reservation reserve(DataPlan<?> plan, boolean transactional) {
    var limits = cache.of(plan.table());
    return reserve(plan, limits, isEnforced(limits), transactional);
  }

  private Reservation reserve(
      DataPlan<?> plan, TableLimits limits, boolean enforced, boolean transactional) {
    var limit =
        enforced || (limits.provisioned() && cache.isSupported()) ? ownLimit(plan, limits) : null;
    return limit == null
        ? Reservation.None.INSTANCE
        : new BucketReservation(
            shares, limits, limit, enforced, minimumCost(plan, enforced, transactional));
  }

  /**
   * Counts the write units of changes from other regions. They cause no debt, because local writes
   * would otherwise be throttled for minutes after a backlog has arrived.
   */
  public void countReplicated(TableRecord table, int writes, ConsumedUnits units) {
    var limits = cache.of(table);
    if (isEnforced(limits) || (limits.provisioned() && cache.isSupported())) {
      var own = limits.all(/* write= */ true).getFirst();
      new BucketReservation(shares, limits, own, /* enforced= */ false, 0)
          .settle(units, /* write= */ true);
    }
    traffic.replicated(table, writes, units);
  }

  /** Returns null for an index that a later revision of the table has deleted. */
  private static @Nullable ThroughputLimit ownLimit(DataPlan<?> plan, TableLimits limits) {
    return plan instanceof RangePlan range && range.order().global()
        ? limits.find(range.order().number(), false)
        : limits.all(plan instanceof WritePlan).getFirst();
  }

  /** Measuring the item takes time, so it is done only where a limit depends on it. */
  private static double minimumCost(DataPlan<?> plan, boolean enforced, boolean transactional) {
    double units =
        switch (plan) {
          case GetPlan get -> CapacityUnits.read(0, transactional || get.consistent());
          case RangePlan range -> CapacityUnits.read(0, range.read().consistent());
          case WritePlan write ->
              enforced
                  ? VectorMetering.tableUnits(
                      write.table().schema(), write.keyed(), Items.size(write.keyed()))
                  : CapacityUnits.write(0, 0);
        };
    return transactional ? 2 * units : units;
  }

  private @Nullable RequestException check(DataPlan<?> plan, TableLimits limits) {
    var reasons = new ArrayList<ThrottlingReason>(0);
    for (var limit : neededLimits(plan, limits)) {
      if (!shares.admits(limit)) {
        reasons.add(throttled(plan, limit));
      }
    }
    return reasons.isEmpty() ? null : ThrottlingErrors.exception(limits.provisioned(), reasons);
  }

  private static List<ThroughputLimit> neededLimits(DataPlan<?> plan, TableLimits limits) {
    if (plan instanceof WritePlan write
        && !(write.operation() instanceof ItemWrite.Operation.Check)) {
      return limits.writes();
    }
    var own = ownLimit(plan, limits);
    return own == null ? List.of() : List.of(own);
  }

  private ThrottlingReason throttled(DataPlan<?> plan, ThroughputLimit limit) {
    var rowKey =
        switch (plan) {
          case GetPlan get -> get.rowKey();
          case WritePlan write -> write.rowKey();
          case RangePlan.Query query -> query.read().range().start();
          case RangePlan.Scan _ -> null;
        };
    var kind = limit.kind(shares.countThrottled(limit, rowKey));
    return count(plan.table(), limit.index(), limit.key().write(), kind);
  }

  /**
   * Returns the error for a call that a partition throttled.
   *
   * @param indexId the global index whose partition is over its limit, or 0
   */
  public RequestException partitionThrottled(TableRecord table, int indexId, boolean write) {
    var index = table.schema().globalIndex(indexId);
    var reason =
        count(table, index == null ? "" : index.name(), write, ThrottlingReason.Limit.KEY_RANGE);
    return ThrottlingErrors.exception(cache.of(table).provisioned(), List.of(reason));
  }

  private ThrottlingReason count(
      TableRecord table, String index, boolean write, ThrottlingReason.Limit limit) {
    var reason = ThrottlingErrors.reason(table, index, write, limit);
    metrics.throttled(table, index, reason);
    traffic.throttled(table, index, write, Throttles.of(limit));
    return reason;
  }
}
