package dev.stator.chaos.workload;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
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
 * SdkException. Thread-safe.
 */
final class ItemApis {
  /** Batches with several keys of a partition take another path than those with one. */
  private static final List<String> ABSENT_KEYS = List.of("absent-1", "absent-2", "absent-3");

  private final DynamoDbClient client;
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicInteger writes = new AtomicInteger();

  ItemApis(DynamoDbClient client) {
    this.client = client;
  }

  /**
   * Reads with strong consistency from a table without a sort key. An absent item is an empty map.
   */
  Map<String, AttributeValue> read(String table, String keyName, AttributeValue key) {
    String select = "SELECT * FROM \"%s\" WHERE \"%s\" = ?".formatted(table, keyName);
    return switch (Math.floorMod(reads.getAndIncrement(), 5)) {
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
    var keys =
        Stream.concat(Stream.of(key), ABSENT_KEYS.stream().map(AttributeValue::fromS))
            .map(each -> Map.of(keyName, each))
            .toList();
    var request = KeysAndAttributes.builder().keys(keys).consistentRead(true).build();
    var response = client.batchGetItem(b -> b.requestItems(Map.of(table, request)));
    var unprocessed = response.unprocessedKeys().get(table);
    if (unprocessed != null && unprocessed.keys().contains(keys.getFirst())) {
      return get(table, keyName, key);
    }
    return only(response.responses().getOrDefault(table, List.of()));
  }

  private Optional<Map<String, AttributeValue>> batchSelect(String select, AttributeValue key) {
    var statement =
        BatchStatementRequest.builder().statement(select).parameters(key).consistentRead(true);
    var response =
        client.batchExecuteStatement(b -> b.statements(statement.build())).responses().getFirst();
    return response.error() == null ? Optional.of(response.item()) : Optional.empty();
  }

  private static Map<String, AttributeValue> only(List<Map<String, AttributeValue>> items) {
    if (items.size() > 1) {
      throw new AssertionError("One key has several items: " + items);
    }
    return items.isEmpty() ? Map.of() : items.getFirst();
  }

  void put(String table, Map<String, AttributeValue> item) {
    if (usesBatch()) {
      batchWrite(table, WriteRequest.builder().putRequest(put -> put.item(item)).build());
    } else {
      client.putItem(b -> b.tableName(table).item(item));
    }
  }

  void delete(String table, Map<String, AttributeValue> key) {
    if (usesBatch()) {
      batchWrite(table, WriteRequest.builder().deleteRequest(delete -> delete.key(key)).build());
    } else {
      client.deleteItem(b -> b.tableName(table).key(key));
    }
  }

  private boolean usesBatch() {
    return writes.getAndIncrement() % 2 != 0;
  }

  private void batchWrite(String table, WriteRequest write) {
    var response = client.batchWriteItem(b -> b.requestItems(Map.of(table, List.of(write))));
    if (!response.unprocessedItems().isEmpty()) {
      throw SdkClientException.create("BatchWriteItem left the item unprocessed");
    }
  }
}
