package dev.stator.router.request.lag;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.fault.StrictMode;
import dev.stator.router.request.dispatch.Api;
import dev.stator.router.request.dispatch.InProcessRequest;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.security.auth.Principal;
import dev.stator.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** In strict mode, eventually consistent reads return the state of one second earlier. */
class LaggingReadsTest {
  private static final String KEY = "'Key':{'p':{'S':'a'},'s':{'N':'1'}}";
  private static final Pattern LAST_KEY = Pattern.compile("'LastEvaluatedKey':(\\{.*?}})");

  private final TestRouter router = new TestRouter();

  LaggingReadsTest() {
    router.properties = ClusterProperties.EMPTY.with(StrictMode.KEY, "stale-reads");
    ok(
        "CreateTable",
        """
        'BillingMode':'PAY_PER_REQUEST','AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},
        {'AttributeName':'s','AttributeType':'N'},{'AttributeName':'n','AttributeType':'N'}],
        'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}],
        'GlobalSecondaryIndexes':[{'IndexName':'byN','KeySchema':[{'AttributeName':'n','KeyType':'HASH'}],
        'Projection':{'ProjectionType':'KEYS_ONLY'}}],
        'VectorIndexes':[{'IndexName':'near','VectorAttribute':{'AttributeName':'v'},'Dimensions':1,
        'DistanceFunction':'EUCLIDEAN','Projection':{'ProjectionType':'KEYS_ONLY'}}]
        """);
  }

  private String ok(String operation, String members) {
    String reply = router.call(operation, "{'TableName':'Items'," + members + "}");
    assertTrue(reply.startsWith("{"), reply);
    return reply;
  }

  private void put(int sortKey, String text) {
    ok("PutItem", "'Item':{'p':{'S':'a'},'s':{'N':'%d'},'t':{'S':'%s'}}".formatted(sortKey, text));
  }

  @Test
  void eachWriteBecomesVisibleAfterOneSecond() {
    put(1, "first");
    router.nowMillis += 999;
    put(1, "second");
    assertEquals("{}", ok("GetItem", KEY));
    assertTrue(ok("GetItem", KEY + ",'ConsistentRead':true").contains("second"));
    assertTrue(ok("Scan", "'ConsistentRead':true").contains("second"));

    router.nowMillis += 1;
    assertTrue(ok("GetItem", KEY).contains("first"));
    router.nowMillis += 999;
    assertTrue(ok("GetItem", KEY).contains("second"));
  }

  @Test
  void readsLagOnlyWhileTheClusterIsStrict() {
    put(1, "first");
    assertEquals("{}", ok("GetItem", KEY));
    router.properties = ClusterProperties.EMPTY;
    assertTrue(ok("GetItem", KEY).contains("first"));
  }

  @Test
  void aWriteOfTheServerItselfEndsTheLag() {
    put(1, "client");
    String body = "{'TableName':'Items','Item':{'p':{'S':'a'},'s':{'N':'1'},'t':{'S':'reset'}}}";
    router.runner.runAs(
        new Principal("000000000000", "stator", "us-east-1", "us-east-1"),
        Api.DYNAMODB,
        "PutItem",
        new InProcessRequest(Bytes.utf8(body.replace('\'', '"')).toArray()));
    assertTrue(ok("GetItem", KEY).contains("reset"));
  }

  @Test
  void everyPageEqualsThePageBeforeTheWrites() {
    var random = new Random(Seeds.get());
    for (int round = 0; round < 5; round++) {
      var before = readEverything();
      for (int i = 0; i < 20; i++) {
        writeRandomly(random);
      }
      assertEquals(before, readEverything());
      router.nowMillis += ItemHistory.LAG_MILLIS;
      assertNotEquals(before, readEverything());
    }
  }

  @Test
  void largeItemsFillTheSamePages() {
    IntStream.range(0, 5).forEach(i -> put(10 * i, "x".repeat(390_000)));
    router.nowMillis += ItemHistory.LAG_MILLIS;
    var before = pages("Scan", "'ProjectionExpression':'s'");
    assertEquals(2, before.size());

    IntStream.rangeClosed(1, 10).forEach(i -> put(i, "y".repeat(300_000)));
    assertEquals(before, pages("Scan", "'ProjectionExpression':'s'"));
  }

  @Test
  void theMemoryLimitDropsTheOldestStates() {
    put(1, "first");
    IntStream.range(0, 24).forEach(_ -> put(2, "x".repeat(390_000)));
    assertTrue(ok("GetItem", KEY).contains("first"));
  }

  private void writeRandomly(Random random) {
    String key =
        "'p':{'S':'%s'},'s':{'N':'%d'}"
            .formatted(random.nextBoolean() ? "a" : "b", random.nextInt(12));
    String indexed =
        ",'n':{'N':'%d'},'v':{'L':[{'N':'%d'}]}".formatted(random.nextInt(3), random.nextInt(99));
    switch (random.nextInt(4)) {
      case 0 -> ok("DeleteItem", "'Key':{" + key + "}");
      case 1 ->
          ok("BatchWriteItem", "'RequestItems':{'Items':[{'PutRequest':{'Item':{" + key + "}}}]}");
      default -> ok("PutItem", "'Item':{" + key + indexed + "}");
    }
  }

  private List<String> readEverything() {
    String query =
        "'KeyConditionExpression':'p=:p AND s>:s','ExpressionAttributeValues':{':p':{'S':'a'},':s':{'N':'2'}}";
    var replies = new ArrayList<String>();
    for (String limit : List.of("'Limit':1,", "'Limit':4,", "")) {
      replies.addAll(pages("Scan", limit + "'FilterExpression':'attribute_exists(n)'"));
      replies.addAll(pages("Scan", limit + "'Select':'COUNT','Segment':1,'TotalSegments':2"));
      replies.addAll(pages("Scan", limit + "'IndexName':'byN'"));
      replies.addAll(pages("Query", limit + query + ",'ProjectionExpression':'n'"));
      replies.addAll(pages("Query", limit + query + ",'ScanIndexForward':false"));
    }
    replies.add(ok("ExecuteStatement", "'Statement':'SELECT * FROM Items'"));
    replies.add(
        ok("BatchGetItem", "'RequestItems':{'Items':{'Keys':[{'p':{'S':'a'},'s':{'N':'1'}}]}}"));
    replies.add(ok("SearchVectors", "'IndexName':'near','TopK':3,'SearchVector':[{'N':'0'}]"));
    return replies;
  }

  private List<String> pages(String operation, String members) {
    var pages = new ArrayList<String>();
    for (String start = ""; start != null; ) {
      pages.add(ok(operation, members + ",'ReturnConsumedCapacity':'INDEXES'" + start));
      var last = LAST_KEY.matcher(pages.getLast());
      start = last.find() ? ",'ExclusiveStartKey':" + last.group(1) : null;
    }
    return pages;
  }
}
