package dev.stator.router.request.compile;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.plan.CancellationReason;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.DataResult;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.TransactPlan;
import dev.stator.router.request.plan.TransactResult;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.plan.WriteResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Combines reads or writes into a transaction.
 *
 * <p>Each part is a function that calls {@link ItemCompiler}. The first validation error of these
 * functions becomes a cancellation reason, because it depends on the table. Errors that the request
 * alone shows, such as a syntax error or an oversized item, are plain errors in DynamoDB, so the
 * caller checks them first.
 */
public final class TransactionCompiler {
  private TransactionCompiler() {}

  /**
   * @param token null if the client sent none
   * @throws RequestException if two parts name one item, or a key value is empty
   */
  public static TransactPlan<WriteResult.Applied> write(
      List<Supplier<WritePlan>> parts, TransactPlan.@Nullable ClientToken token) {
    return compile(parts, WritePlan::rowKey, token, plans -> new TransactPlan.Write(plans, token));
  }

  /**
   * @throws RequestException if two parts name one item, or a key value is empty
   */
  public static TransactPlan<GetPlan.Result> get(List<Supplier<GetPlan>> parts) {
    return compile(parts, GetPlan::rowKey, null, TransactPlan.Get::new);
  }

  private static <P extends DataPlan<?>, R extends DataResult> TransactPlan<R> compile(
      List<Supplier<P>> parts,
      Function<P, Bytes> rowKey,
      TransactPlan.@Nullable ClientToken token,
      Function<List<P>, TransactPlan<R>> combine) {
    var plans = new ArrayList<P>(parts.size());
    TransactResult.Cancelled<R> cancelled = null;
    for (int i = 0; i < parts.size(); i++) {
      try {
        plans.add(parts.get(i).get());
      } catch (RequestException e) {
        if (e.code() != ErrorCode.VALIDATION || e.isEmptyKeyValue()) {
          throw e;
        }
        if (cancelled == null) {
          cancelled =
              TransactResult.Cancelled.by(i, CancellationReason.invalid(e.text()), parts.size());
        }
      }
    }
    var rowKeys = HashSet.<Bytes>newHashSet(plans.size());
    for (var plan : plans) {
      if (!rowKeys.add(rowKey.apply(plan))) {
        throw RequestException.validation(
            "Transaction request cannot include multiple operations on one item");
      }
    }
    return cancelled == null
        ? combine.apply(plans)
        : new TransactPlan.Invalid<>(plans, cancelled, token);
  }
}
