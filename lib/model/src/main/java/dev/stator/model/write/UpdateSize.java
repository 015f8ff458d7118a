package dev.stator.model.write;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.UpdateEvaluator;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.expression.UpdateExpression.Action;
import dev.stator.model.expression.UpdateExpression.Value;
import dev.stator.model.item.Items;

/**
 * The size of an update: for each SET, the attribute name and the values in the request, regardless
 * of the result. It is limited to the maximum item size. DynamoDB checks it before the condition,
 * in addition to checking the resulting item.
 */
public final class UpdateSize {
  private UpdateSize() {}

  public static void check(UpdateExpression update) {
    long bytes = 0;
    for (var action : update.actions()) {
      if (action instanceof Action.Set(var path, var value)) {
        bytes += Bytes.utf8(path.root()).length() + given(value);
      }
    }
    if (bytes > Limits.ITEM_BYTES_MAX) {
      throw refusal();
    }
  }

  private static long given(Value value) {
    return switch (value) {
      case Value.Literal literal -> Items.valueSize(literal.value());
      case Value.Attribute _ -> 0;
      case Value.Plus plus -> given(plus.left()) + given(plus.right());
      case Value.Minus minus -> given(minus.left()) + given(minus.right());
      case Value.IfNotExists absent -> given(absent.otherwise());
      case Value.ListAppend append -> given(append.head()) + given(append.tail());
    };
  }

  public static RequestException refusal() {
    return UpdateEvaluator.tooLarge();
  }
}
