package dev.stator.control.routers.capacity;

import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.throughput.CapacityKey;
import dev.stator.model.throughput.CapacityShare;
import dev.stator.model.throughput.LimitSettings;
import dev.stator.model.throughput.OnDemandPeak;
import dev.stator.model.throughput.SharedLimit;
import dev.stator.model.throughput.ThroughputLimit;
import dev.stator.model.throughput.UsageReport;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.runtime.memory.MemoryBudget;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers routers' usage reports with their shares of each limit. The state belongs to one term of
 * this member's leadership. Thread-safe.
 */
public final class CapacityCoordinator {
  private static final long ROUTER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** A router that is silent for this long is assumed to have stopped. */
  private static final long ROUTER_STOPPED_NANOS = TimeUnit.HOURS.toNanos(1);

  private static final long SWEEP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long PEAK_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A limit with a few routers takes about 1 KB: at most 6% of the heap in total. */
  private static final long HEAP_BYTES_PER_LIMIT = 16 << 10;

  private final Supplier<ClusterImage> map;
  private final LongSupplier term;
  private final LongSupplier nanoTime;
  private final InstantSource clock;
  private final long limitsMax = MemoryBudget.heapBytes() / HEAP_BYTES_PER_LIMIT;
  private final PeakReconciler peaks = new PeakReconciler();
  private final List<UsageListener> listeners = new ArrayList<>();

  private final Map<CapacityKey, Tracked> limits = new HashMap<>();
  private final Map<String, Long> routerSeenNanos = new HashMap<>();
  private long currentTerm = -1;
  private long termStartNanos;
  private long sweptNanos;

  /** The state of one limit. */
  private static final class Tracked {
    final SharedLimit shared;

    /** When each router that has not released its share last reported this limit. */
    final Map<String, Long> reportedNanos = new HashMap<>(4);

    ThroughputLimit configured;
    long revision;
    long windowStartNanos;
    double windowUnits;

    Tracked(SharedLimit shared, ThroughputLimit configured, long revision, long nowNanos) {
      this.shared = shared;
      this.configured = configured;
      this.revision = revision;
      this.windowStartNanos = nowNanos;
    }
  }

  /**
   * @param term returns this member's Raft term
   */
  public CapacityCoordinator(
      Supplier<ClusterImage> map, LongSupplier term, LongSupplier nanoTime, InstantSource clock) {
    this.map = map;
    this.term = term;
    this.nanoTime = nanoTime;
    this.clock = clock;
  }

  public synchronized void listen(UsageListener listener) {
    listeners.add(listener);
  }

  /** Returns the reconciler that stores the peaks of on-demand tables. */
  public Reconciler peakReconciler() {
    return peaks;
  }

  /** Handles one router's reports. Call it only while this member leads. */
  public synchronized CapacityShare.Reply report(String router, List<UsageReport> reports) {
    long nowNanos = nanoTime.getAsLong();
    removeStaleState(nowNanos);
    routerSeenNanos.put(router, nowNanos);
    var image = map.get();
    var settings = LimitSettings.of(image);
    var shares = new ArrayList<CapacityShare>(reports.size());
    for (var report : reports) {
      shares.add(share(image, settings, router, report, nowNanos));
    }
    return new CapacityShare.Reply(shares, routerSeenNanos.size());
  }

  /**
   * Whether the listeners receive all usage of a limit, as far as this leader can tell. A router
   * that cannot reach the control plane keeps serving requests, but reports none of them.
   */
  public synchronized boolean isFullyReported(CapacityKey key) {
    long nowNanos = nanoTime.getAsLong();
    if (routerSeenNanos.values().stream()
        .allMatch(seen -> nowNanos - seen > ROUTER_TIMEOUT_NANOS)) {
      return false;
    }
    var tracked = limits.get(key);
    return tracked == null
        ? limits.size() < limitsMax
        : tracked.reportedNanos.values().stream()
            .allMatch(reported -> nowNanos - reported <= ROUTER_TIMEOUT_NANOS);
  }

  private void removeStaleState(long nowNanos) {
    long latestTerm = term.getAsLong();
    if (latestTerm != currentTerm) {
      currentTerm = latestTerm;
      termStartNanos = nowNanos;
      sweptNanos = nowNanos;
      limits.clear();
    }
    if (nowNanos - sweptNanos >= SWEEP_INTERVAL_NANOS) {
      sweptNanos = nowNanos;
      routerSeenNanos.values().removeIf(seen -> nowNanos - seen > ROUTER_TIMEOUT_NANOS);
      for (var tracked : limits.values()) {
        tracked.reportedNanos.values().removeIf(at -> nowNanos - at > ROUTER_STOPPED_NANOS);
      }
      limits
          .values()
          .removeIf(each -> each.reportedNanos.isEmpty() && each.shared.isIdle(nowNanos));
    }
  }

  private CapacityShare share(
      ClusterImage image,
      LimitSettings settings,
      String router,
      UsageReport report,
      long nowNanos) {
    var key = report.key();
    var table = image.tables().get(key.table());
    var tracked = table == null ? null : track(image, settings, table, key, nowNanos);
    if (table == null || tracked == null) {
      limits.remove(key);
      return CapacityShare.NONE;
    }
    if (report.state() == UsageReport.State.RELEASED) {
      tracked.reportedNanos.remove(router);
    } else {
      tracked.reportedNanos.put(router, nowNanos);
    }
    var result = tracked.shared.report(router, report, nowNanos);
    if (result.consumed() > 0 || result.throttled() > 0) {
      var index = tracked.configured.index();
      double consumed = result.consumed() * settings.scale();
      double throttled = result.throttled() * settings.scale();
      listeners.forEach(each -> each.record(table, index, key.write(), consumed, throttled));
    }
    measurePeak(image, table, tracked, result.consumed(), nowNanos);
    return result.share();
  }

  /** Returns the state with the current limit, or null if it is deleted or there is no room. */
  private @Nullable Tracked track(
      ClusterImage image,
      LimitSettings settings,
      TableRecord table,
      CapacityKey key,
      long nowNanos) {
    var tracked = limits.get(key);
    if (tracked == null && limits.size() >= limitsMax) {
      return null;
    }
    var configured =
        tracked != null && tracked.revision == table.revision()
            ? tracked.configured
            : TableDefinitionCodec.limits(table).find(key.id(), key.write());
    if (configured == null) {
      return null;
    }
    configured = configured.with(settings);
    long nowMillis = clock.millis();
    double limit =
        configured.unitsPerSecond(
            configured.provisioned()
                ? 0
                : (double) OnDemandPeak.stored(image, table, key).previousAt(nowMillis));
    double ageSeconds =
        Math.max(0, nowMillis - Math.max(table.createdMillis(), configured.increasedMillis()))
            / 1e3;
    if (tracked == null) {
      // The new table of a test stands for a deployed one, which has saved up its burst.
      double unusedSeconds =
          StrictMode.rules(image).has(StrictRule.CAPACITY)
              ? configured.burstSeconds()
              : Math.min(ageSeconds, (nowNanos - termStartNanos) / 1e9);
      tracked =
          new Tracked(
              new SharedLimit(limit, configured.burstSeconds(), unusedSeconds, nowNanos),
              configured,
              table.revision(),
              nowNanos);
      limits.put(key, tracked);
    } else {
      tracked.shared.setLimit(limit, configured.burstSeconds(), ageSeconds, nowNanos);
      tracked.configured = configured;
      tracked.revision = table.revision();
    }
    return tracked;
  }

  private void measurePeak(
      ClusterImage image, TableRecord table, Tracked tracked, double consumed, long nowNanos) {
    long elapsedNanos = nowNanos - tracked.windowStartNanos;
    if (elapsedNanos > 0) { // The report that starts a window is about the time before it.
      tracked.windowUnits += consumed;
    }
    if (elapsedNanos < PEAK_WINDOW_NANOS) {
      return;
    }
    double measured =
        tracked.configured.scale()
            * Math.min(tracked.windowUnits * 1e9 / elapsedNanos, tracked.shared.limit());
    tracked.windowUnits = 0;
    tracked.windowStartNanos = nowNanos;
    var configured = tracked.configured;
    if (!configured.provisioned() && 2 * measured > configured.units()) {
      peaks.offer(image, table, configured.key(), measured, clock.millis());
    }
  }
}
