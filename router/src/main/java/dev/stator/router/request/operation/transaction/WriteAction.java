package dev.stator.router.request.operation.transaction;

import dev.stator.expression.Expressions;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.compile.ItemCompiler;
import dev.stator.router.request.operation.RequestExpressions;
import dev.stator.router.request.plan.ReturnValues;
import dev.stator.router.request.plan.WriteOptions;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.validation.Members;
import dev.stator.router.security.access.ItemAction;
import java.util.function.Function;

/**
 * One element of a TransactWriteItems request, after the checks that need no table.
 *
 * @param tableName the table's name or ARN, as the request gives it
 * @param compiler builds the action's plan for its table
 */
record WriteAction(
    String tableName, ItemAction permission, Function<TableRecord, WritePlan> compiler) {
  static WriteAction read(Members element, Expressions parser) {
    var action = onlyAction(element);
    boolean updates = element.has("Update");
    var keyed = action.item(element.has("Put") ? "Item" : "Key");
    var expressions = RequestExpressions.ofTransactionAction(action, parser);
    var update = updates ? expressions.update() : null;
    var options =
        new WriteOptions(
            expressions.condition(),
            ReturnValues.NONE,
            "ALL_OLD".equals(action.text("ReturnValuesOnConditionCheckFailure")));
    expressions.rejectUnused();

    var tableName = action.requiredText("TableName");
    if (update != null) {
      return new WriteAction(
          tableName,
          ItemAction.UPDATE_ITEM,
          table -> ItemCompiler.update(table, keyed, update, options));
    }
    if (element.has("Put")) {
      ItemCompiler.checkSize(keyed);
      return new WriteAction(
          tableName, ItemAction.PUT_ITEM, table -> ItemCompiler.put(table, keyed, options));
    }
    return element.has("Delete")
        ? new WriteAction(
            tableName, ItemAction.DELETE_ITEM, table -> ItemCompiler.delete(table, keyed, options))
        : new WriteAction(
            tableName,
            ItemAction.CONDITION_CHECK_ITEM,
            table -> ItemCompiler.check(table, keyed, options));
  }

  private static Members onlyAction(Members element) {
    Members found = null;
    for (var member : element.shape().members()) {
      if (element.get(member) instanceof Members action) {
        if (found != null) {
          throw RequestException.validation(
              "TransactItems can only contain one of Check, Put, Update or Delete");
        }
        found = action;
      }
    }
    if (found == null) {
      throw RequestException.validation(
          "Invalid Request: TransactWriteRequest should contain Delete or Put or Update request");
    }
    return found;
  }
}
