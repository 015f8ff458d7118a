package dev.stator.api.conformance.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.StoreDirectory;
import dev.stator.api.harness.Tables;
import dev.stator.testing.Await;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * The life cycle of vector indexes, and the writes to them. The Java SDK of the tests does not have
 * their members. Requests and responses use ' for the double quote.
 */
@Conformance
class VectorIndexTest {
  private static final String INDEX =
      "{'IndexName':'similar','VectorAttribute':{'AttributeName':'v'},"
          + "'SearchSchema':[{'AttributeName':'h','SearchSchemaElementType':'HASH'}],"
          + "'Projection':{'ProjectionType':'KEYS_ONLY'},'Dimensions':2,'DistanceFunction':'COSINE'}";
  private static final String ATTRIBUTES =
      "'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},{'AttributeName':'h','AttributeType':'S'}]";
  private static final String DEFINITION =
      "'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],%s,'VectorIndexes':[%s]"
          .formatted(ATTRIBUTES, INDEX);
  private static final String VECTOR = "{'L':[{'N':'1'},{'N':'2'}]}";
  private static final String SHORT = "{'L':[{'N':'1'}]}";
  private static final String WRONG_SIZE =
      "Invalid size for parameter v, Expected: 2, Actual: 1 IndexName: similar";
  private static final String METERED = ",'ReturnConsumedCapacity':'INDEXES'";

  private final DynamoDbClient dynamo;
  private final RawClient raw;
  private final Tables tables;
  private final StoreDirectory store;
  private final String shared;

  VectorIndexTest(DynamoDbClient dynamo, RawClient raw, Tables tables, StoreDirectory store) {
    this.dynamo = dynamo;
    this.raw = raw;
    this.tables = tables;
    this.store = store;
    shared = createIndexed();
  }

  @Test
  void everyKindOfWriteIsValidated() {
    String put = "'TableName':'%s','Item':%s".formatted(shared, item("invalid", SHORT));
    assertContains(WRONG_SIZE, call("PutItem", put));
    assertContains(
        WRONG_SIZE, call("TransactWriteItems", "'TransactItems':[{'Put':{" + put + "}}]"));
    assertContains(WRONG_SIZE, call("BatchWriteItem", batch(item("invalid", SHORT))));
    assertContains(WRONG_SIZE, call("UpdateItem", update(shared, "invalid", "SET v = :a", SHORT)));
    assertContains(
        WRONG_SIZE,
        call(
            "ExecuteStatement",
            "'Statement':'UPDATE \\'%s\\' SET v = [1] WHERE p = ?','Parameters':[{'S':'invalid'}]"
                .formatted(shared)));

    // Only the partition knows the result of these updates.
    put(shared, "stored", VECTOR);
    String shorten = update(shared, "stored", "REMOVE v[0] SET a = :a", SHORT);
    assertContains(WRONG_SIZE, call("UpdateItem", shorten));
    assertContains(
        WRONG_SIZE, call("TransactWriteItems", "'TransactItems':[{'Update':{" + shorten + "}}]"));
    assertContains(
        "Type mismatch for Index Key h Expected: S Actual: L IndexName: similar",
        call("UpdateItem", update(shared, "stored", "SET h = v, a = :a", SHORT)));
    assertContains(
        VECTOR, call("GetItem", shared, "'ConsistentRead':true,'Key':{'p':{'S':'stored'}}"));
  }

  @Test
  void anIndexedVectorCountsFourBytesPerDimensionInWriteUnits() {
    String table = tables.newName();
    call("CreateTable", table, DEFINITION.replace("'Dimensions':2", "'Dimensions':1024"));
    tables.awaitActive(table);
    String vector = "{'L':" + Collections.nCopies(1024, "{'N':'0.123456789012345678'}") + "}";
    String name = "'TableName':'" + table + "',";
    String item = "'Item':" + item("a", vector);
    String key = name + "'Key':{'p':{'S':'a'}}";
    assertUnits(5, "PutItem", name + item);
    assertUnits(3, "GetItem", key + ",'ConsistentRead':true");
    assertUnits(5, "UpdateItem", update(table, "a", "SET a = :a", SHORT));
    assertUnits(
        5,
        "ExecuteStatement",
        "'Statement':'UPDATE \\'%s\\' SET a = 1 WHERE p = ?','Parameters':[{'S':'a'}]"
            .formatted(table));
    assertUnits(5, "DeleteItem", key);
    assertUnits(
        5, "BatchWriteItem", "'RequestItems':{'%s':[{'PutRequest':{%s}}]}".formatted(table, item));
    assertUnits(
        10,
        "TransactWriteItems",
        "'TransactItems':[{'ConditionCheck':{%s,'ConditionExpression':'attribute_exists(p)'}}]"
            .formatted(key));
    String delete =
        "'ClientRequestToken':'%s','TransactItems':[{'Delete':{%s}}]"
            .formatted(UUID.randomUUID(), key);
    assertUnits(10, "TransactWriteItems", delete);
    // A replay costs read units, which use the full size of the deleted item.
    assertUnits(6, "TransactWriteItems", delete);
  }

  private void assertUnits(int units, String operation, String members) {
    assertContains(
        "'CapacityUnits':" + units + ".0",
        call(operation, members + ",'ReturnConsumedCapacity':'TOTAL'"));
  }

  @Test
  void writesThatChangeAnEntryAreMetered() {
    String charge = "'VectorIndexes':{'similar':{'VectorWriteRequestBytes':%d.0}}";
    String put = call("PutItem", shared, "'Item':" + item("a", VECTOR) + METERED);
    assertContains(charge.formatted(1024), put);
    assertContains("'CapacityUnits':1.0,'Table'", put);
    assertContains(
        charge.formatted(2048),
        call("BatchWriteItem", batch(item("b", VECTOR), item("c", VECTOR)) + METERED));
    assertContains(
        charge.formatted(1024),
        call(
            "TransactWriteItems",
            "'TransactItems':[{'Delete':{'TableName':'%s','Key':{'p':{'S':'b'}}}}]%s"
                .formatted(shared, METERED)));
    String unprojected = call("UpdateItem", update(shared, "a", "SET a = :a", SHORT) + METERED);
    assertContains("'Table':{'CapacityUnits':1.0}}", unprojected);
  }

  @Test
  void anAddedIndexLeavesOutInvalidItemsAndCanBeDeleted() {
    String table = tables.create("p:S");
    put(table, "a", VECTOR);
    put(table, "b", SHORT);
    assertContains(
        "'IndexStatus':'CREATING','Backfilling':false",
        call(
            "UpdateTable", table, ATTRIBUTES + ",'VectorIndexUpdates':[{'Create':" + INDEX + "}]"));
    awaitEntries(table, 1);
    assertEquals("{}", call("UpdateItem", update(table, "b", "SET a = :a", SHORT)));

    call("UpdateTable", table, "'VectorIndexUpdates':[{'Delete':{'IndexName':'similar'}}]");
    tables.awaitActive(table);
    assertFalse(describe(table).contains("similar"));
    put(table, "c", SHORT);
  }

  @Test
  void aRestoreRebuildsTheIndexOrLeavesItOut() {
    String source = createIndexed();
    put(source, "a", VECTOR);
    String arn = tables.backUp(source);
    String backup = "'BackupArn':'" + arn + "'";
    assertContains("'VectorIndexes':[" + INDEX + "]", call("DescribeBackup", backup));

    String target = tables.newName();
    String restore = backup + ",'TargetTableName':'" + target + "'";
    String override = ",'VectorIndexOverride':[%s]";
    String provisioned =
        ",'BillingModeOverride':'PROVISIONED','ProvisionedThroughputOverride':{'ReadCapacityUnits':1,'WriteCapacityUnits':1}";
    assertContains(
        "does not match a vector index",
        call("RestoreTableFromBackup", restore + override.formatted(INDEX.replace(":2", ":3"))));
    assertContains(
        "only supported for PAY_PER_REQUEST",
        call("RestoreTableFromBackup", restore + provisioned));
    assertContains("similar", call("RestoreTableFromBackup", restore + override.formatted(INDEX)));
    String bare = tables.newName();
    assertContains(
        "'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}]",
        call(
            "RestoreTableFromBackup",
            restore.replace(target, bare) + provisioned + override.formatted("")));
    awaitEntries(target, 1);
    tables.awaitActive(bare);
    dynamo.deleteBackup(r -> r.backupArn(arn));
  }

  @Test
  void importsAndBulkPutsSkipInvalidItems() throws IOException {
    String table = tables.newName();
    storeItems(table + "/import/items", item("a", VECTOR), item("b", SHORT));
    call(
        "ImportTable",
        """
        'InputFormat':'DYNAMODB_JSON','S3BucketSource':{'S3Bucket':'vectors','S3KeyPrefix':'%1$s/import/'},
        'TableCreationParameters':{'TableName':'%1$s',%2$s}
        """
            .formatted(table, DEFINITION));
    awaitEntries(table, 1);

    storeItems(table + "/bulk/items", item("c", VECTOR), item("d", SHORT));
    String request =
        """
        'InputS3Configuration':{'S3Bucket':'vectors','S3KeyPrefix':'%s/bulk/','InputFormat':'DYNAMODB_JSON'},
        'OutputS3Configuration':{'S3Bucket':'vectors','OutputType':['ERROR']}
        """
            .formatted(table);
    assertContains(
        "not supported for tables with vector indexes",
        call("StartBulkPutItems", table, request + ",'PerformanceTier':'ACCELERATED'"));
    String job =
        call("StartBulkPutItems", table, request)
            .replaceAll(".*('BulkOperationArn':'[^']*').*", "$1");
    assertTrue(job.startsWith("'BulkOperationArn'"), job);
    Await.until("the bulk put ends", () -> call("DescribeBulkOperation", job).contains("EndTime"));
    assertContains(
        "'BulkPutBytes':1024,'Table':{'BulkPutBytes':1024},'VectorIndexes':{'similar':{'BulkPutVectorBytes':1024}}",
        call("DescribeBulkOperation", job));
    assertEquals(2, dynamo.scan(r -> r.tableName(table).consistentRead(true)).count());
  }

  /** An entry has 4 bytes for each dimension, the name v, and the attributes p and h. */
  private void awaitEntries(String table, int count) {
    String active =
        "'IndexStatus':'ACTIVE','IndexSizeBytes':%d,'ItemCount':%d".formatted(13 * count, count);
    Await.until(table + " has " + active, () -> describe(table).contains(active));
  }

  private String createIndexed() {
    String table = tables.newName();
    assertContains("TableDescription", call("CreateTable", table, DEFINITION));
    tables.awaitActive(table);
    return table;
  }

  private void storeItems(String name, String valid, String invalid) throws IOException {
    String lines = "{'Item':%s}\n{'Item':%s}\n".formatted(valid, invalid);
    store.put("vectors", name, lines.replace('\'', '"').getBytes(UTF_8));
  }

  private void put(String table, String key, String vector) {
    assertEquals("{}", call("PutItem", table, "'Item':" + item(key, vector)));
  }

  private static String item(String key, String vector) {
    return "{'p':{'S':'%s'},'h':{'S':'x'},'v':%s}".formatted(key, vector);
  }

  private String batch(String... items) {
    return "'RequestItems':{'%s':%s}"
        .formatted(
            shared,
            List.of(items).stream().map(item -> "{'PutRequest':{'Item':" + item + "}}").toList());
  }

  private static String update(String table, String key, String expression, String value) {
    return "'TableName':'%s','Key':{'p':{'S':'%s'}},'UpdateExpression':'%s','ExpressionAttributeValues':{':a':%s}"
        .formatted(table, key, expression, value);
  }

  private String describe(String table) {
    return call("DescribeTable", "'TableName':'" + table + "'");
  }

  private String call(String operation, String table, String members) {
    return call(operation, "'TableName':'" + table + "'," + members);
  }

  private String call(String operation, String members) {
    return raw.call(operation, "{" + members.replace('\'', '"') + "}").text().replace('"', '\'');
  }

  private static void assertContains(String expected, String response) {
    assertTrue(response.contains(expected), () -> expected + " in " + response);
  }
}
