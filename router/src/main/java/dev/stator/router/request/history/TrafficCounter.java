package dev.stator.router.request.history;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.history.CacheLookups;
import dev.stator.model.history.Throttles;
import dev.stator.model.history.Traffic;
import dev.stator.model.history.Usage;
import dev.stator.model.history.UsageKey;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.DataResult;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.RangePlan;
import dev.stator.router.request.plan.WriteResult;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Counts the traffic of some threads during one step. Not thread-safe. */
final class TrafficCounter {
  private final Budget budget;
  private final RequestCounter requests = new RequestCounter();
  private final Map<Integer, RequestCounter> requestsByTable = new HashMap<>();
  private final Map<UsageKey, UsageCounter> usage = new HashMap<>();

  /** The counter that was used last. A lookup in the map boxes the table's ID. */
  private @Nullable RequestCounter lastTable;

  private int lastTableId;
  private boolean droppedUsage;
  private boolean droppedTables;
  private double readUnits;
  private double writeUnits;
  private Throttles throttles = Throttles.NONE;
  private long cacheHits;
  private long cacheMisses;
  private long cacheLagMillis;
  private long nowMillis;

  /** The free memory that all counters of one step share. */
  record Budget(AtomicLong usageBytes, AtomicLong tableBytes) {
    Budget(long usageBytes) {
      this(new AtomicLong(usageBytes), new AtomicLong(usageBytes / 2));
    }
  }

  TrafficCounter(Budget budget) {
    this.budget = budget;
  }

  /** Sets the time of the usage that is counted next. */
  TrafficCounter at(long millis) {
    nowMillis = millis;
    return this;
  }

  /** At the memory limit, returns a counter that is not kept. */
  private UsageCounter usageOf(int tableId, String index) {
    var key = new UsageKey(tableId, index);
    var counter = usage.get(key);
    if (counter == null) {
      counter = new UsageCounter();
      if (budget.usageBytes.addAndGet(-(UsageCounter.HEAP_BYTES + key.heapBytes())) >= 0) {
        usage.put(key, counter);
      } else {
        droppedUsage = true;
      }
    }
    counter.usedAt(nowMillis);
    return counter;
  }

  void finished(RequestKind kind, @Nullable ErrorCode error, boolean throttled, long nanos) {
    requests.finished(kind, error, throttled, nanos);
  }

  void finishedInTable(
      int tableId, RequestKind kind, @Nullable ErrorCode error, boolean throttled, long nanos) {
    var counter = tableId == lastTableId ? lastTable : requestsByTable.get(tableId);
    if (counter == null) {
      if (budget.tableBytes.addAndGet(-RequestCounter.HEAP_BYTES) < 0) {
        droppedTables = true;
        return;
      }
      counter = new RequestCounter();
      requestsByTable.put(tableId, counter);
    }
    lastTable = counter;
    lastTableId = tableId;
    counter.finished(kind, error, throttled, nanos);
  }

  /**
   * @param tableId 0 if the request was throttled before its table was known
   */
  void throttled(int tableId, String index, boolean write, Throttles events) {
    throttles = throttles.plus(events);
    if (tableId != 0) {
      usageOf(tableId, index).throttled(write, events);
    }
  }

  void cacheLookup(int tableId, boolean hit) {
    if (hit) {
      cacheHits++;
    } else {
      cacheMisses++;
    }
    usageOf(tableId, "").cacheLookup(hit);
  }

  void cacheLag(long millis) {
    cacheLagMillis = Math.max(cacheLagMillis, millis);
  }

  void read(DataPlan<?> plan, DataResult result) {
    int tableId = plan.table().schema().tableId();
    var units = result.units();
    readUnits += units.total();
    if (!(plan instanceof RangePlan range && result instanceof RangePlan.Result(var page, _))) {
      int returned = result instanceof GetPlan.Result get && get.item() != null ? 1 : 0;
      usageOf(tableId, "").get.add(1, units.total(), 0, returned);
      return;
    }
    var index = range.order().index();
    var target = requestsOf(range, usageOf(tableId, index == null ? "" : index.name()));
    target.add(
        1,
        index == null ? units.total() : units.total() - units.table(),
        page.scanned(),
        page.count());
    if (index != null && index.local()) {
      requestsOf(range, usageOf(tableId, "")).add(0, units.total(), 0, 0);
    }
  }

  private static UsageCounter.Requests requestsOf(RangePlan plan, UsageCounter counter) {
    return plan instanceof RangePlan.Scan ? counter.scan : counter.query;
  }

  void wrote(DataPlan<?> plan, DataResult result) {
    int tableId = plan.table().schema().tableId();
    var units = result.units();
    writeUnits += units.total();
    var table = usageOf(tableId, "");
    table.write.add(1, units.withoutGlobalIndexes(), 0, 0);
    if (result instanceof WriteResult.Applied applied) {
      table.wroteItem(applied.itemBytes());
    }
    wroteIndexes(tableId, units.localIndexes());
    wroteIndexes(tableId, units.globalIndexes());
  }

  void replicated(int tableId, int count, ConsumedUnits units) {
    writeUnits += units.total();
    usageOf(tableId, "").write.add(count, units.withoutGlobalIndexes(), 0, 0);
    wroteIndexes(tableId, units.localIndexes());
    wroteIndexes(tableId, units.globalIndexes());
  }

  private void wroteIndexes(int tableId, Map<String, Double> unitsByIndex) {
    if (!unitsByIndex.isEmpty()) {
      unitsByIndex.forEach((index, units) -> usageOf(tableId, index).write.add(1, units, 0, 0));
    }
  }

  Traffic traffic() {
    var cache = CacheLookups.of(cacheHits, cacheMisses);
    return requests
        .total()
        .plus(Traffic.consumed(readUnits, writeUnits, throttles, cache, cacheLagMillis));
  }

  void addTablesTo(Map<Integer, Traffic> sum) {
    requestsByTable.forEach(
        (tableId, counter) -> sum.merge(tableId, counter.total(), Traffic::plus));
  }

  boolean droppedTables() {
    return droppedTables;
  }

  void addUsageTo(Map<UsageKey, Usage> sum) {
    usage.forEach((key, counter) -> sum.merge(key, counter.total(), Usage::plus));
  }

  boolean droppedUsage() {
    return droppedUsage;
  }
}
