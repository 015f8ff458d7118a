package dev.stator.router.request.pipeline;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.write.ItemWrite;
import dev.stator.router.request.cache.ReadCache;
import dev.stator.router.request.capacity.CapacityLimiter;
import dev.stator.router.request.capacity.Reservation;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.DataResult;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.RangePlan;
import dev.stator.router.request.plan.TransactPlan;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.plan.WriteResult;
import dev.stator.router.request.routing.StorageClient;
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

  DataAccess(StorageClient storage, CapacityLimiter capacity, ReadCache cache) {
    this.storage = storage;
    this.leaders = storage.readingFromLeaders();
    this.capacity = capacity;
    this.cache = cache;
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

  /**
   * Runs a write transaction, and then invalidates what it may have changed, whatever its outcome.
   */
  <T> T transact(TransactPlan<?> plan, Supplier<T> transaction) {
    try {
      return transaction.get();
    } finally {
      for (var part : plan.parts()) {
        if (part instanceof WritePlan write
            && !(write.operation() instanceof ItemWrite.Operation.Check)) {
          cache.invalidate(write);
          invalidateGlobalIndexes(write);
        }
      }
    }
  }

  private boolean isCached(DataPlan<?> plan, RequestContext request) {
    return cache.isEnabled(plan.table(), request.cachesEveryTable());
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
  private static <R extends DataResult> R call(
      StorageClient client, DataPlan<R> plan, RequestContext request, int position) {
    var memory = request.memory();
    DataResult result =
        switch (plan) {
          case GetPlan get -> new ItemReads(client).get(get, memory);
          case RangePlan.Query query -> new ItemReads(client).query(query, memory);
          case RangePlan.Scan scan -> new ItemReads(client).scan(scan, memory);
          case WritePlan write ->
              new ItemWrites(client).write(write, request.writeId(position), request);
        };
    return (R) result;
  }

  static boolean isConflict(DataResult result) {
    return result instanceof WriteResult.Rejected rejected
        && rejected.error() == ErrorCode.TRANSACTION_CONFLICT;
  }
}
