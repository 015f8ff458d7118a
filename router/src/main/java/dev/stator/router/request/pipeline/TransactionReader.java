package dev.stator.router.request.pipeline;

import dev.stator.coordination.transaction.ReadValidation;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.ProjectionEvaluator;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.transaction.Observation;
import dev.stator.router.request.plan.CancellationReason;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.TransactResult;
import dev.stator.router.request.routing.TransactionClient;
import dev.stator.runtime.retry.Backoff;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** Executes read transactions. They take no locks; see {@link ReadValidation}. Thread-safe. */
final class TransactionReader {
  private static final int ATTEMPTS_MAX = 4;

  private final TransactionClient client;

  TransactionReader(TransactionClient client) {
    this.client = client;
  }

  /**
   * @param firstRound sends the first observation of each item, which is the one that partitions
   *     count against their limits
   */
  TransactResult<GetPlan.Result> read(
      List<GetPlan> parts, TransactionClient firstRound, RequestContext request) {
    var memory = request.memory();
    int attemptsMax = request.isStrict(StrictRule.CONFLICTS) ? 1 : ATTEMPTS_MAX;
    var rowKeys = parts.stream().map(GetPlan::rowKey).toList();
    long deadlineNanos = client.deadlineNanos();
    var backoff = Backoff.ofMillis(2, 16);
    for (int attempt = 1; ; attempt++) {
      var round =
          (attempt == 1 ? firstRound : client)
              .observe(
                  rowKeys, Limits.TRANSACTION_BYTES_MAX + 1L, attempt == 1, deadlineNanos, memory);
      var first = round.observations();
      if (first.stream().mapToLong(Observation::size).sum() > Limits.TRANSACTION_BYTES_MAX) {
        throw RequestException.validation(
            "The aggregate size of the items in the transaction cannot exceed 4 MB");
      }
      var second =
          parts.size() == 1
                  || (round.onePartition() && ReadValidation.isSnapshotOfOnePartition(first))
              ? first
              : client.observe(rowKeys, 0, false, deadlineNanos, memory).observations();
      var conflicts = ReadValidation.conflicts(first, second);
      if (conflicts.isEmpty()) {
        return new TransactResult.Completed<>(
            IntStream.range(0, parts.size())
                .mapToObj(i -> result(parts.get(i), first.get(i)))
                .toList(),
            false);
      }
      if (attempt == attemptsMax
          || !client.pause(backoff.nextWithJitter(), deadlineNanos, memory.timeline())) {
        var reasons = new ArrayList<>(Collections.nCopies(parts.size(), CancellationReason.NONE));
        conflicts.forEach(position -> reasons.set(position, CancellationReason.CONFLICT));
        return new TransactResult.Cancelled<>(reasons);
      }
      memory.release(first.stream().mapToLong(TransactionReader::encodedBytes).sum());
    }
  }

  private static long encodedBytes(Observation seen) {
    var item = seen.item();
    return item == null ? 0 : item.length();
  }

  private static GetPlan.Result result(GetPlan plan, Observation seen) {
    var item = seen.item();
    var projection = plan.projection();
    return new GetPlan.Result(
        item == null || projection == null ? item : ProjectionEvaluator.project(projection, item),
        seen.size(),
        ConsumedUnits.of(CapacityUnits.transactionalRead(seen.size())));
  }
}
