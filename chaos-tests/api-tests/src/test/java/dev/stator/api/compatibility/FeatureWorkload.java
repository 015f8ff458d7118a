package dev.stator.api.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.api.harness.StoreDirectory;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Uses features of the last release, so that a mixed cluster proposes and stores more than puts. A
 * change without a version gate then stops an old replica, or makes it differ from the others.
 */
final class FeatureWorkload {
  private static final Pattern COMPLETED = Pattern.compile("\"COMPLETED\"");
  private static final Pattern KEY = Pattern.compile("key-\\d");
  private static final List<String> KEYS = List.of("key-0", "key-1", "key-3", "key-4");

  private final TestClient client;
  private final StoreDirectory store;
  private final List<String> tables = new ArrayList<>();

  FeatureWorkload(TestClient client, StoreDirectory store) {
    this.client = client;
    this.store = store;
  }

  /** Creates a table with indexes and a stream, and changes it in several ways. */
  void write(String table) throws IOException {
    client.call("CreateTable", definition(table));
    client.awaitActive(table);
    String records = "{%s}\n{%s}\n{%s}\n".formatted(item(0), item(1), item(2));
    store.put("bulk", table + "/records", records.replace('`', '"').getBytes(UTF_8));
    client.call("StartBulkPutItems", bulkPut(table));
    tables.add(table);
    client.await(
        "the bulk put is complete",
        () -> find(COMPLETED, "ListBulkOperations", "").size() == tables.size());
    client.split(client.segmentStart(table, 1, 2));
    client.call(
        "TransactWriteItems",
        """
        {`TransactItems`:[{`Put`:{`TableName`:`%1$s`,%2$s}},{`Put`:{`TableName`:`%1$s`,%3$s}},
        {`Delete`:{`TableName`:`%1$s`,`Key`:{`k`:{`S`:`key-2`}}}}]}
        """
            .formatted(table, item(3), item(4)));
    client.call(
        "UpdateItem",
        """
        {`TableName`:`%s`,`Key`:{`k`:{`S`:`key-1`}},`UpdateExpression`:`ADD g :n`,`ExpressionAttributeValues`:{`:n`:{`N`:`7`}}}
        """
            .formatted(table));
    // A write that changes nothing still gets a deduplication record.
    client.call("DeleteItem", "{`TableName`:`%s`,`Key`:{`k`:{`S`:`absent`}}}".formatted(table));
  }

  /** Checks the keys in every table and index, and that all replicas have the same data. */
  void check() {
    for (String table : tables) {
      String name = "`TableName`:`" + table + "`,";
      String search = name + "`IndexName`:`Vectors`,`SearchVector`:[{`N`:`0`}],`TopK`:10";
      assertEquals(KEYS, find(KEY, "Scan", name + "`ConsistentRead`:true"), table);
      assertEquals(KEYS, find(KEY, "BatchGetItem", batchGet(table)), table);
      client.await(
          "the global index of " + table + " has its items",
          () -> KEYS.equals(find(KEY, "Scan", name + "`IndexName`:`Global`")));
      client.await(
          "the vector index of " + table + " has its items",
          () -> KEYS.equals(find(KEY, "SearchVectors", search)));
    }
    client.assertReplicasEqual();
  }

  private static String definition(String table) {
    return """
    {`TableName`:`%s`,`BillingMode`:`PAY_PER_REQUEST`,`KeySchema`:[{`AttributeName`:`k`,`KeyType`:`HASH`}],
    `AttributeDefinitions`:[{`AttributeName`:`k`,`AttributeType`:`S`},{`AttributeName`:`g`,`AttributeType`:`N`}],
    `StreamSpecification`:{`StreamEnabled`:true,`StreamViewType`:`NEW_AND_OLD_IMAGES`},
    `GlobalSecondaryIndexes`:[{`IndexName`:`Global`,`KeySchema`:[{`AttributeName`:`g`,`KeyType`:`HASH`}],
      `Projection`:{`ProjectionType`:`ALL`}}],
    `VectorIndexes`:[{`IndexName`:`Vectors`,`VectorAttribute`:{`AttributeName`:`v`},`Dimensions`:1,
      `DistanceFunction`:`EUCLIDEAN`,`Projection`:{`ProjectionType`:`KEYS_ONLY`}}]}
    """
        .formatted(table);
  }

  private static String bulkPut(String table) {
    return """
    {`TableName`:`%1$s`,`OutputS3Configuration`:{`S3Bucket`:`bulk`,`OutputType`:[`ERROR`]},
    `InputS3Configuration`:{`S3Bucket`:`bulk`,`S3KeyPrefix`:`%1$s/`,`InputFormat`:`DYNAMODB_JSON`}}
    """
        .formatted(table);
  }

  private static String batchGet(String table) {
    var keys = KEYS.stream().map("{`k`:{`S`:`%s`}}"::formatted).toList();
    return "`RequestItems`:{`%s`:{`ConsistentRead`:true,`Keys`:%s}}".formatted(table, keys);
  }

  private static String item(int number) {
    return "`Item`:{`k`:{`S`:`key-%1$d`},`g`:{`N`:`%1$d`},`v`:{`L`:[{`N`:`%1$d`}]}}"
        .formatted(number);
  }

  /** Returns the sorted matches in the response to a request. */
  private List<String> find(Pattern pattern, String operation, String members) {
    String response = client.call(operation, "{" + members + "}");
    return pattern.matcher(response).results().map(MatchResult::group).sorted().toList();
  }
}
