package dev.stator.api.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.RawAnswer;
import dev.stator.api.harness.RawClient;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Enforced limits on a real server, at full scale and at a hundredth. */
@Slow
class CapacityModelTest {
  private static final String ARN = "arn:aws:dynamodb:us-east-1:000000000000:table/";
  private static final String INDEX =
      ",'GlobalSecondaryIndexes':[{'IndexName':'ByStatus','Projection':{'ProjectionType':'ALL'},'KeySchema':[{'AttributeName':'s','KeyType':'HASH'}]}]";
  private static final int ITEM_BYTES = 409_000;

  private static LocalStator fullScale;
  private static LocalStator scaled;

  @BeforeAll
  static void start() {
    fullScale = LocalStator.singleNode("--enforce-capacity");
    scaled = LocalStator.singleNode("--enforce-capacity", "--set", "capacity.scale=100");
  }

  @AfterAll
  static void stop() {
    try (var _ = fullScale;
        var _ = scaled) {
      // Closes both, also if one fails.
    }
  }

  /** A new on-demand table with the keys p and s. */
  private record Table(RawClient raw, String name) {
    static Table create(LocalStator server, String name, String more) {
      var table = new Table(new RawClient(server.endpoint()), name);
      table
          .call(
              "CreateTable",
              "{'TableName':'$T','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}],'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},{'AttributeName':'s','AttributeType':'N'}]"
                  + more
                  + "}")
          .ok();
      Await.until(
          name + " is active",
          () -> !table.call("DescribeTable", "{'TableName':'$T'}").text().contains("CREATING"));
      return table;
    }

    RawAnswer call(String operation, String json) {
      return raw.call(operation, json.replace("$T", name).replace('\'', '"'));
    }

    RawAnswer put(String partition, int sort, int bytes) {
      return call("PutItem", "{'TableName':'$T','Item':" + item(partition, sort, bytes) + "}");
    }

    /** Writes about 4 MB to one partition key. */
    void fill(int items) {
      call(
              "TransactWriteItems",
              "{'TransactItems':["
                  + several(
                      items,
                      i ->
                          "{'Put':{'TableName':'$T','Item':"
                              + item("a", i, 10 * ITEM_BYTES / items)
                              + "}}")
                  + "]}")
          .ok();
    }
  }

  private static String key(int sort) {
    return "{'p':{'S':'a'},'s':{'N':'" + sort + "'}}";
  }

  private static String item(String partition, int sort, int bytes) {
    return "{'p':{'S':'%s'},'s':{'N':'%d'},'v':{'S':'%s'}}"
        .formatted(partition, sort, "x".repeat(bytes));
  }

  private static String several(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
  }

  private static List<Map<String, String>> reasons(String reason, String resource) {
    return List.of(Map.of("reason", reason, "resource", ARN + resource));
  }

  /** Repeats a request until it is throttled, and returns the reasons. */
  private static Object throttlingReasons(IntFunction<RawAnswer> request) {
    var count = new AtomicInteger();
    var answer = new RawAnswer[1];
    Await.until(
        "a request is throttled",
        () -> {
          answer[0] = request.apply(count.incrementAndGet());
          return answer[0].status() != 200;
        });
    return answer[0].json().getOrDefault("throttlingReasons", answer[0].text());
  }

  @Test
  void aHotKeyAndAHotIndexKeyAreNamedAtScale() {
    var table = Table.create(scaled, "HotItem", "");
    assertEquals(
        reasons("TableWriteKeyRangeThroughputExceeded", "HotItem"),
        throttlingReasons(_ -> table.put("a", 1, 300_000)));

    var shop = Table.create(scaled, "Shop", INDEX);
    assertEquals(
        reasons("IndexWriteKeyRangeThroughputExceeded", "Shop/index/ByStatus"),
        throttlingReasons(i -> {
          // In local mode, a read of an index waits for the earlier writes to reach it.
          shop.call("Scan", "{'TableName':'$T','IndexName':'ByStatus','Limit':1}");
          return shop.put("order-" + i, 1, 100_000);
        }));
  }

  /** 1,900 units are more than one partition admits at once. */
  @Test
  void aNewTableAndItsIndexHaveSeveralPartitionsAtScale() {
    var table = Table.create(scaled, "Even", INDEX);
    for (int i = 0; i < 24; i++) {
      table.put("key-" + i, i, 80_000).ok();
    }
  }

  @Test
  void noOperationOfTheMaximumSizeThrottlesItself() {
    for (var server : List.of(fullScale, scaled)) {
      var single = Table.create(server, "Put", INDEX);
      single.put("a", 0, ITEM_BYTES).ok();
      single.call("GetItem", "{'TableName':'$T','ConsistentRead':true,'Key':" + key(0) + "}").ok();
      single
          .call(
              "UpdateItem",
              "{'TableName':'$T','Key':" + key(0) + ",'UpdateExpression':'SET n = s'}")
          .ok();
      single.call("DeleteItem", "{'TableName':'$T','Key':" + key(0) + "}").ok();

      var large = Table.create(server, "LargeItems", INDEX);
      large.fill(10);
      large.call("Scan", "{'TableName':'$T','ConsistentRead':true}").ok();
      large.call("Scan", "{'TableName':'$T','IndexName':'ByStatus'}").ok();
      large
          .call(
              "Query",
              "{'TableName':'$T','ConsistentRead':true,'KeyConditionExpression':'p = :p','ExpressionAttributeValues':{':p':{'S':'a'}}}")
          .ok();
      large.call("ExecuteStatement", "{'Statement':'SELECT * FROM $T'}").ok();
      var batch =
          large.call(
              "BatchGetItem",
              "{'RequestItems':{'$T':{'Keys':[" + several(100, CapacityModelTest::key) + "]}}}");
      assertFalse(batch.ok().get("Responses").toString().contains("[]"));

      var many = Table.create(server, "ManyItems", "");
      many.fill(100);
      many.call(
              "TransactGetItems",
              "{'TransactItems':["
                  + several(100, i -> "{'Get':{'TableName':'$T','Key':" + key(i) + "}}")
                  + "]}")
          .ok();

      Table.create(server, "Statements", "")
          .call(
              "ExecuteTransaction",
              "{'TransactStatements':["
                  + several(
                      10,
                      i ->
                          "{'Statement':'INSERT INTO $T VALUE ?','Parameters':[{'M':"
                              + item("a", i, ITEM_BYTES)
                              + "}]}")
                  + "]}")
          .ok();

      // 10,000 units are more than a new table has, so a part can be unprocessed.
      var written =
          Table.create(server, "Batch", "")
              .call(
                  "BatchWriteItem",
                  "{'RequestItems':{'$T':["
                      + several(
                          25, i -> "{'PutRequest':{'Item':" + item("k" + i, 0, ITEM_BYTES) + "}}")
                      + "]}}");
      var unprocessed = (List<?>) ((Map<?, ?>) written.ok().get("UnprocessedItems")).get("Batch");
      assertTrue(unprocessed == null || unprocessed.size() < 25);
    }
  }
}
