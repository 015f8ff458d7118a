package dev.stator.router.request.pipeline;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.write.ItemWrite;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.cache.ReadCache;
import dev.stator.router.request.capacity.CapacityLimiter;
import dev.stator.router.request.capacity.Reservation;
import dev.stator.router.request.lag.ItemHistory;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.DataResult;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.RangePlan;
import dev.stator.router.request.plan.TransactPlan;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.plan.WriteResult;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.support.memory.RequestMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes one authorized read or write outside a transaction: from the cache if possible, and
 * otherwise on storage, within the table's capacity. Blocks; thread-safe.
 */
final class DataAccess {
  private final StorageClient storage;
  private final StorageClient leaders;
  private final CapacityLimiter capacity;
  private final ReadCache cache;
  private final ItemHistory history;

  DataAccess(
      StorageClient storage, CapacityLimiter capacity, ReadCache cache, ItemHistory history) {
    this.storage = storage;
    this.leaders = storage.readingFromLeaders();
    this.capacity = capacity;
    this.cache = cache;
    this.history = history;
  }

  /**
   * @param position the part's position in its batch, or {@link RequestContext#NOT_IN_BATCH}
   */
  @SuppressWarnings("unchecked") // Each case produces the result type that its plan declares.
  <R extends DataResult> R execute(DataPlan<R> plan, RequestContext request, int position) {
    DataResult result =
        switch (plan) {
          case WritePlan write -> write(write, request, position);
          case GetPlan get when !get.consistent() && isCached(get, request) ->
              cache.get(
                  get, request.memory(), whole -> admitAndSend(leaders, whole, request, position));
          case RangePlan range when !range.read().consistent() && isCached(range, request) ->
              cache.page(
                  range, request.memory(), () -> admitAndSend(leaders, range, request, position));
          case GetPlan _, RangePlan _ -> admitAndSend(storage, plan, request, position);
        };
    return (R) result;
  }

  /** Returns the result of a read that the cache can answer at once, or null. */
  GetPlan.@Nullable Result getIfCached(GetPlan plan, RequestContext request) {
    return !plan.consistent() && isCached(plan, request)
        ? cache.getIfPresent(plan, request.memory())
        : null;
  }

  /** Whether a read needs neither the cache, nor lag, nor a check of capacity. */
  boolean isPlainRead(GetPlan plan, RequestContext request) {
    return (plan.consistent()
            || !(request.isStrict(StrictRule.STALE_READS) || isCached(plan, request)))
        && !capacity.isEnforced(plan.table());
  }

  /** Returns the result of a plain read that was sent with others, and counts its capacity. */
  GetPlan.Result completePlainRead(GetPlan plan, StorageReply.Found found) {
    var result = ItemReads.result(plan, found.item(), found.size());
    capacity.reserve(plan, false).settle(result.units(), false);
    return result;
  }

  /**
   * Runs a write transaction, and then invalidates what it may have changed, whatever its outcome.
   */
  <T> T transact(TransactPlan<?> plan, RequestContext request, Supplier<T> transaction) {
    try {
      return request.isStrict(StrictRule.STALE_READS) && plan instanceof TransactPlan.Write
          ? withLag(plan.parts(), transaction)
          : transaction.get();
    } finally {
      for (var part : plan.parts()) {
        if (part instanceof WritePlan write
            && !(write.operation() instanceof ItemWrite.Operation.Check)) {
          cache.invalidate(write);
          invalidateGlobalIndexes(write);
          if (!request.isStrict(StrictRule.STALE_READS)) {
            history.forget(write.table(), write.rowKey());
          }
        }
      }
    }
  }

  /** Records the states of the written items for lagging reads, and then runs the write. */
  private <T> T withLag(List<?> parts, Supplier<T> write) {
    var earlier = new ArrayList<ItemHistory.Entry>();
    try {
      for (var part : parts) {
        var entry = part instanceof WritePlan plan ? beginLag(plan) : null;
        if (entry != null) {
          earlier.add(entry);
        }
      }
      return write.get();
    } finally {
      earlier.forEach(ItemHistory.Entry::endWrite);
    }
  }

  private ItemHistory.@Nullable Entry beginLag(WritePlan plan) {
    try {
      // The history has its own memory limit.
      var current =
          storage.read(
              plan.table().schema().tableId(), plan.rowKey(), true, RequestMemory.unlimited());
      return history.beginWrite(plan.table(), plan.rowKey(), current.item());
    } catch (RequestException e) {
      if (!e.code().isThrottling()) {
        throw e;
      }
      return null; // Only the write itself may be throttled. It then has no lag.
    }
  }

  /** A lagging result must not be cached, and a hit would hide the lag and the read's cost. */
  private boolean isCached(DataPlan<?> plan, RequestContext request) {
    return !request.isStrict(StrictRule.STALE_READS)
        && cache.isEnabled(plan.table(), request.cachesEveryTable());
  }

  /**
   * A retry can get the recorded outcome of a write that has since been overwritten, so it is not
   * cached.
   */
  private WriteResult write(WritePlan plan, RequestContext request, int position) {
    var reservation = admit(plan, request, position);
    try {
      return cache.write(
          plan,
          () -> isCached(plan, request) && request.writeId(position).isNew(),
          () -> send(storage, reservation, plan, request, position));
    } finally {
      invalidateGlobalIndexes(plan);
    }
  }

  /** Returns the recorded result of a write, or null. Uses no capacity. */
  @Nullable WriteResult findResult(WritePlan plan, RequestContext request, int position) {
    var result = new ItemWrites(storage).findResult(plan, request.writeId(position), request);
    if (result != null) { // Another router may have sent the write.
      cache.invalidate(plan);
      invalidateGlobalIndexes(plan);
    }
    return result;
  }

  /**
   * In local mode, a read of a global index must not overtake the invalidation of an earlier write.
   */
  private void invalidateGlobalIndexes(WritePlan plan) {
    if (storage.indexReadsAwaitWrites()) {
      cache.invalidateGlobalIndexes(plan.table().schema());
    }
  }

  private <R extends DataResult> R admitAndSend(
      StorageClient client, DataPlan<R> plan, RequestContext request, int position) {
    return send(client, admit(plan, request, position), plan, request, position);
  }

  private Reservation admit(DataPlan<?> plan, RequestContext request, int position) {
    return request.isAdmitted() && position == RequestContext.NOT_IN_BATCH
        ? capacity.reserve(plan, false)
        : capacity.admit(plan);
  }

  private <R extends DataResult> R send(
      StorageClient unlimited,
      Reservation reservation,
      DataPlan<R> plan,
      RequestContext request,
      int position) {
    var client =
        reservation.enforced()
            ? unlimited.limited(
                reply -> capacity.partitionThrottled(plan.table(), reply.indexId(), reply.write()))
            : unlimited;
    R result;
    try {
      result = call(client, plan, request, position);
    } catch (RuntimeException e) {
      reservation.fail(e);
      throw e;
    }
    reservation.settle(
        isConflict(result) ? ConsumedUnits.NONE : result.units(), plan instanceof WritePlan);
    return result;
  }

  @SuppressWarnings("unchecked") // Each case produces the result type that its plan declares.
  private <R extends DataResult> R call(
      StorageClient client, DataPlan<R> plan, RequestContext request, int position) {
    var memory = request.memory();
    DataResult result =
        switch (plan) {
          case GetPlan get -> reads(client, get.consistent(), request).get(get, memory);
          case RangePlan.Query query ->
              reads(client, query.read().consistent(), request).query(query, memory);
          case RangePlan.Scan scan ->
              reads(client, scan.read().consistent(), request).scan(scan, memory);
          case WritePlan write -> sendWrite(client, write, request, position);
        };
    return (R) result;
  }

  private ItemReads reads(StorageClient client, boolean consistent, RequestContext request) {
    return new ItemReads(
        client, request.isStrict(StrictRule.STALE_READS) && !consistent ? history : null);
  }

  private WriteResult sendWrite(
      StorageClient client, WritePlan plan, RequestContext request, int position) {
    var writes = new ItemWrites(client);
    var id = request.writeId(position);
    if (request.isStrict(StrictRule.STALE_READS)) {
      return withLag(List.of(plan), () -> writes.write(plan, id, request));
    }
    history.forget(plan.table(), plan.rowKey());
    return writes.write(plan, id, request);
  }

  static boolean isConflict(DataResult result) {
    return result instanceof WriteResult.Rejected rejected
        && rejected.error() == ErrorCode.TRANSACTION_CONFLICT;
  }
}
