package dev.stator.chaos.workload.transaction;

import dev.stator.chaos.check.transaction.Action;
import dev.stator.chaos.workload.DynamoStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ParameterizedStatement;

/**
 * Translates operations to the statements of ExecuteTransaction. An UPDATE of an absent item
 * cancels its transaction, which the checkers allow.
 */
record PartiqlTransactions(DynamoStore store) {
  List<ParameterizedStatement> reads(List<String> keys) {
    return keys.stream().map(key -> statement("SELECT * FROM %s WHERE id = ?", key)).toList();
  }

  /** Returns null if PartiQL cannot express one of the actions. */
  @Nullable List<ParameterizedStatement> writes(List<Action> actions) {
    var statements = new ArrayList<ParameterizedStatement>();
    for (var action : actions) {
      var statement = write(action);
      if (statement == null) {
        return null;
      }
      statements.add(statement);
    }
    return statements;
  }

  private @Nullable ParameterizedStatement write(Action action) {
    return switch (action) {
      case Action.Deposit(var key, var amount) -> statement(transfer("+ " + amount), key);
      case Action.Withdraw(var key, var amount) ->
          statement(
              transfer("- " + amount) + " AND balance >= " + (Action.BALANCE_MIN + amount), key);
      case Action.Append(var key, var element) ->
          statement(
              "UPDATE %s SET appended = list_append(appended, [" + element + "]) WHERE id = ?",
              key);
      case Action.Delete(var key) -> statement("DELETE FROM %s WHERE id = ?", key);
      case Action.CheckLength(var key, var length) when length > 0 ->
          statement(
              "EXISTS(SELECT * FROM %s WHERE id = ? AND size(appended) = " + length + ")", key);
      case Action.CheckLength _, Action.Put _ -> null;
    };
  }

  private static String transfer(String change) {
    return "UPDATE %s SET balance = balance " + change + ", updates = updates + 1 WHERE id = ?";
  }

  private ParameterizedStatement statement(String text, String key) {
    return ParameterizedStatement.builder()
        .statement(text.replace("%s", '"' + store.table(key) + '"'))
        .parameters(AttributeValue.fromS(key))
        .build();
  }
}
