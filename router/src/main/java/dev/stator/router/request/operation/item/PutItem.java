package dev.stator.router.request.operation.item;

import dev.stator.model.item.InvalidValue;
import dev.stator.router.request.compile.ItemCompiler;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.Executed;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.RequestExpressions;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.plan.WriteResult;
import dev.stator.router.security.access.ItemAction;
import java.util.List;

/** PutItem: writes a whole item, replacing the one with its key. */
public final class PutItem implements OperationHandler {
  private static final List<String> EXPRESSIONS = List.of("ConditionExpression");
  private static final List<String> LEGACY = List.of("Expected", "ConditionalOperator");

  @Override
  public Reply handle(Call call) {
    return SingleWrite.render(call.members(), execute(call));
  }

  /** Validates and executes the request, without rendering its result. */
  public static Executed<WritePlan, WriteResult> execute(Call call) {
    var request = call.members();
    var returnValues = SingleWrite.oldValuesOnly(request);
    if (!InvalidValue.TOO_LARGE.equals(request.value("Item"))) {
      var _ = request.item("Item"); // Only the size is reported after the table's lookup.
    }
    var expressions = RequestExpressions.of(request, call.expressions(), EXPRESSIONS, LEGACY);
    var condition = expressions.writeCondition();
    expressions.rejectUnused();
    var options = SingleWrite.options(request, condition, returnValues);
    var plan = ItemCompiler.put(call.table(ItemAction.PUT_ITEM), request.item("Item"), options);
    return new Executed<>(plan, call.execute(plan));
  }
}
