package dev.stator.router.request.pipeline;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.FaultKind;
import dev.stator.proto.item.RangePage;
import dev.stator.router.request.capacity.CapacityLimiter;
import dev.stator.router.request.fault.RequestFaults.PartFault;
import dev.stator.router.request.plan.CancellationReason;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.DataResult;
import dev.stator.router.request.plan.RangePlan;
import dev.stator.router.request.plan.TableAccess;
import dev.stator.router.request.plan.TransactResult;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.plan.WriteResult;
import dev.stator.router.request.routing.StorageClient;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies the lab's faults to reads and writes. A rejected part never reaches storage, and a
 * shortened page is a real page with a lower limit, so no result is wrong. Thread-safe.
 */
final class InjectedFaults {
  private final ItemReads reads;
  private final CapacityLimiter capacity;

  InjectedFaults(StorageClient storage, CapacityLimiter capacity) {
    this.reads = new ItemReads(storage);
    this.capacity = capacity;
  }

  /**
   * Returns the result of a read or write that has a fault.
   *
   * @param execute runs a plan in the normal way
   * @throws RequestException if it is throttled or left unprocessed
   */
  DataResult execute(
      DataPlan<?> plan,
      PartFault fault,
      RequestContext request,
      Function<DataPlan<?>, DataResult> execute) {
    return switch (fault.kind()) {
      case THROTTLE, UNPROCESSED -> throw throttled(plan);
      case CONFLICT ->
          new WriteResult.Rejected(
              ErrorCode.TRANSACTION_CONFLICT,
              Objects.requireNonNull(CancellationReason.CONFLICT.message()),
              ConsumedUnits.NONE);
      case SHORT_PAGE, EMPTY_PAGE -> execute.apply(shorten((RangePlan) plan, fault, request));
      case LATENCY, ERROR_BEFORE, ERROR_AFTER, DROP_BEFORE, DROP_AFTER, INDEX_DELAY ->
          throw new IllegalArgumentException(fault.kind() + " is not a fault of one part");
    };
  }

  /** Returns the cancellation of a transaction that has a fault, or null. */
  <R extends DataResult> TransactResult.@Nullable Cancelled<R> cancellation(
      List<? extends DataPlan<?>> parts, RequestContext request) {
    if (request.faults() == null || parts.stream().allMatch(part -> request.fault(part) == null)) {
      return null;
    }
    return new TransactResult.Cancelled<>(
        parts.stream().map(part -> reason(part, request.fault(part))).toList());
  }

  private CancellationReason reason(DataPlan<?> part, @Nullable PartFault fault) {
    if (fault == null) {
      return CancellationReason.NONE;
    }
    if (fault.kind() == FaultKind.CONFLICT) {
      return CancellationReason.CONFLICT;
    }
    var error = throttled(part);
    return CancellationReason.throttled(error.code(), error.text());
  }

  /** Returns the error of a hot partition, which any table can have, whatever its capacity. */
  RequestException throttled(TableAccess plan) {
    int indexId =
        plan instanceof RangePlan range && range.order().global() ? range.order().number() : 0;
    return capacity.partitionThrottled(plan.table(), indexId, plan instanceof WritePlan);
  }

  /** Every page evaluates at least one item, so paging ends even if each page has a fault. */
  private RangePlan shorten(RangePlan plan, PartFault fault, RequestContext request) {
    int limit =
        fault.kind() == FaultKind.EMPTY_PAGE
            ? uniformPrefix(plan, request)
            : 1
                + (int)
                    (fault.random() * (count(plan, plan.read().itemsMax(), request).scanned() - 1));
    return plan.with(plan.read().withItemsMax(Math.max(1, limit)));
  }

  /**
   * Returns a number of leading items that all fail the filter, or all pass it. In the first case
   * the page is empty. In the second, it ends before the items that make a later page empty, or
   * exactly at the last item, which is followed by an empty last page.
   */
  private int uniformPrefix(RangePlan plan, RequestContext request) {
    var page = count(plan, 1, request);
    boolean passes = page.count() > 0;
    int itemsMax = plan.read().itemsMax();
    for (int limit = 1; page.scanned() == limit && limit < itemsMax; ) {
      limit = Math.min(2 * limit, itemsMax);
      var longer = count(plan, limit, request);
      if (longer.count() != (passes ? longer.scanned() : 0)) {
        break;
      }
      page = longer;
    }
    return page.scanned();
  }

  /** Counts the items of a page, without consuming capacity. */
  private RangePage count(RangePlan plan, int limit, RequestContext request) {
    var result =
        switch (plan.with(plan.read().withItemsMax(limit).asCount())) {
          case RangePlan.Query query -> reads.query(query, request.memory());
          case RangePlan.Scan scan -> reads.scan(scan, request.memory());
        };
    return result.page();
  }
}
