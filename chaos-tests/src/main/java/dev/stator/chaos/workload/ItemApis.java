package dev.stator.chaos.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchStatementRequest;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/**
 * Reads and writes one item through each API in turn, so that the checkers see all of them. A read
 * that a batch leaves unprocessed is repeated with GetItem. Such a write fails with an
 * SdkException, which {@link WriteAttempts} classifies. Thread-safe.
 */
final class ItemApis {
  /** Batches with several keys of a partition take another path than those with one. */
  private static final List<String> ABSENT_KEYS = List.of("absent-1", "absent-2", "absent-3");

  private final DynamoDbClient client;
  private final Map<String, AttributeValue> absentKey;
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger writes = new AtomicInteger();

  private final AtomicInteger insertsAndDeletes = new AtomicInteger();
  private final AtomicInteger statements = new AtomicInteger();

  /** Some batches also delete {@code absentKey}, which is never written, to have two elements. */
  ItemApis(DynamoDbClient client, Map<String, AttributeValue> absentKey) {
    this.client = client;
    this.absentKey = absentKey;
  }

  /**
   * Reads with strong consistency from a table without a sort key. An absent item is an empty map.
   */
  Map<String, AttributeValue> read(String table, String keyName, AttributeValue key) {
    String select = "SELECT * FROM \"%s\" WHERE \"%s\" = ?".formatted(table, keyName);
    return switch (next(reads, 5)) {
      case 0 -> get(table, keyName, key);
      case 1 -> batchGet(table, keyName, key);
      case 2 ->
          only(
              client
                  .query(b ->
                      b.tableName(table)
                          .keyConditionExpression("#k = :k")
                          .expressionAttributeNames(Map.of("#k", keyName))
                          .expressionAttributeValues(Map.of(":k", key))
                          .consistentRead(true))
                  .items());
      case 3 ->
          only(
              client
                  .executeStatement(b -> b.statement(select).parameters(key).consistentRead(true))
                  .items());
      default -> batchSelect(select, key).orElseGet(() -> get(table, keyName, key));
    };
  }

  private Map<String, AttributeValue> get(String table, String keyName, AttributeValue key) {
    return client
        .getItem(b -> b.tableName(table).key(Map.of(keyName, key)).consistentRead(true))
        .item();
  }

  private Map<String, AttributeValue> batchGet(String table, String keyName, AttributeValue key) {
    var keys = withAbsentKeys(key).map(each -> Map.of(keyName, each)).toList();
    var request = KeysAndAttributes.builder().keys(keys).consistentRead(true).build();
    var response = client.batchGetItem(b -> b.requestItems(Map.of(table, request)));
    var unprocessed = response.unprocessedKeys().get(table);
    if (unprocessed != null && unprocessed.keys().contains(keys.getFirst())) {
      return get(table, keyName, key);
    }
    return only(response.responses().getOrDefault(table, List.of()));
  }

  private Optional<Map<String, AttributeValue>> batchSelect(String select, AttributeValue key) {
    var statement = BatchStatementRequest.builder().statement(select).consistentRead(true);
    var selects = withAbsentKeys(key).map(each -> statement.parameters(each).build()).toList();
    var response = client.batchExecuteStatement(b -> b.statements(selects)).responses().getFirst();
    return response.error() == null ? Optional.of(response.item()) : Optional.empty();
  }

  private static Stream<AttributeValue> withAbsentKeys(AttributeValue key) {
    return Stream.concat(Stream.of(key), ABSENT_KEYS.stream().map(AttributeValue::fromS));
  }

  private static Map<String, AttributeValue> only(List<Map<String, AttributeValue>> items) {
    if (items.size() > 1) {
      throw new AssertionError("One key has several items: " + items);
    }
    return items.isEmpty() ? Map.of() : items.getFirst();
  }

  void put(String table, Map<String, AttributeValue> item) {
    var put = WriteRequest.builder().putRequest(b -> b.item(item)).build();
    write(table, put, () -> client.putItem(b -> b.tableName(table).item(item)));
  }

  /** Puts an item that has never existed. */
  void insert(String table, Map<String, AttributeValue> item) {
    if (next(insertsAndDeletes, 2) == 0) {
      put(table, item);
    } else {
      var _ = execute(table, insertStatement(table, item));
    }
  }

  void delete(String table, Map<String, AttributeValue> key) {
    if (next(insertsAndDeletes, 2) == 0) {
      write(table, deleteRequest(key), () -> client.deleteItem(b -> b.tableName(table).key(key)));
    } else {
      var _ = execute(table, deleteStatement(table, key));
    }
  }

  private void write(String table, WriteRequest write, Runnable singleCall) {
    switch (next(writes, 4)) {
      case 0 -> batchWrite(table, List.of(write));
      case 2 -> batchWrite(table, List.of(deleteRequest(absentKey), write));
      default -> singleCall.run();
    }
  }

  /** An unprocessed item has an unknown outcome, because its partition may be unavailable. */
  private void batchWrite(String table, List<WriteRequest> batch) {
    var response = client.batchWriteItem(b -> b.requestItems(Map.of(table, batch)));
    if (response.unprocessedItems().getOrDefault(table, List.of()).contains(batch.getLast())) {
      throw SdkClientException.create("BatchWriteItem left the item unprocessed");
    }
  }

  /** Runs a PartiQL write, alone or in a batch. Returns the item of its RETURNING clause. */
  Map<String, AttributeValue> execute(String table, BatchStatementRequest write) {
    return switch (next(statements, 3)) {
      case 0 -> batchExecute(List.of(write));
      case 1 -> batchExecute(List.of(deleteStatement(table, absentKey), write));
      default ->
          only(
              client
                  .executeStatement(
                      b -> b.statement(write.statement()).parameters(write.parameters()))
                  .items());
    };
  }

  private Map<String, AttributeValue> batchExecute(List<BatchStatementRequest> batch) {
    var response = client.batchExecuteStatement(b -> b.statements(batch)).responses().getLast();
    if (response.error() != null) {
      throw new WriteAttempts.StatementException(response.error());
    }
    return response.item();
  }

  static BatchStatementRequest statement(String text, List<AttributeValue> parameters) {
    return BatchStatementRequest.builder().statement(text).parameters(parameters).build();
  }

  static BatchStatementRequest insertStatement(String table, Map<String, AttributeValue> item) {
    return statement(
        "INSERT INTO \"%s\" VALUE {%s}".formatted(table, join(item, "'", "': ?", ", ")),
        new ArrayList<>(item.values()));
  }

  private static BatchStatementRequest deleteStatement(
      String table, Map<String, AttributeValue> key) {
    return statement(
        "DELETE FROM \"%s\" WHERE %s".formatted(table, join(key, "\"", "\" = ?", " AND ")),
        new ArrayList<>(key.values()));
  }

  private static String join(Map<String, ?> item, String before, String after, String separator) {
    return item.keySet().stream()
        .map(name -> before + name + after)
        .collect(Collectors.joining(separator));
  }

  private static WriteRequest deleteRequest(Map<String, AttributeValue> key) {
    return WriteRequest.builder().deleteRequest(b -> b.key(key)).build();
  }

  private static int next(AtomicInteger calls, int choices) {
    return Math.floorMod(calls.getAndIncrement(), choices);
  }
}
