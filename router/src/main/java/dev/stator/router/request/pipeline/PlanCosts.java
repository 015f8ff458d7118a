package dev.stator.router.request.pipeline;

import dev.stator.model.capacity.Limits;
import dev.stator.model.write.ItemWrite;
import dev.stator.proto.item.ChangePage;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.DataResult;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.RangePlan;
import dev.stator.router.request.plan.SearchPlan;
import dev.stator.router.request.plan.StreamPlan;
import dev.stator.router.request.plan.TransactPlan;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.plan.WriteResult;
import dev.stator.router.support.admission.UnparsedRequest;
import dev.stator.runtime.admission.Cost;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Estimates the {@link Cost} of plans. Only the size of a put is known in advance. Other sizes are
 * moving averages by table, index, operation and order of magnitude of the limit. Thread-safe.
 */
final class PlanCosts {
  /** A byte takes about twice as much CPU to replicate as to return. */
  private static final int WRITE_FACTOR = 2;

  private static final int TRANSACTION_FACTOR = 3;
  private static final long UNKNOWN_ITEM_BYTES = 1 << 10;
  private static final long UNKNOWN_RESULT_BYTES = 64 << 10;
  private static final int SLOT_BITS = 13;

  private enum Kind {
    GET,
    CHANGE,
    QUERY,
    SCAN,
    SEARCH,
    RECORDS,
    UNPARSED
  }

  /** Each slot has a key in its upper half and bytes in its lower half. A collision replaces it. */
  private final AtomicLongArray averages = new AtomicLongArray(1 << SLOT_BITS);

  private static long ofWrite(long bytes) {
    return Cost.CALL + WRITE_FACTOR * bytes;
  }

  long of(DataPlan<?> plan) {
    return switch (plan) {
      case WritePlan write when write.operation() instanceof ItemWrite.Operation.Put(var item) ->
          ofWrite(item.length());
      case WritePlan _ -> ofWrite(average(key(plan), UNKNOWN_ITEM_BYTES));
      case GetPlan _ -> Cost.CALL + average(key(plan), UNKNOWN_ITEM_BYTES);
      case RangePlan range -> {
        long most = plan instanceof RangePlan.Scan ? Limits.PAGE_BYTES_MAX : UNKNOWN_RESULT_BYTES;
        yield Cost.CALL
            + average(key(plan), Math.min(most, range.read().itemsMax() * UNKNOWN_ITEM_BYTES));
      }
    };
  }

  long of(SearchPlan plan) {
    return Cost.CALL + average(key(plan), UNKNOWN_RESULT_BYTES);
  }

  long of(StreamPlan.ReadRecords plan) {
    return Cost.CALL + average(key(plan), UNKNOWN_RESULT_BYTES);
  }

  /** Returns what the plans of similar requests have cost. */
  long of(UnparsedRequest request) {
    return Math.max(ofWrite(request.bodyBytes()), average(key(request), 0));
  }

  long ofBatch(Collection<? extends DataPlan<?>> parts) {
    long cost = 0;
    for (var part : parts) {
      cost += of(part);
    }
    return cost;
  }

  long ofTransaction(TransactPlan<?> plan) {
    return TRANSACTION_FACTOR * ofBatch(plan.parts());
  }

  void observe(DataPlan<?> plan, DataResult result) {
    switch (result) {
      case GetPlan.Result get -> update(key(plan), get.itemBytes());
      case RangePlan.Result(var page, _) -> update(key(plan), page.weight() + page.fetchedBytes());
      case WriteResult _ -> update(key(plan), (long) result.units().total() << 10); // 1 KB a unit
    }
  }

  void observe(SearchPlan plan, SearchPlan.Result result) {
    update(key(plan), result.meteredBytes());
  }

  void observe(StreamPlan.ReadRecords plan, ChangePage page) {
    update(key(plan), page.bytes());
  }

  void observe(UnparsedRequest request, long planCost) {
    update(key(request), planCost);
  }

  private long average(int key, long unknownBytes) {
    long entry = averages.get(slot(key));
    return (int) (entry >> Integer.SIZE) == key ? (int) entry : unknownBytes;
  }

  /** A steady workload writes nothing, so that cores do not contend for its slot. */
  private void update(int key, long observedBytes) {
    long bytes = Math.min(observedBytes, Limits.PAGE_BYTES_MAX);
    long average = average(key, -1);
    if (average < 0 || Math.abs(bytes - average) > (Cost.CALL + average) / 8) {
      long next = average < 0 ? bytes : average + (bytes - average) / 8;
      averages.set(slot(key), ((long) key << Integer.SIZE) | next);
    }
  }

  private static int slot(int key) {
    return key >>> (Integer.SIZE - SLOT_BITS);
  }

  private static int key(DataPlan<?> plan) {
    int table = plan.table().schema().tableId();
    if (plan instanceof RangePlan range) {
      var index = range.order().index();
      return key(
          plan instanceof RangePlan.Scan ? Kind.SCAN : Kind.QUERY,
          table + (index == null ? 0 : index.name().hashCode()),
          range.read().itemsMax());
    }
    return key(plan instanceof GetPlan ? Kind.GET : Kind.CHANGE, table, 1);
  }

  private static int key(SearchPlan plan) {
    var search = plan.search();
    return key(Kind.SEARCH, search.tableId() + plan.index().name().hashCode(), search.topK());
  }

  private static int key(StreamPlan.ReadRecords plan) {
    return key(Kind.RECORDS, plan.stream().hashCode(), plan.recordsMax());
  }

  private static int key(UnparsedRequest request) {
    int source = request.tableName().hashCode() + request.operation().hashCode();
    return key(Kind.UNPARSED, source, request.bodyBytes());
  }

  @SuppressWarnings("EnumOrdinal")
  private static int key(Kind kind, int source, int limit) {
    return ((source << 9) | (kind.ordinal() << 6) | Integer.numberOfLeadingZeros(limit))
        * 0x9e3779b9; // Fibonacci hashing
  }
}
