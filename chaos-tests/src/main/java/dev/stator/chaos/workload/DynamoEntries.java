package dev.stator.chaos.workload;

import static dev.stator.chaos.workload.WorkloadTables.attribute;
import static dev.stator.chaos.workload.WorkloadTables.keys;

import dev.stator.model.Bytes;
import dev.stator.model.item.ItemWriter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;

/**
 * Entries in a table of the cluster, whose partition key is the list and whose sort key is the
 * number.
 */
final class DynamoEntries extends DynamoTable implements EntryStore {
  private static final String LIST = "list";
  private static final String NUMBER = "n";

  private final ItemApis apis;

  DynamoEntries(DynamoDbClient client, String table) {
    super(client, table);
    apis = new ItemApis(client, key(0)); // Entries start at 1.
  }

  @Override
  void define(CreateTableRequest.Builder request) {
    request
        .attributeDefinitions(
            attribute(LIST, ScalarAttributeType.S), attribute(NUMBER, ScalarAttributeType.N))
        .keySchema(keys(LIST, NUMBER));
  }

  @Override
  public Answer<Boolean> insert(long entry) {
    return write(() -> apis.insert(table, key(entry)));
  }

  @Override
  public Answer<Boolean> delete(long entry) {
    return write(() -> apis.delete(table, key(entry)));
  }

  @Override
  public Answer<Page> scan(int segment, int segments, int limit, @Nullable String after) {
    return call(() -> {
      var page =
          client.scan(b ->
              b.tableName(table)
                  .consistentRead(true)
                  .segment(segment)
                  .totalSegments(segments)
                  .limit(limit)
                  .exclusiveStartKey(after == null ? null : key(Long.parseLong(after))));
      return page(page.items(), page.hasLastEvaluatedKey() ? page.lastEvaluatedKey() : null);
    });
  }

  @Override
  public Answer<Page> query(int list, boolean forward, int limit, @Nullable String after) {
    return call(() -> {
      var page =
          client.query(b ->
              b.tableName(table)
                  .consistentRead(true)
                  .keyConditionExpression("#l = :l")
                  .expressionAttributeNames(Map.of("#l", LIST))
                  .expressionAttributeValues(Map.of(":l", list(list)))
                  .scanIndexForward(forward)
                  .limit(limit)
                  .exclusiveStartKey(after == null ? null : key(Long.parseLong(after))));
      return page(page.items(), page.hasLastEvaluatedKey() ? page.lastEvaluatedKey() : null);
    });
  }

  @Override
  public Answer<Page> select(
      List<Integer> lists, boolean forward, int limit, @Nullable String after) {
    var select = new StringBuilder("SELECT * FROM \"" + table + "\"");
    if (!lists.isEmpty()) {
      var parameters = String.join(", ", Collections.nCopies(lists.size(), "?"));
      select.append(" WHERE \"%s\" IN [%s]".formatted(LIST, parameters));
    }
    if (lists.size() == 1) {
      select.append(" ORDER BY " + NUMBER).append(forward ? " ASC" : " DESC");
    }
    var keys = lists.stream().map(DynamoEntries::list).toList();
    return call(() -> {
      var page =
          client.executeStatement(b ->
              b.statement(select.toString())
                  .parameters(keys.isEmpty() ? null : keys)
                  .consistentRead(true)
                  .limit(limit)
                  .nextToken(after));
      return new Page(page.items().stream().map(DynamoEntries::entry).toList(), page.nextToken());
    });
  }

  private static Page page(
      List<Map<String, AttributeValue>> items, @Nullable Map<String, AttributeValue> end) {
    return new Page(
        items.stream().map(DynamoEntries::entry).toList(),
        end == null ? null : Long.toString(entry(end)));
  }

  private static long entry(Map<String, AttributeValue> item) {
    return Long.parseLong(Objects.requireNonNull(item.get(NUMBER)).n());
  }

  private static Map<String, AttributeValue> key(long entry) {
    return Map.of(LIST, list(EntryStore.listOf(entry)), NUMBER, number(entry));
  }

  private static AttributeValue list(int list) {
    return AttributeValue.fromS("list-" + list);
  }

  /** The key of an entry's item, as the cluster encodes it. */
  static Bytes keyOf(long entry) {
    return new ItemWriter()
        .beginItem()
        .name(LIST)
        .string("list-" + EntryStore.listOf(entry))
        .name(NUMBER)
        .number(Long.toString(entry))
        .endItem()
        .take();
  }
}
