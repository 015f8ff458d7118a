package dev.stator.deploy.init;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.model.fault.StrictMode;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Namespaces, their reset, and faults for one caller. Each test has its own access keys. */
@Slow
class NamespacesTest {
  private static final String ORDERS = "{'TableName':'Orders'}";
  private static final String INDEX = "{'TableName':'Orders','IndexName':'byG'}";
  private static final String STREAMS = "DynamoDBStreams_20120810.";
  private static final String ITEMS =
      """
      {"Item":{"id":{"N":"1"},"g":{"S":"replaced by a later row"}}}
      {"Item":{"id":{"N":"1.0"},"g":{"S":"é\\n😀"}}}
      {"Item":{"id":{"N":"2"},"g":{"S":"b"},"set":{"NS":["10","9"]}}}
      {"Item":{"id":{"N":"1E+100"},"g":{"S":"c"},"map":{"M":{"z":{"B":"AA=="},"a":{"NULL":true}}}}}
      """;

  @TempDir static Path files;
  @AutoClose private static LabServer server;

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    Files.writeString(
        files.resolve("template.yaml"),
        """
        Resources:
          Orders:
            Type: AWS::DynamoDB::Table
            Properties:
              BillingMode: PAY_PER_REQUEST
              AttributeDefinitions: [{AttributeName: id, AttributeType: "N"}, {AttributeName: g, AttributeType: S}]
              KeySchema: [{AttributeName: id, KeyType: HASH}]
              GlobalSecondaryIndexes:
                - {IndexName: byG, KeySchema: [{AttributeName: g, KeyType: HASH}], Projection: {ProjectionType: ALL}}
          Events:
            Type: AWS::DynamoDB::Table
            Properties:
              BillingMode: PAY_PER_REQUEST
              AttributeDefinitions: [{AttributeName: id, AttributeType: "N"}]
              KeySchema: [{AttributeName: id, KeyType: HASH}]
              StreamSpecification: {StreamViewType: KEYS_ONLY}
              TimeToLiveSpecification: {AttributeName: expires, Enabled: true}
        """);
    Files.writeString(files.resolve("Orders.jsonl"), ITEMS);
    server = LabServer.start(data, files, /* namespaces= */ true);
  }

  @Test
  void parallelWorkersSeeOnlyTheirOwnItems() throws Exception {
    var counts =
        inParallel(
            4,
            worker -> {
              String key = "worker" + worker;
              server.require(key, "PutItem", put(100));
              reset(key);
              IntStream.range(0, worker).forEach(i -> server.require(key, "PutItem", put(10 + i)));
              return items(key, ORDERS).size();
            });
    assertEquals(List.of(3, 4, 5, 6), counts);
    assertEquals(3, items("stator", ORDERS).size());
  }

  @Test
  void concurrentFirstRequestsSeeAllInitialItems() throws Exception {
    assertEquals(List.of(3, 3, 3, 3), inParallel(4, _ -> items("first", ORDERS).size()));
  }

  @Test
  void theAccountAndTheConsolesHostAlsoNameANamespace() {
    String account = reset("named");
    server.require("named", "PutItem", put(7));
    assertEquals(4, items(account, ORDERS).size());
    String arn = describe("named").path("TableArn").asText();
    assertEquals("arn:aws:dynamodb:us-east-1:" + account + ":table/Orders", arn);
    assertFalse(server.call("stator", "Scan", "{'TableName':'" + arn + "'}").ok());
    assertEquals(4, countInConsole("named.localhost:8000"));
    assertEquals(3, countInConsole("localhost:8000"));
  }

  @Test
  void aResetRestoresItemsAndIndexesWithoutCreatingTheTableAgain() {
    var id = describe("items").path("TableId");
    server.require("items", "PutItem", put(1));
    server.require("items", "DeleteItem", "{'TableName':'Orders','Key':{'id':{'N':'2'}}}");
    IntStream.range(10, 40).forEach(i -> server.require("items", "PutItem", put(i)));
    reset("items");
    assertEquals(items("stator", ORDERS), items("items", ORDERS));
    awaitInitialIndex("items");
    assertEquals(id, describe("items").path("TableId"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "DeleteTable | 'Unused':0",
        "UpdateTable | 'DeletionProtectionEnabled':true",
        "UpdateTable | 'GlobalSecondaryIndexUpdates':[{'Delete':{'IndexName':'byG'}}]",
        "UpdateTable | 'AttributeDefinitions':[{'AttributeName':'g','AttributeType':'S'}],"
            + "'GlobalSecondaryIndexUpdates':[{'Create':{'IndexName':'added','Projection':{'ProjectionType':'ALL'},"
            + "'KeySchema':[{'AttributeName':'g','KeyType':'HASH'}]}}]",
        "UpdateTimeToLive | 'TimeToLiveSpecification':{'Enabled':true,'AttributeName':'t'}",
        "TagResource | 'Tags':[{'Key':'a','Value':'b'}]",
        "UpdateContributorInsights | 'ContributorInsightsAction':'ENABLE'"
      })
  void aResetCreatesAChangedTableAgain(String operation, String members) {
    var before = describe("settings");
    server.require(
        "settings",
        operation,
        "{'TableName':'Orders','ResourceArn':" + before.path("TableArn") + "," + members + "}");
    reset("settings");
    assertNotEquals(before.path("TableId"), describe("settings").path("TableId"));
    assertEquals(items("stator", ORDERS), items("settings", ORDERS));
  }

  @Test
  void aResetRemovesOtherTablesManyItemsAndStreamRecords() throws Exception {
    String table = Files.readString(TestingGuideTest.EXAMPLES.resolve("tables/table.json"));
    server.require("extra", "CreateTable", table.replace("Orders", "Extra"));
    server.require("extra", "PutItem", put(1).replace("Orders", "Events"));
    for (int from = 10; from < 235; from += 25) {
      server.require(
          "extra",
          "BatchWriteItem",
          IntStream.range(from, from + 25)
              .mapToObj(id -> "{'PutRequest':" + put(id) + "}")
              .collect(Collectors.joining(",", "{'RequestItems':{'Orders':[", "]}}")));
    }
    assertEquals(1, streamRecords("extra"));
    reset("extra");
    assertEquals(
        server.require("stator", "ListTables", "{}"), server.require("extra", "ListTables", "{}"));
    assertEquals(items("stator", ORDERS), items("extra", ORDERS));
    assertEquals(0, streamRecords("extra"));
  }

  @Test
  void aResetRemovesOnlyTheTriggersOfItsNamespace() {
    String table = "{'table':'Events'}";
    String trigger = "{'table':'Events','url':'" + server.url() + "'}";
    console("removed.localhost", "triggers/add", trigger);
    console("kept.localhost", "triggers/add", trigger);
    reset("removed");
    assertEquals(0, console("removed.localhost", "triggers/list", table).get("triggers").size());
    assertEquals(1, console("kept.localhost", "triggers/list", table).get("triggers").size());
  }

  @Test
  void aTransactionTokenLastsUntilItsNamespaceIsReset() {
    String request = "{'ClientRequestToken':'t','TransactItems':[{'Put':" + put(7) + "}]}";
    server.require("tokens", "TransactWriteItems", request);
    server.require("neighbour", "TransactWriteItems", request.replace('7', '8'));
    reset("neighbour");
    assertEquals(
        "IdempotentParameterMismatchException",
        server.call("tokens", "TransactWriteItems", request.replace('7', '8')).errorCode());
    reset("tokens");
    server.require("tokens", "TransactWriteItems", request);
    assertEquals(4, items("tokens", ORDERS).size());
  }

  @Test
  void aNamespaceServesNothingUntilAFailedResetSucceeds() throws Exception {
    server.require("broken", "PutItem", put(7));
    Files.writeString(
        files.resolve("Orders.jsonl"), ITEMS + "{\"Item\":{\"g\":{\"S\":\"no key\"}}}\n");
    try {
      assertRefused("Orders.jsonl:5", server.call("broken", "Stator.ResetNamespace", "{}"));
      assertRefused("Orders.jsonl:5", server.call("broken", "Scan", ORDERS));
    } finally {
      Files.writeString(files.resolve("Orders.jsonl"), ITEMS);
    }
    assertEquals(items("stator", ORDERS), items("broken", ORDERS));
  }

  @Test
  void aFaultBelongsToItsNamespaceAndEndsWithAReset() {
    server.require("faulty", "Stator.PutFault", "{'Kind':'error-before'}");
    server.require("healthy", "Scan", ORDERS);
    assertEquals(0, faults("healthy").size());
    server.require("healthy", "Stator.PutFault", "{'Kind':'error-before'}");
    server.require("healthy", "Stator.ClearFaults", "{}");
    server.require("healthy", "Scan", ORDERS);
    reset("healthy");
    assertEquals(500, server.call("faulty", "Scan", ORDERS).status());
    reset("faulty");
    server.require("faulty", "Scan", ORDERS);
  }

  @Test
  void anIndexDelayHoldsOnlyItsNamespace() {
    server.require("delayed", "Stator.PutFault", "{'Kind':'index-delay','DelayMillis':60000}");
    server.require("prompt", "PutItem", put(7));
    server.require("delayed", "PutItem", put(7));
    Await.until("the other index is current", () -> items("prompt", INDEX).size() == 4);
    assertTrue(items("delayed", INDEX).size() < 4);
    reset("delayed");
    awaitInitialIndex("delayed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"error-before", "error-after", "conflict"})
  void aCountIsExactUnderConcurrentRequests(String kind) throws Exception {
    server.require(
        "counted", "Stator.PutFault", "{'Kind':'" + kind + "','TableName':'Orders','Count':4}");
    server.require("counted", "PutItem", put(1).replace("Orders", "Events"));
    assertFalse(server.call("counted", "PutItem", put(1)).ok());
    assertEquals(3, faults("counted").at("/0/Remaining").asInt());
    var replies = inParallel(8, id -> server.call("counted", "PutItem", put(id)));
    assertEquals(5, replies.stream().filter(DynamoReply::ok).count(), replies::toString);
    assertEquals(0, faults("counted").size());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "PutFault | {'Kind':'throttle','Table':'Orders'} | Unknown member 'Table'",
        "ClearFaults | {'Table':'Orders'} | Unknown member 'Table'",
        "ResetNamespace | {'AccessKeyId':'other'} | takes no members",
        "PutFault | {'Kind':'throttle','Count':0} | greater than or equal to 1",
        "PutFault | {'Kind':'throttle','AccessKeyId':''} | greater than or equal to 1",
        "PutFault | {'Kind':'index-delay','DelayMillis':1,'Count':1} | takes no count"
      })
  void mistakesAreRefused(String operation, String request, String message) {
    assertRefused(message, server.call("mistakes", "Stator." + operation, request));
    assertEquals(0, faults("mistakes").size());
  }

  @Test
  void withoutNamespacesKeysShareTablesAndNothingIsReset(@TempDir Path data) throws Exception {
    try (var shared = LabServer.start(data, files, /* namespaces= */ false)) {
      shared.require("a", "PutItem", put(7));
      assertRefused("no namespaces", shared.call("a", "Stator.ResetNamespace", "{}"));
      shared.require("b", "Stator.PutFault", "{'Kind':'error-before','AccessKeyId':'a'}");
      assertEquals(500, shared.call("a", "Scan", ORDERS).status());
      assertEquals(4, shared.require("b", "Scan", ORDERS).path("Count").asInt());
      assertRefused(
          "all callers",
          shared.call(
              "a", "Stator.PutFault", "{'Kind':'index-delay','DelayMillis':1,'AccessKeyId':'a'}"));
      assertEquals(200, shared.send("GET /shell/", "", "Host: localhost").status());
    }
  }

  @Test
  void strictReadsDoNotReturnItemsFromBeforeAReset(@TempDir Path data) throws Exception {
    try (var strict = LabServer.start(data, files, /* namespaces= */ true, StrictMode.NAME)) {
      strict.require("a", "PutItem", put(7));
      Await.until(
          "the put is visible",
          () -> strict.require("a", "Scan", ORDERS).path("Count").asInt() == 4);
      strict.require("a", "DeleteItem", "{'TableName':'Orders','Key':{'id':{'N':'7'}}}");
      strict.require("a", "Stator.ResetNamespace", "{}");
      assertEquals(3, strict.require("a", "Scan", ORDERS).path("Count").asInt());
    }
  }

  private static void assertRefused(String message, DynamoReply reply) {
    assertEquals("ValidationException", reply.errorCode(), reply.body());
    assertTrue(reply.errorMessage().contains(message), reply.body());
  }

  private static String put(int id) {
    return "{'TableName':'Orders','Item':{'id':{'N':'" + id + "'},'g':{'S':'new'}}}";
  }

  private static String reset(String key) {
    return server.require(key, "Stator.ResetNamespace", "{}").path("Account").asText();
  }

  private static JsonNode describe(String key) {
    return server.require(key, "DescribeTable", ORDERS).path("Table");
  }

  private static JsonNode faults(String key) {
    return server.require(key, "Stator.ListFaults", "{}").path("Faults");
  }

  private static Set<JsonNode> items(String key, String scan) {
    return server
        .require(key, "Scan", scan)
        .path("Items")
        .valueStream()
        .collect(Collectors.toSet());
  }

  private static void awaitInitialIndex(String key) {
    Await.until("the index is restored", () -> items("stator", ORDERS).equals(items(key, INDEX)));
  }

  private static int countInConsole(String host) {
    return console(host, "aws/dynamodb/Scan", ORDERS).path("Count").asInt();
  }

  private static JsonNode console(String host, String endpoint, String body) {
    var reply =
        server.send(
            "POST /console/api/" + endpoint,
            body,
            "Host: " + host,
            "X-Stator-Console: 1",
            "Content-Type: application/json");
    assertEquals(200, reply.status(), reply.body());
    return reply.json();
  }

  private static int streamRecords(String key) {
    String stream =
        "{'StreamArn':"
            + server
                .require(key, "DescribeTable", "{'TableName':'Events'}")
                .at("/Table/LatestStreamArn");
    int count = 0;
    for (var shard :
        server.require(key, STREAMS + "DescribeStream", stream + "}").findValues("ShardId")) {
      var iterator =
          server.require(
              key,
              STREAMS + "GetShardIterator",
              stream + ",'ShardIteratorType':'TRIM_HORIZON','ShardId':" + shard + "}");
      count +=
          server.require(key, STREAMS + "GetRecords", iterator.toString()).path("Records").size();
    }
    return count;
  }

  private static <T> List<T> inParallel(int count, IntFunction<T> task) throws Exception {
    var tasks = IntStream.range(0, count).<Callable<T>>mapToObj(i -> () -> task.apply(i)).toList();
    var results = new ArrayList<T>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var result : threads.invokeAll(tasks)) {
        results.add(result.get());
      }
    }
    return results;
  }
}
