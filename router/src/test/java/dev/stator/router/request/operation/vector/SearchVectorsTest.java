package dev.stator.router.request.operation.vector;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** SearchVectors over partitions that search exactly. Item s has the vector (s, 0). */
class SearchVectorsTest {
  private static final String ORIGIN = "'SearchVector':[{'N':'0'},{'N':'0'}]";
  private static final Pattern SORT_KEY = Pattern.compile("'s':\\{'N':'(\\d+)'}");

  private final TestRouter router = new TestRouter();

  SearchVectorsTest() {
    String index =
        "{'IndexName':'%s','VectorAttribute':{'AttributeName':'v'},'Dimensions':2,'DistanceFunction':'%s','Projection':{%s},'SearchSchema':[%s]}";
    String filter = "{'AttributeName':'n','SearchSchemaElementType':'INLINE_FILTER'}";
    String hash = "{'AttributeName':'%s','SearchSchemaElementType':'HASH'},";
    ok(
        "CreateTable",
        """
        'BillingMode':'PAY_PER_REQUEST','AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},
        {'AttributeName':'s','AttributeType':'N'},{'AttributeName':'n','AttributeType':'N'},{'AttributeName':'h','AttributeType':'S'}],
        'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}],
        'VectorIndexes':[%s,%s,%s]
        """
            .formatted(
                index.formatted("all", "EUCLIDEAN", "'ProjectionType':'ALL'", filter),
                index.formatted(
                    "byKey",
                    "DOT_PRODUCT",
                    "'ProjectionType':'KEYS_ONLY'",
                    hash.formatted("p") + filter),
                index.formatted(
                    "byH",
                    "EUCLIDEAN",
                    "'ProjectionType':'INCLUDE','NonKeyAttributes':['a']",
                    hash.formatted("h") + filter)));
  }

  private String ok(String operation, String members) {
    String reply = router.call(operation, "{'TableName':'Items'," + members + "}");
    assertTrue(reply.startsWith("{"), reply);
    return reply;
  }

  private void put(String partitionKey, int number, String more) {
    ok(
        "PutItem",
        "'Item':{'p':{'S':'%s'},'s':{'N':'%s'},'v':{'L':[{'N':'%2$s'},{'N':'0'}]}%s}"
            .formatted(partitionKey, number, more));
  }

  private String search(String index, int topK, String more) {
    return router.call(
        "SearchVectors",
        "{'TableName':'Items','IndexName':'%s','TopK':%s,%s%s}"
            .formatted(index, topK, ORIGIN, more));
  }

  /** Defines the values that the condition uses: :a is a string, and :1 to :9 are numbers. */
  private static String where(String condition) {
    String values =
        Pattern.compile(":(\\w+)")
            .matcher(condition)
            .results()
            .map(each -> each.group(1))
            .distinct()
            .map(name ->
                "':%s':{'%s':'%s'}"
                    .formatted(name, name.matches("\\d") ? "N" : "S", name.replace("empty", "")))
            .collect(joining(","));
    return ",'SearchConditionExpression':'%s'".formatted(condition)
        + (values.isEmpty() ? "" : ",'ExpressionAttributeValues':{" + values + "}");
  }

  private static String found(String reply) {
    assertTrue(reply.startsWith("{'SearchResults'"), reply);
    return SORT_KEY.matcher(reply).results().map(each -> each.group(1)).collect(joining(" "));
  }

  private static String upTo(int end) {
    return IntStream.range(0, end).mapToObj(Integer::toString).collect(joining(" "));
  }

  private static void assertInvalid(String message, String reply) {
    assertTrue(reply.contains("ValidationException") && reply.contains(message), reply);
  }

  @Test
  void everyItemIsExaminedOnceWhilePartitionsSplitAndMerge() {
    IntStream.range(0, 90).forEach(i -> put("p" + i, i, ""));
    var random = new Random(Seeds.get());
    var keys = router.cluster.rowKeys();
    router.cluster.beforeEachCall(partitions -> {
      if (random.nextInt(3) == 0) {
        var key = keys.get(random.nextInt(keys.size()));
        partitions.cut(keys.get(random.nextInt(keys.size())), 0);
        partitions.shift(random, key);
      }
    });
    for (int round = 0; round < 40; round++) {
      int topK = 1 + random.nextInt(100);
      assertEquals(upTo(Math.min(topK, 90)), found(search("all", topK, "")), "round " + round);
    }
    assertTrue(
        search("all", 1, ",'ProjectionExpression':'absent','ReturnConsumedCapacity':'TOTAL'")
            .endsWith(
                "'ConsumedCapacity':{'VectorSearchRequestBytes':9000.0,'VectorSearchUnits':9000.0}}"));
  }

  @Test
  void aHashKeyThatIsThePartitionKeyNeedsOnePartition() {
    IntStream.range(0, 9).forEach(i -> put(i < 3 ? "a" : "p" + i, i, ""));
    var calls = new ArrayList<StorageCall>();
    router.cluster.script(call -> {
      calls.add(call);
      return null;
    });
    String request =
        "'IndexName':'byKey','TopK':2,'SearchVector':[{'N':'2'},{'N':'1'}]" + where("p = :a");

    assertEquals(
        "{'SearchResults':[{'Item':{'p':{'S':'a'},'s':{'N':'2'}},'Score':4.0},{'Item':{'p':{'S':'a'},'s':{'N':'1'}},'Score':2.0}]}",
        ok("SearchVectors", request));
    var ranges = ((StorageCall.SearchVectors) calls.getFirst()).search().ranges();
    assertEquals(List.of(1, 1), List.of(calls.size(), ranges.size()));
    assertEquals(3, router.cluster.rowKeys().stream().filter(ranges.getFirst()::contains).count());
  }

  @Test
  void resultsHaveProjectedAttributesAndTheVectorOnlyByName() {
    put("a", 16_777_217, ",'h':{'S':'a'},'a':{'S':'x'},'b':{'S':'y'}");
    String result = "{'SearchResults':[{'Item':{%s},'Score':1.6777216E7}]}";
    String keys = "'p':{'S':'a'},'s':{'N':'16777217'},'h':{'S':'a'},'a':{'S':'x'}";

    assertEquals(result.formatted(keys + ",'b':{'S':'y'}"), search("all", 1, ""));
    assertEquals(result.formatted(keys), search("byH", 1, where("h = :a")));
    assertEquals(
        result.formatted("'v':{'L':[{'N':'16777216'},{'N':'0'}]}"),
        search("byH", 1, where("h = :a") + ",'ProjectionExpression':'b, v'"));
    assertEquals(
        result.formatted(""), search("byH", 1, where("h = :a") + ",'ProjectionExpression':'b'"));
    String[] labels = {"TableName", "Operation"};
    String[] values = {"Items", "SearchVectors"};
    assertEquals(4, router.registry.getSampleValue("ReturnedItemCount_total", labels, values));
    assertEquals(
        4096, router.registry.getSampleValue("VectorSearchRequestBytes_total", labels, values));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          h = :a | 0 1 2 3 4
          :a = h AND n = :2 | 2
          n <> :2 AND h = :a | 0 1 3 4
          h = :a AND (n < :2 OR n >= :4) | 1 4
          h = :a AND n BETWEEN :2 AND :3 | 2 3
          h = :a AND NOT n IN (:1, :3) AND attribute_exists(n) | 2 4
          h = :a AND attribute_not_exists(n) | 0
          """)
  void conditionsSelectItems(String condition, String expected) {
    put("p", 0, ",'h':{'S':'a'}");
    IntStream.range(1, 5).forEach(i -> put("p", i, ",'h':{'S':'a'},'n':{'N':'" + i + "'}"));
    put("p", 5, ",'h':{'S':'b'},'n':{'N':'2'}");

    assertEquals(expected, found(search("byH", 10, where(condition))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          n = :1 | The HASH key must be in exactly one condition
          h = :a OR n = :1 | The HASH key must be in exactly one condition
          NOT h = :a | The HASH key must be in exactly one condition
          h > :a | The HASH key must be in exactly one condition
          h = :a AND h = :b | The HASH key must be in exactly one condition
          h = :empty | The value of the HASH key is empty or too long
          h = :1 | does not match the search schema; attribute: h, expected: S
          h = :a AND n IN (:1, :a) | does not match the search schema; attribute: n, expected: N
          h = :a AND a = :a | SearchSchema; attribute: a
          h = :a AND attribute_exists(v) | SearchSchema; attribute: v
          h = :a AND n.x = :1 | Nested attributes are not supported
          h = :a AND n = h | must compare one attribute with expression attribute values
          h = :a AND size(n) = :1 | function: size
          begins_with(h, :a) | function: begins_with
          h = | Invalid SearchConditionExpression: Syntax error
          """)
  void invalidConditionsAreRefused(String condition, String message) {
    assertInvalid(message, search("byH", 1, where(condition)));
  }

  @Test
  void invalidRequestsAreRefused() {
    String fifty = String.join(" OR ", Collections.nCopies(50, "n = :1"));
    assertEquals("", found(search("all", 100, where(fifty))));
    assertInvalid("more than 50 conditions", search("all", 1, where(fifty + " OR n = :1")));
    assertInvalid("must be provided when SearchSchema has a HASH key", search("byH", 1, ""));
    assertInvalid("is out of valid range", search("all", 0, ""));
    assertInvalid("The value must be between 1 and 100 inclusive", search("all", 101, ""));
    assertInvalid("does not have the specified index: other", search("other", 1, ""));
    String request = "{'TableName':'Items','IndexName':'all','TopK':1,'SearchVector':[%s]}";
    assertInvalid(
        "Input search vector dimension 1 does not match vector index dimension 2",
        router.call("SearchVectors", request.formatted("{'N':'1'}")));
    for (var value : List.of("{'S':'1'}", "{'N':'1e39'}", "{'N':'x'}", "{}", "null")) {
      assertInvalid(
          "SearchVector[1] must be a 32-bit floating point number",
          router.call("SearchVectors", request.formatted("{'N':'1'}," + value)));
    }
  }

  @Test
  void largeItemsAreReadByKeyUpToTheResponseLimit() {
    String padding = ",'a':{'S':'" + "x".repeat(400_000) + "'}";
    IntStream.range(0, 43).forEach(i -> put("p" + i, i, padding));

    assertEquals(upTo(41), found(search("all", 41, "")));
    assertInvalid("exceed the response limit of 16 MB", search("all", 42, ""));
    assertEquals(upTo(43), found(search("all", 100, ",'ProjectionExpression':'s'")));

    // An item that is deleted between the search and its read does not shorten the result.
    var deleted = new AtomicBoolean();
    router.cluster.script(call -> {
      if (call instanceof StorageCall.Get && deleted.compareAndSet(false, true)) {
        ok("DeleteItem", "'Key':{'p':{'S':'p19'},'s':{'N':'19'}}");
      }
      return null;
    });
    assertEquals(upTo(19) + " 20", found(search("all", 20, "")));
    router.cluster.script(
        call -> call instanceof StorageCall.Get ? new StorageReply.Found(null, 0, 0) : null);
    String failure = search("all", 20, "");
    assertTrue(failure.contains("The nearest items changed during the search"), failure);
    assertEquals(0, router.memory.usedBytes());
  }

  @Test
  void aSearchEndsWhenItsIndexIsDeleted() {
    router.cluster.script(call -> {
      if (!(call instanceof StorageCall.SearchVectors)) {
        return null;
      }
      router.call(
          "UpdateTable",
          "{'TableName':'Items','VectorIndexUpdates':[{'Delete':{'IndexName':'all'}}]}");
      return new StorageReply.IndexIncomplete();
    });

    assertInvalid("does not have the specified index: all", search("all", 1, ""));
  }
}
