package dev.stator.chaos.workload;

import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.UpdateItemRequest;

/**
 * One workload's table, accessed through the SDK client of a {@link DynamoStore}, which sets the
 * timeouts and retries.
 */
abstract class DynamoTable {
  final DynamoDbClient client;
  final String table;

  DynamoTable(DynamoDbClient client, String table) {
    this.client = client;
    this.table = table;
  }

  /** Sets the table's keys, indexes and stream. */
  abstract void define(CreateTableRequest.Builder request);

  final void createTable() {
    WorkloadTables.create(client, table, this::define);
  }

  final TableDescription describe() {
    return client.describeTable(b -> b.tableName(table)).table();
  }

  final Answer<Boolean> putItem(Map<String, AttributeValue> item) {
    return write(() -> client.putItem(b -> b.tableName(table).item(item)));
  }

  final Answer<Boolean> updateItem(
      Map<String, AttributeValue> key, Consumer<UpdateItemRequest.Builder> update) {
    return write(() -> client.updateItem(b -> update.accept(b.tableName(table).key(key))));
  }

  final Answer<Boolean> deleteItem(Map<String, AttributeValue> key) {
    return write(() -> client.deleteItem(b -> b.tableName(table).key(key)));
  }

  static Answer<Boolean> write(Runnable request) {
    return WriteAttempts.call(() -> {
      request.run();
      return true;
    });
  }

  static <T> Answer<T> call(Supplier<T> request) {
    try {
      return new Answer.Known<>(request.get());
    } catch (SdkException failed) {
      return unknown(failed);
    }
  }

  static <T> Answer<T> unknown(SdkException failed) {
    return new Answer.Unknown<>(failed.getClass().getSimpleName() + ": " + failed.getMessage());
  }

  static AttributeValue number(long value) {
    return AttributeValue.fromN(Long.toString(value));
  }
}
