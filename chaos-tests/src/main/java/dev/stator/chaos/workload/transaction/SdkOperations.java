package dev.stator.chaos.workload.transaction;

import dev.stator.chaos.check.transaction.Action;
import dev.stator.chaos.check.transaction.ItemValue;
import dev.stator.chaos.check.transaction.Operation;
import dev.stator.chaos.check.transaction.TransactionCall;
import dev.stator.chaos.check.transaction.TransactionCall.Result;
import dev.stator.chaos.workload.Answer;
import dev.stator.chaos.workload.DynamoStore;
import dev.stator.chaos.workload.WriteAttempts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.TransactGetItem;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;

/** Sends operations through the AWS SDK, to the store's tables of numbers. */
record SdkOperations(DynamoStore store) {
  private static final String KEY = "id";

  /**
   * Sends an operation. A failure is unknown unless the response shows that no attempt of the SDK
   * had an effect.
   */
  Answer<TransactionCall> send(Operation operation) {
    return switch (WriteAttempts.call(() -> execute(operation))) {
      case Answer.Known<Map<String, ItemValue>>(var items) ->
          new Answer.Known<>(new TransactionCall(operation, Result.OK, items));
      case Answer.NotApplied<?>(var reason, var why) -> new Answer.NotApplied<>(reason, why);
      case Answer.Unknown<?>(var why) -> new Answer.Unknown<>(why);
    };
  }

  /** Locks and releases the items without changing them. Throws if one of them is locked. */
  void lockAll(List<String> keys) {
    var checks =
        keys.stream().map(key -> check(key, "attribute_not_exists(unused)", null)).toList();
    store.client().transactWriteItems(request -> request.transactItems(checks));
  }

  /** Returns the items that exist, by key. */
  Map<String, ItemValue> read(List<String> keys) {
    var gets =
        keys.stream()
            .map(key ->
                TransactGetItem.builder()
                    .get(get -> get.tableName(store.table(key)).key(key(key)))
                    .build())
            .toList();
    var responses =
        usesPartiql(keys)
            ? store
                .client()
                .executeTransaction(request ->
                    request.transactStatements(new PartiqlTransactions(store).reads(keys)))
                .responses()
            : store.client().transactGetItems(request -> request.transactItems(gets)).responses();
    var items = new HashMap<String, ItemValue>();
    for (int i = 0; i < keys.size(); i++) {
      var response = responses.get(i);
      if (response != null && !response.item().isEmpty()) {
        items.put(keys.get(i), value(response.item()));
      }
    }
    return items;
  }

  private Map<String, ItemValue> execute(Operation operation) {
    switch (operation) {
      case Operation.Read(var keys) -> {
        return read(keys);
      }
      case Operation.Write(var action) -> write(item(action));
      case Operation.Transact(var token, var actions) -> transact(token, actions);
    }
    return Map.of();
  }

  private void transact(String token, List<Action> actions) {
    var statements = usesPartiql(token) ? new PartiqlTransactions(store).writes(actions) : null;
    if (statements != null) {
      store
          .client()
          .executeTransaction(
              request -> request.clientRequestToken(token).transactStatements(statements));
    } else {
      var items = actions.stream().map(this::item).toList();
      store
          .client()
          .transactWriteItems(request -> request.clientRequestToken(token).transactItems(items));
    }
  }

  /** Depends only on the request, because a token must be repeated through the same API. */
  private static boolean usesPartiql(Object tokenOrKeys) {
    return tokenOrKeys.hashCode() % 3 == 0;
  }

  /** Sends an unconditional update or a delete outside a transaction. */
  private void write(TransactWriteItem item) {
    var update = item.update();
    if (update == null) {
      store
          .client()
          .deleteItem(
              request -> request.tableName(item.delete().tableName()).key(item.delete().key()));
    } else {
      store
          .client()
          .updateItem(request ->
              request
                  .tableName(update.tableName())
                  .key(update.key())
                  .updateExpression(update.updateExpression())
                  .expressionAttributeValues(update.expressionAttributeValues()));
    }
  }

  private TransactWriteItem item(Action action) {
    return switch (action) {
      case Action.Deposit(var key, var amount) ->
          update(
              key,
              "ADD balance :amount, updates :one",
              null,
              Map.of(":amount", number(amount), ":one", number(1)));
      case Action.Withdraw(var key, var amount) ->
          update(
              key,
              "ADD balance :amount, updates :one",
              "attribute_not_exists(balance) OR balance >= :least",
              Map.of(
                  ":amount",
                  number(-amount),
                  ":one",
                  number(1),
                  ":least",
                  number(Action.BALANCE_MIN + amount)));
      case Action.Append(var key, var element) ->
          update(
              key,
              "SET appended = list_append(if_not_exists(appended, :empty), :element)",
              null,
              Map.of(
                  ":empty",
                  AttributeValue.fromL(List.of()),
                  ":element",
                  AttributeValue.fromL(List.of(number(element)))));
      case Action.Put(var key) ->
          TransactWriteItem.builder()
              .put(put -> put.tableName(store.table(key)).item(key(key)))
              .build();
      case Action.Delete(var key) ->
          TransactWriteItem.builder()
              .delete(delete -> delete.tableName(store.table(key)).key(key(key)))
              .build();
      case Action.CheckLength(var key, var length) ->
          length == 0
              ? check(key, "attribute_not_exists(id)", null)
              : check(key, "size(appended) = :length", Map.of(":length", number(length)));
    };
  }

  private TransactWriteItem update(
      String key,
      String expression,
      @Nullable String condition,
      Map<String, AttributeValue> values) {
    return TransactWriteItem.builder()
        .update(update ->
            update
                .tableName(store.table(key))
                .key(key(key))
                .updateExpression(expression)
                .conditionExpression(condition)
                .expressionAttributeValues(values))
        .build();
  }

  private TransactWriteItem check(
      String key, String condition, @Nullable Map<String, AttributeValue> values) {
    return TransactWriteItem.builder()
        .conditionCheck(check ->
            check
                .tableName(store.table(key))
                .key(key(key))
                .conditionExpression(condition)
                .expressionAttributeValues(values))
        .build();
  }

  private static ItemValue value(Map<String, AttributeValue> item) {
    return new ItemValue(
        parse(item.getOrDefault("balance", number(0))),
        parse(item.getOrDefault("updates", number(0))),
        item.getOrDefault("appended", AttributeValue.fromL(List.of())).l().stream()
            .map(SdkOperations::parse)
            .toList());
  }

  private static Map<String, AttributeValue> key(String key) {
    return Map.of(KEY, AttributeValue.fromS(key));
  }

  private static AttributeValue number(long value) {
    return AttributeValue.fromN(Long.toString(value));
  }

  private static long parse(AttributeValue number) {
    return Long.parseLong(number.n());
  }
}
