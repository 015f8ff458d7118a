package dev.stator.model.write;

import dev.stator.model.capacity.Limits;
import dev.stator.model.expression.ConditionPaths;
import dev.stator.model.expression.UpdateExpression.Action;
import dev.stator.model.expression.UpdateExpression.Value;

/**
 * Estimates the work of a write's expressions, in bytes of items. The estimate decides which writes
 * of a log entry are deferred, so a change needs a new semantics version. It therefore depends only
 * on sizes, and not on the algorithms of the evaluators.
 */
public final class EvaluationCost {
  /** The size of the item covers this many reads of it. */
  private static final int FREE_READS = 8;

  /** Evaluation indexes the item, and an update stops building values, before it costs more. */
  private static final long BYTES_MAX = 8L * Limits.ITEM_BYTES_MAX;

  private EvaluationCost() {}

  /**
   * Returns the cost beyond reading and writing the item. Each path can read or copy all of it.
   *
   * @param itemSize DynamoDB's size of the stored item
   */
  public static long of(ItemWrite write, int itemSize) {
    long reads = write.condition() == null ? 0 : ConditionPaths.of(write.condition()).size();
    if (write.operation() instanceof ItemWrite.Operation.Update update) {
      for (var action : update.expression().actions()) {
        reads += reads(action);
      }
    }
    return Math.clamp((reads - FREE_READS) * itemSize, 0, BYTES_MAX);
  }

  private static int reads(Action action) {
    int ofParent = action.path().steps().size() > 1 ? 1 : 0;
    return ofParent
        + switch (action) {
          case Action.Set set -> reads(set.value());
          case Action.Remove _ -> 0;
          case Action.Add _, Action.Delete _ -> 1;
        };
  }

  private static int reads(Value value) {
    return switch (value) {
      case Value.Literal _ -> 0;
      case Value.Attribute _ -> 1;
      case Value.Plus(var left, var right) -> reads(left) + reads(right);
      case Value.Minus(var left, var right) -> reads(left) + reads(right);
      case Value.IfNotExists(_, var otherwise) -> 1 + reads(otherwise);
      case Value.ListAppend(var head, var tail) -> reads(head) + reads(tail);
    };
  }
}
