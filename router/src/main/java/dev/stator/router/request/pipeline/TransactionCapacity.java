package dev.stator.router.request.pipeline;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.capacity.CapacityLimiter;
import dev.stator.router.request.capacity.Reservation;
import dev.stator.router.request.plan.CancellationReason;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.DataResult;
import dev.stator.router.request.plan.TransactResult;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.request.routing.TransactionClient;
import dev.stator.router.request.table.TableArn;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies capacity limits to one transaction, which is admitted or throttled as a whole. */
final class TransactionCapacity {
  private final CapacityLimiter limiter;
  private final List<? extends DataPlan<?>> parts;

  TransactionCapacity(CapacityLimiter limiter, List<? extends DataPlan<?>> parts) {
    this.limiter = limiter;
    this.parts = parts;
  }

  boolean isEnforced() {
    return parts.stream().anyMatch(part -> limiter.isEnforced(part.table()));
  }

  /** Returns the cancellation if a table or index has no capacity left, or else null. */
  <R extends DataResult> TransactResult.@Nullable Cancelled<R> check() {
    var reasons = parts.stream().map(part -> reason(limiter.check(part))).toList();
    return reasons.stream().anyMatch(CancellationReason::isThrottling)
        ? new TransactResult.Cancelled<>(reasons)
        : null;
  }

  private static CancellationReason reason(@Nullable RequestException throttled) {
    return throttled == null
        ? CancellationReason.NONE
        : CancellationReason.throttled(throttled.code(), throttled.text());
  }

  /** Returns a client whose calls are subject to the limits of partitions. */
  TransactionClient limitedClient(StorageClient storage) {
    return new TransactionClient(
        storage.limited(reply ->
            limiter.partitionThrottled(table(reply.tableId()), reply.indexId(), reply.write())));
  }

  private TableRecord table(int tableId) {
    for (var part : parts) {
      if (part.table().schema().tableId() == tableId) {
        return part.table();
      }
    }
    return parts.getFirst().table();
  }

  /**
   * Runs the transaction and charges its cost. A cancelled transaction costs its estimate, as in
   * DynamoDB, unless it was throttled.
   */
  <R extends DataResult> TransactResult<R> charge(Supplier<TransactResult<R>> transaction) {
    var reservations = parts.stream().map(part -> limiter.reserve(part, true)).toList();
    TransactResult<R> result;
    try {
      result = transaction.get();
    } catch (RuntimeException e) {
      reservations.forEach(reservation -> reservation.fail(e));
      if (e instanceof RequestException error && !error.throttlingReasons().isEmpty()) {
        return cancelledBy(error);
      }
      throw e;
    }
    switch (result) {
      case TransactResult.Completed<R>(var results, var wrote) -> {
        for (int i = 0; i < parts.size(); i++) {
          reservations.get(i).settle(results.get(i).units(), wrote);
        }
      }
      case TransactResult.Cancelled<R>(var reasons) ->
          reservations.forEach(
              reasons.stream().anyMatch(CancellationReason::isThrottling)
                  ? Reservation::release
                  : Reservation::keep);
    }
    return result;
  }

  /** Returns the cancellation of a read that a partition throttled. */
  private <R extends DataResult> TransactResult<R> cancelledBy(RequestException throttled) {
    return new TransactResult.Cancelled<>(
        parts.stream().map(part -> reason(concerns(throttled, part) ? throttled : null)).toList());
  }

  /** Whether an error is about a limit of a part's table, or of one of its indexes. */
  static boolean concerns(RequestException throttled, DataPlan<?> part) {
    var resource = throttled.throttlingReasons().getFirst().resource();
    return (resource + "/").startsWith(TableArn.of(part.table()) + "/");
  }
}
