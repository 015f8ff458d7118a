package dev.stator.client.data.migrate.table;

import dev.stator.client.CommandFailure;
import dev.stator.runtime.retry.Backoff;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchWriteItemRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/** Writes batches to the target table. Thread-safe. */
public record TableWriter(RemoteTable table, ItemKeys keys) {
  private static final int BATCH_ITEMS_MAX = 25;

  /** Receives the key of an item that the target rejected as invalid. */
  public interface RejectionHandler {
    void accept(Map<String, AttributeValue> key, DynamoDbException error);
  }

  public static WriteRequest put(Map<String, AttributeValue> item) {
    return WriteRequest.builder().putRequest(put -> put.item(item)).build();
  }

  public static WriteRequest delete(Map<String, AttributeValue> key) {
    return WriteRequest.builder().deleteRequest(delete -> delete.key(key)).build();
  }

  /** Returns when all writes are acknowledged. Their keys must be distinct. */
  public void write(List<WriteRequest> writes) throws InterruptedException {
    write(
        writes,
        (key, error) -> {
          throw new CommandFailure(
              "The target rejected the item %s: %s."
                  .formatted(ItemKeys.text(key), error.getMessage()),
              "Correct the item in the source, or remove the target's index that it violates, then repeat the command.");
        });
  }

  /** Returns when each write is acknowledged, or was passed to {@code onRejected}. */
  public void write(List<WriteRequest> writes, RejectionHandler onRejected)
      throws InterruptedException {
    for (int from = 0; from < writes.size(); from += BATCH_ITEMS_MAX) {
      writeBatch(writes.subList(from, Math.min(writes.size(), from + BATCH_ITEMS_MAX)), onRejected);
    }
  }

  private void writeBatch(List<WriteRequest> batch, RejectionHandler onRejected)
      throws InterruptedException {
    try {
      send(batch);
    } catch (DynamoDbException e) {
      if (!RemoteTable.hasCode(e, "ValidationException") && e.statusCode() != 413) {
        throw e;
      }
      if (batch.size() == 1) {
        onRejected.accept(keyOf(batch.getFirst()), e);
        return;
      }
      // The error does not name the item, so find it.
      for (var write : batch) {
        writeBatch(List.of(write), onRejected);
      }
    }
  }

  private void send(List<WriteRequest> batch) throws InterruptedException {
    var backoff = Backoff.ofMillis(20, 5_000);
    var remaining = batch;
    while (true) {
      var request =
          BatchWriteItemRequest.builder().requestItems(Map.of(table.name(), remaining)).build();
      var response = table.endpoints().call(client -> client.batchWriteItem(request));
      remaining = response.unprocessedItems().values().stream().flatMap(List::stream).toList();
      if (remaining.isEmpty()) {
        return;
      }
      Thread.sleep(backoff.nextWithJitter());
    }
  }

  private Map<String, AttributeValue> keyOf(WriteRequest write) {
    return write.putRequest() != null
        ? keys.keyOf(write.putRequest().item())
        : write.deleteRequest().key();
  }
}
