package dev.stator.deploy.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.client.experiment.fault.EndDelaysCommand;
import dev.stator.client.experiment.fault.ExpireCommand;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.runtime.observe.Health;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Strict mode on a single node, with real storage. */
@Slow
class StrictModeTest {
  private static final String KEY = "'Key':{'p':{'S':'a'},'s':{'N':'1'}}";
  private static final String STREAMS = "DynamoDBStreams_20120810.";

  private static LocalCluster cluster;
  private static HttpClient http;

  private final String table = "t" + UUID.randomUUID();
  private String userAgent = "Boto3";

  static LocalConfig config() {
    var base = LocalConfig.onFreePort(1, /* durable= */ false);
    return new LocalConfig(
        0,
        base.region(),
        base.api(),
        new LocalConfig.Control(
            1,
            base.control().streamRetention(),
            Map.of(StrictMode.NAME, "true", BalancerSettings.ENABLED.name(), "false")),
        new LocalConfig.Nodes(
            LocalLayout.SINGLE_NODE, base.nodes().limits(), Duration.ofMillis(20), Set.of()),
        /* durable= */ false,
        base.audit(),
        base.objectStore(),
        /* securityDirectory= */ null);
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    cluster = new LocalCluster(directory, config(), new CollectorRegistry(), new Health());
    cluster.awaitReady(directory);
  }

  @AfterAll
  static void stop() {
    http.close();
    cluster.close();
  }

  @BeforeEach
  void createTable() throws Exception {
    call(
        "CreateTable",
        """
        'BillingMode':'PAY_PER_REQUEST','AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},
        {'AttributeName':'s','AttributeType':'N'},{'AttributeName':'n','AttributeType':'N'}],
        'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}],
        'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'},
        'LocalSecondaryIndexes':[{'IndexName':'local','Projection':{'ProjectionType':'KEYS_ONLY'},
        'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'n','KeyType':'RANGE'}]}]
        """);
    awaitActive();
  }

  private static void endDelays() {
    var command =
        new CommandLine(new EndDelaysCommand()).setOut(new PrintWriter(new StringWriter()));
    assertEquals(0, command.execute("--endpoint", "http://" + cluster.address()));
  }

  private void awaitActive() {
    endDelays();
    Await.until(
        "the table is active",
        () -> call("DescribeTable", "").at("/Table/TableStatus").asText().equals("ACTIVE"));
  }

  private JsonNode call(String operation, String members) throws Exception {
    return send("DynamoDB_20120810." + operation, members, 1);
  }

  /** All requests of a test have the same invocation ID. */
  private JsonNode send(String target, String members, int attempt) throws Exception {
    var response = post(target, members, attempt);
    assertEquals(200, response.statusCode(), response.body());
    return new ObjectMapper().readTree(response.body());
  }

  private HttpResponse<String> post(String target, String members, int attempt) throws Exception {
    String body = "{'TableName':'" + table + "'" + (members.isEmpty() ? "" : ",") + members + "}";
    return postBody(target, body, attempt);
  }

  private HttpResponse<String> postBody(String target, String body, int attempt) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + cluster.address()))
            .header(
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=abc")
            .header("X-Amz-Date", "20260101T000000Z")
            .header("Content-Type", "application/x-amz-json-1.0")
            .header("X-Amz-Target", target)
            .header("User-Agent", userAgent)
            .header("amz-sdk-invocation-id", table.substring(1))
            .header("amz-sdk-request", "attempt=" + attempt + "; max=3")
            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private static String item(int sortKey, long number) {
    return "'Item':{'p':{'S':'a'},'s':{'N':'%d'},'n':{'N':'%d'},'t':{'S':'text'}}"
        .formatted(sortKey, number);
  }

  private String transaction(String action, String members) {
    return "'TransactItems':[{'%s':{'TableName':'%s',%s}}]".formatted(action, table, members);
  }

  private int count(boolean consistent) throws Exception {
    return call("Scan", "'Select':'COUNT','ConsistentRead':" + consistent).path("Count").asInt();
  }

  @Test
  void aRetryIsAppliedAgainUnlessItHasAToken() throws Exception {
    String add =
        KEY + ",'UpdateExpression':'ADD n :n','ExpressionAttributeValues':{':n':{'N':'%d'}}";
    for (int attempt = 1; attempt <= 2; attempt++) {
      send("DynamoDB_20120810.UpdateItem", add.formatted(1), attempt);
      send(
          "DynamoDB_20120810.TransactWriteItems",
          transaction("Update", add.formatted(10)),
          attempt);
      send(
          "DynamoDB_20120810.TransactWriteItems",
          transaction("Update", add.formatted(100)) + ",'ClientRequestToken':'once'",
          attempt);
    }
    assertEquals("122", call("GetItem", KEY + ",'ConsistentRead':true").at("/Item/n/N").asText());
  }

  @Test
  void aRetryOfStatorsOwnCommandsIsAppliedOnce() throws Exception {
    userAgent = "stator-cli";
    String add =
        KEY + ",'UpdateExpression':'ADD n :n','ExpressionAttributeValues':{':n':{'N':'1'}}";
    send("DynamoDB_20120810.UpdateItem", add, 1);
    send("DynamoDB_20120810.UpdateItem", add, 2);
    assertEquals("1", call("GetItem", KEY + ",'ConsistentRead':true").at("/Item/n/N").asText());
  }

  @Test
  void readsLagBehindATransaction() {
    var written = new AtomicInteger();
    Await.until(
        "a read is stale",
        () -> {
          call("TransactWriteItems", transaction("Put", item(written.incrementAndGet(), 0)));
          return count(false) < written.get();
        });
    Await.until("reads are current", () -> count(false) == written.get());
  }

  @Test
  void theCountOfAGlobalIndexIncludesTheWritesBeforeTheDelaysEnded() throws Exception {
    call(
        "UpdateTable",
        """
        'AttributeDefinitions':[{'AttributeName':'n','AttributeType':'N'}],
        'GlobalSecondaryIndexUpdates':[{'Create':{'IndexName':'global','Projection':{'ProjectionType':'ALL'},
        'KeySchema':[{'AttributeName':'n','KeyType':'HASH'}]}}]
        """);
    String index = "/Table/GlobalSecondaryIndexes/0/";
    Await.until(
        "the index is active",
        () -> call("DescribeTable", "").at(index + "IndexStatus").asText().equals("ACTIVE"));
    for (int written = 1; written <= 10; written++) {
      call("PutItem", item(written, written));
      assertEquals(200, postBody("Stator.EndDelays", "{}", 1).statusCode());
      assertEquals(written, call("DescribeTable", "").at(index + "ItemCount").asInt());
    }
  }

  /** After a write that changes nothing, the router evaluates the same rows as the node did. */
  @Test
  void aLaggingPageOfALocalIndexEqualsTheNodesPage() throws Exception {
    for (int i = 0; i < 5; i++) {
      call("PutItem", item(i, -i));
    }
    Await.until("reads are current", () -> count(false) == 5);
    var expected = new HashMap<String, JsonNode>();
    for (String more :
        List.of("'Limit':5", "'Select':'ALL_ATTRIBUTES','Limit':3", "'ProjectionExpression':'t'")) {
      String scan = "'IndexName':'local','ReturnConsumedCapacity':'INDEXES'," + more;
      expected.put(scan, call("Scan", scan));
    }
    for (var each : expected.entrySet()) {
      call("PutItem", item(3, -3));
      assertEquals(each.getValue(), call("Scan", each.getKey()));
    }
  }

  @Test
  void expiredItemsStayUntilATestDeletesThem() throws Exception {
    call("UpdateTimeToLive", "'TimeToLiveSpecification':{'Enabled':true,'AttributeName':'n'}");
    awaitActive();
    long now = Instant.now().getEpochSecond();
    call("PutItem", item(1, now - 60));
    call("PutItem", item(2, now + 86_400));
    call("PutItem", item(3, 1)); // More than five years ago.
    Await.throughout("the items stay", Duration.ofMillis(500), () -> count(true) == 3);
    call("PutItem", item(4, Instant.now().getEpochSecond()));

    assertEquals(2, send("Stator.DeleteExpiredItems", "", 1).path("DeletedCount").asInt());
    assertEquals(
        List.of("2", "3"),
        call("Scan", "'ConsistentRead':true,'ProjectionExpression':'s'").findValuesAsText("N"));
    assertEquals(
        List.of("dynamodb.amazonaws.com", "dynamodb.amazonaws.com"),
        records(records(iterator(1)).path("NextShardIterator")).findValuesAsText("PrincipalId"));

    call("PutItem", item(1, now - 60));
    var output = new StringWriter();
    var command = new CommandLine(new ExpireCommand()).setOut(new PrintWriter(output));
    assertEquals(0, command.execute("--endpoint", "http://" + cluster.address()));
    assertEquals("Deleted 1 expired item.", output.toString().strip());
  }

  @Test
  void overlappingTransactionsInOnePartitionConflict() throws Exception {
    String add =
        transaction(
            "Update",
            KEY + ",'UpdateExpression':'ADD n :n','ExpressionAttributeValues':{':n':{'N':'1'}}");
    var committed = new AtomicInteger();
    Callable<Boolean> conflicts =
        () -> {
          var response = post("DynamoDB_20120810.TransactWriteItems", add, 1);
          committed.addAndGet(response.statusCode() == 200 ? 1 : 0);
          return response.body().contains("TransactionConflict");
        };
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Await.until(
          "a transaction conflicts",
          () ->
              threads.invokeAll(Collections.nCopies(4, conflicts)).stream()
                  .anyMatch(each -> each.resultNow()));
    }
    assertEquals(
        committed.get(), call("GetItem", KEY + ",'ConsistentRead':true").at("/Item/n/N").asInt());
  }

  /** An idle table has the capacity for one request of any size. A batch may be partly done. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          PutItem            | 1  | %2$s                           | ITEM
          TransactWriteItems | 10 | 'TransactItems':[%2$s]         | {'Put':{'TableName':'TABLE',ITEM}}
          BatchWriteItem     | 25 | 'RequestItems':{'%s':[%s]}     | {'PutRequest':{ITEM}}
          TransactGetItems   | 10 | 'TransactItems':[%2$s]         | {'Get':{'TableName':'TABLE','Key':KEY}}
          BatchGetItem       | 10 | 'RequestItems':{'%s':{'Keys':[%s]}} | KEY
          """)
  void theLargestRequestsDoNotThrottleThemselves(
      String operation, int items, String members, String element) throws Exception {
    var elements = new ArrayList<String>();
    for (int i = 0; i < items; i++) {
      String key = "{'p':{'S':'a'},'s':{'N':'" + i + "'}}";
      String item = "'Item':{'t':{'S':'" + "x".repeat(400_000) + "'}," + key.substring(1);
      if (operation.contains("Get")) {
        call("PutItem", item);
      }
      elements.add(element.replace("TABLE", table).replace("KEY", key).replace("ITEM", item));
    }
    call(
        "TagResource",
        "'Tags':[{'Key':'stator:enforce-capacity','Value':'true'}],'ResourceArn':"
            + call("DescribeTable", "").findValue("TableArn"));
    String request = members.formatted(table, String.join(",", elements));
    Await.until(
        "the request succeeds",
        () -> post("DynamoDB_20120810." + operation, request, 1).statusCode() == 200);
  }

  @Test
  void recordsAreNeitherInTheFirstShardNorInTheFirstPage() throws Exception {
    call("PutItem", item(1, 1));
    var idle = records(records(iterator(0)).path("NextShardIterator"));
    assertEquals(0, idle.path("Records").size());
    assertTrue(idle.has("NextShardIterator"));

    var first = records(iterator(1));
    assertEquals(0, first.path("Records").size());
    assertEquals(1, records(first.path("NextShardIterator")).path("Records").size());

    var ended = iterator(1);
    endDelays();
    assertEquals(1, records(ended).path("Records").size());
  }

  @Test
  void theIdleShardIsPagedAndClosedLikeOthers() throws Exception {
    var all = describeStream("").findValuesAsText("ShardId");
    assertEquals(all.stream().sorted().toList(), all);
    var first = describeStream(",'Limit':1");
    assertEquals(all.subList(0, 1), first.findValuesAsText("ShardId"));
    var rest =
        describeStream(",'ExclusiveStartShardId':" + first.findValue("LastEvaluatedShardId"));
    assertEquals(all.subList(1, 2), rest.findValuesAsText("ShardId"));

    var idle = iterator(0);
    call("UpdateTable", "'StreamSpecification':{'StreamEnabled':false}");
    awaitActive();
    assertFalse(records(idle).has("NextShardIterator"));
    assertEquals(2, describeStream("").findValues("EndingSequenceNumber").size());
  }

  private String stream() throws Exception {
    return "'StreamArn':" + call("DescribeTable", "").findValue("LatestStreamArn");
  }

  private JsonNode describeStream(String more) throws Exception {
    return send(STREAMS + "DescribeStream", stream() + more, 1);
  }

  private JsonNode iterator(int shardPosition) throws Exception {
    var shard = describeStream("").findValues("ShardId").get(shardPosition);
    String members = stream() + ",'ShardIteratorType':'TRIM_HORIZON','ShardId':" + shard;
    return send(STREAMS + "GetShardIterator", members, 1).path("ShardIterator");
  }

  private JsonNode records(JsonNode iterator) throws Exception {
    return send(STREAMS + "GetRecords", "'ShardIterator':" + iterator, 1);
  }
}
