package dev.stator.chaos.workload;

import static dev.stator.chaos.workload.WorkloadTables.attribute;
import static dev.stator.chaos.workload.WorkloadTables.keys;

import dev.stator.model.Bytes;
import dev.stator.model.item.ItemWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.CreateGlobalSecondaryIndexAction;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.IndexStatus;
import software.amazon.awssdk.services.dynamodb.model.LimitExceededException;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.Projection;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * A table of the cluster with local and global indexes of each projection. Its items lie in a few
 * collections, between which a partition may be cut.
 */
final class DynamoIndexed extends DynamoTable implements IndexedStore {
  private static final String SHELF = "shelf";
  private static final String ID = "id";
  private static final String GROUP = "g";
  private static final String RANK = "r";
  private static final String VALUE = "v";
  private static final int SHELVES = 40;
  private static final String LOCAL_BY_RANK = "inShelfByRank";
  private static final String COMES_AND_GOES = "byRankThenGroup";

  DynamoIndexed(DynamoDbClient client, String table) {
    super(client, table);
  }

  @Override
  void define(CreateTableRequest.Builder request) {
    request
        .attributeDefinitions(
            attribute(SHELF, ScalarAttributeType.S),
            attribute(ID, ScalarAttributeType.S),
            attribute(GROUP, ScalarAttributeType.S),
            attribute(RANK, ScalarAttributeType.N))
        .keySchema(keys(SHELF, ID))
        .localSecondaryIndexes(
            local(LOCAL_BY_RANK, ProjectionType.ALL, RANK),
            local("inShelfByGroup", ProjectionType.KEYS_ONLY, GROUP))
        .globalSecondaryIndexes(
            index("byGroup", ProjectionType.ALL, List.of(), GROUP, RANK),
            index("byRank", ProjectionType.KEYS_ONLY, List.of(), RANK, null));
  }

  private static GlobalSecondaryIndex index(
      String name, ProjectionType type, List<String> more, String hash, @Nullable String range) {
    return GlobalSecondaryIndex.builder()
        .indexName(name)
        .keySchema(keys(hash, range))
        .projection(projection(type, more))
        .build();
  }

  private static LocalSecondaryIndex local(String name, ProjectionType type, String range) {
    return LocalSecondaryIndex.builder()
        .indexName(name)
        .keySchema(keys(SHELF, range))
        .projection(projection(type, List.of()))
        .build();
  }

  private static Projection projection(ProjectionType type, List<String> more) {
    var projection = Projection.builder().projectionType(type);
    return more.isEmpty() ? projection.build() : projection.nonKeyAttributes(more).build();
  }

  @Override
  public Answer<Boolean> put(int item, int group, int rank) {
    var attributes = new HashMap<>(key(item));
    attributes.put(VALUE, AttributeValue.fromS("x".repeat(item % 50)));
    if (group >= 0) {
      attributes.put(GROUP, AttributeValue.fromS("g" + group));
    }
    if (rank >= 0) {
      attributes.put(RANK, AttributeValue.fromN(Integer.toString(rank)));
    }
    return putItem(attributes);
  }

  @Override
  public Answer<Boolean> touch(int item, int value) {
    return updateItem(
        key(item),
        b ->
            b.updateExpression("SET #v = :v")
                .expressionAttributeNames(Map.of("#v", VALUE))
                .expressionAttributeValues(
                    Map.of(":v", AttributeValue.fromS(Integer.toString(value)))));
  }

  @Override
  public Answer<Boolean> clear(int item) {
    return updateItem(
        key(item),
        b ->
            b.updateExpression("REMOVE #g, #r")
                .expressionAttributeNames(Map.of("#g", GROUP, "#r", RANK)));
  }

  @Override
  public Answer<Boolean> delete(int item) {
    return deleteItem(key(item));
  }

  @Override
  public Answer<List<Integer>> localRanks(int item) {
    var values = new HashMap<String, AttributeValue>();
    key(item).forEach((name, value) -> values.put(":" + name, value));
    return call(() ->
        client
            .queryPaginator(b ->
                b.tableName(table)
                    .indexName(LOCAL_BY_RANK)
                    .consistentRead(true)
                    .keyConditionExpression(SHELF + " = :" + SHELF)
                    .filterExpression(ID + " = :" + ID)
                    .expressionAttributeValues(values))
            .items()
            .stream()
            .map(row -> Integer.valueOf(Objects.requireNonNull(row.get(RANK)).n()))
            .toList());
  }

  @Override
  public Answer<IndexToggle> toggleIndex() {
    return call(() -> {
      try {
        return toggle();
      } catch (ResourceInUseException | LimitExceededException changing) {
        // It is just coming or going.
        return IndexToggle.NEITHER;
      }
    });
  }

  private IndexToggle toggle() {
    var there =
        describe().globalSecondaryIndexes().stream()
            .filter(index -> index.indexName().equals(COMES_AND_GOES))
            .findFirst();
    if (there.isEmpty()) {
      client.updateTable(b ->
          b.tableName(table)
              .attributeDefinitions(
                  attribute(GROUP, ScalarAttributeType.S), attribute(RANK, ScalarAttributeType.N))
              .globalSecondaryIndexUpdates(added()));
      return IndexToggle.ADDED;
    }
    if (there.get().indexStatus() == IndexStatus.ACTIVE) {
      client.updateTable(b ->
          b.tableName(table)
              .globalSecondaryIndexUpdates(
                  GlobalSecondaryIndexUpdate.builder()
                      .delete(d -> d.indexName(COMES_AND_GOES))
                      .build()));
      return IndexToggle.DELETED;
    }
    return IndexToggle.NEITHER;
  }

  @Override
  public Answer<Boolean> changing() {
    return call(() -> {
      var described = describe();
      return described.tableStatus() != TableStatus.ACTIVE
          || described.globalSecondaryIndexes().stream()
              .anyMatch(index -> index.indexStatus() != IndexStatus.ACTIVE);
    });
  }

  private static GlobalSecondaryIndexUpdate added() {
    return GlobalSecondaryIndexUpdate.builder()
        .create(
            CreateGlobalSecondaryIndexAction.builder()
                .indexName(COMES_AND_GOES)
                .keySchema(keys(RANK, GROUP))
                .projection(projection(ProjectionType.INCLUDE, List.of(VALUE)))
                .build())
        .build();
  }

  /** The key of an item that is not there, as the cluster encodes it. */
  static Bytes anyKey(Random random) {
    var shelf = "any-" + random.nextInt();
    return new ItemWriter()
        .beginItem()
        .name(SHELF)
        .string(shelf)
        .name(ID)
        .string("any")
        .endItem()
        .take();
  }

  private static Map<String, AttributeValue> key(int item) {
    return Map.of(
        SHELF,
        AttributeValue.fromS("shelf-" + item % SHELVES),
        ID,
        AttributeValue.fromS("item-" + item));
  }
}
