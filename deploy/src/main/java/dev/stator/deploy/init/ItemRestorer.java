package dev.stator.deploy.init;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.model.capacity.Limits;
import dev.stator.proto.json.JsonMappers;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Restores the items of a small table by writing only those that differ from its files. Items are
 * compared as text, and deletions come first, so another spelling only costs a write. Used once.
 */
final class ItemRestorer {
  private static final long MEMORY_BYTES_MAX = 4 << 20;
  private static final int ENTRY_BYTES = 160;
  private static final int PAGE_ITEMS = 500;

  /** Beyond this, creating the table again is faster. */
  private static final int DELETIONS_MAX = 200;

  private final String table;
  private final List<String> keyNames;
  private final TableCalls calls;
  private final TableLoader loader;

  /** The initial items by key, without those that the scan has found unchanged. */
  private final Map<String, String> missing = new ConcurrentHashMap<>();

  private final List<String> extraKeys = new ArrayList<>();
  private final AtomicLong memoryBytes = new AtomicLong();

  ItemRestorer(InitApi api, InitPlan.Table table) {
    this.table = table.name();
    this.keyNames = table.spec().request().path("KeySchema").findValuesAsText("AttributeName");
    this.calls = new TableCalls(api, table.name());
    this.loader = new TableLoader(api, table);
  }

  /** Returns false if the table must be created again instead. */
  boolean restore() throws InterruptedException {
    if (loader.mayBeThrottled()) {
      return false;
    }
    loader.sendItems(this::collect, _ -> {});
    return memoryBytes.get() <= MEMORY_BYTES_MAX
        && compare()
        && write("DeleteRequest", "Key", extraKeys)
        && write("PutRequest", "Item", List.copyOf(missing.values()));
  }

  /** Takes the items of a BatchWriteItem request. Rows with the same key arrive in order. */
  private DynamoReply collect(String body) {
    if (memoryBytes.addAndGet(2L * body.length()) <= MEMORY_BYTES_MAX) {
      try {
        for (var request : JsonMappers.items().readTree(body).path("RequestItems").path(table)) {
          var item = request.path("PutRequest").path("Item");
          String key = keyOf(item);
          missing.put(key, item.toString());
          memoryBytes.addAndGet(ENTRY_BYTES + 2L * key.length());
        }
      } catch (JsonProcessingException e) {
        throw new UncheckedIOException(e);
      }
    }
    return new DynamoReply(200, "{}");
  }

  private String keyOf(JsonNode item) {
    var key = JsonMappers.items().createObjectNode();
    keyNames.forEach(name -> key.set(name, item.get(name)));
    return key.toString();
  }

  private boolean compare() throws InterruptedException {
    var scan = calls.request().put("ConsistentRead", true).put("Limit", PAGE_ITEMS);
    while (true) {
      var page = calls.require("Scan", scan).json();
      for (var item : page.path("Items")) {
        String key = keyOf(item);
        if (missing.containsKey(key)) {
          missing.remove(key, item.toString());
        } else {
          extraKeys.add(key);
        }
      }
      if (extraKeys.size() > DELETIONS_MAX || !page.has("LastEvaluatedKey")) {
        return extraKeys.size() <= DELETIONS_MAX;
      }
      scan.set("ExclusiveStartKey", page.get("LastEvaluatedKey"));
    }
  }

  /** Returns false unless every write succeeded. */
  private boolean write(String kind, String member, List<String> values)
      throws InterruptedException {
    for (int from = 0; from < values.size(); from += Limits.BATCH_WRITE_ITEMS_MAX) {
      var request = JsonMappers.items().createObjectNode();
      var writes = request.putObject("RequestItems").putArray(table);
      for (String value :
          values.subList(from, Math.min(values.size(), from + Limits.BATCH_WRITE_ITEMS_MAX))) {
        writes.addObject().putObject(kind).putRawValue(member, new RawValue(value));
      }
      var reply = calls.send("BatchWriteItem", request.toString());
      if (!reply.ok() || !reply.json().path("UnprocessedItems").isEmpty()) {
        return false;
      }
    }
    return true;
  }
}
