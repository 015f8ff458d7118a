package dev.stator.api.dax;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.amazonaws.client.builder.AwsClientBuilder.EndpointConfiguration;
import com.amazonaws.services.dynamodbv2.AmazonDynamoDBClientBuilder;
import dev.stator.api.differential.DaxComparison;
import dev.stator.api.harness.Json;
import dev.stator.api.harness.RawClient;
import dev.stator.api.vector.VectorTable;
import dev.stator.client.HostPort;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.client.support.http.SdkConnection;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** AWS's DAX clients against {@code stator local}. */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DaxClientsTest {
  private static final List<String> NUMBERS =
      List.of(
          "0",
          "-1",
          "0.1",
          "-0.125",
          "10",
          "-120",
          "1000",
          "1766900000120",
          "0.000001",
          "1E21",
          "9007199254740993",
          "-9223372036854775809",
          "18446744073709551615",
          "170141183460469231731687303715884105720",
          "-0.99999999999999999999999999999999999999",
          "1234567890.123456",
          "1E61",
          "-1E61",
          "1E-63",
          "-1E-64",
          "9.99E125",
          "-1E-130");

  @AutoClose private final LocalStator stator = LocalStator.inMemory("--dax-port", "0");
  private final RawClient http = new RawClient(stator.endpoint());
  private final String url = DaxClient.url(stator);

  @Test
  void theJavaClientGetsTheSameAnswersAsHttp() throws IOException {
    try (var client = JavaDaxClient.connect(url)) {
      compare(client, "java");
    }
  }

  @Test
  void theJavaV1ClientGetsTheSameAnswersAsHttp() {
    try (var client = JavaV1DaxClient.connect(url)) {
      compare(client, "v1");
    }
  }

  @Test
  void aTableOperationIsRefusedAndLeavesTheConnectionUsable() {
    var table = "{'TableName':'absent'}";
    var throughput =
        "{'TableName':'absent','ProvisionedThroughput':{'ReadCapacityUnits':1,'WriteCapacityUnits':1}";
    var keys =
        ",'KeySchema':[{'AttributeName':'pk','KeyType':'HASH'}],'AttributeDefinitions':[{'AttributeName':'pk','AttributeType':'S'}]";
    var requests =
        Map.of(
            "CreateTable",
            throughput + keys + "}",
            "UpdateTable",
            throughput + "}",
            "DeleteTable",
            table,
            "DescribeTable",
            table,
            "ListTables",
            "{}",
            "DescribeLimits",
            "{}");
    try (var client = JavaV1DaxClient.connect(url)) {
      requests.forEach((operation, request) -> {
        var refused = client.call(operation, json(request));
        assertTrue(refused.message().contains(operation + " is not supported"), refused::toString);
        var next = client.call("Scan", json(table));
        assertEquals("ResourceNotFoundException", next.error(), next::toString);
      });
    }
  }

  @Test
  void writesToAVectorIndexAreValidatedAndSearchable() throws IOException {
    var table = new VectorTable("vectors", VectorTable.api(http)).create("COSINE");
    try (var client = JavaDaxClient.connect(url)) {
      table
          .replica((operation, request) -> {
            var answer = client.call(operation, request);
            assertEquals("", answer.message());
            return Json.write(answer.body());
          })
          .put(0, 20);
      var key = "{'TableName':'vectors','%s':{'id':{'N':'1'}";
      Map.of(
              "PutItem", json(key + ",'v':{'L':[{'N':'1'}]}}}", "Item"),
              "UpdateItem", json(key + "},'UpdateExpression':'REMOVE v[0]'}", "Key"))
          .forEach((operation, request) -> {
            var refused = client.call(operation, request);
            assertEquals("ValidationException", refused.error());
            assertTrue(
                refused.message().contains("Invalid size for parameter v"), refused::toString);
          });
    }
    table.assertSearches("COSINE");
  }

  @Test
  void dynamoDbMapperMapsTheSameValuesAsOverHttp() {
    compareDynamoDbMapper(4);
  }

  @Test
  @Soak
  void bothMappersMapManyValues() throws IOException {
    compareEnhancedClient(200);
    compareDynamoDbMapper(200);
  }

  private void compareEnhancedClient(int rounds) throws IOException {
    var name = "enhanced" + rounds;
    MapperComparison.createTable(http, name);
    var address = HostPort.parse(stator.endpoint().toString());
    var builder =
        SdkConnection.configure(DynamoDbClient.builder(), address, ClientSecurity.of(null), 1);
    try (var sdk = builder.build();
        var dax = JavaDaxClient.connect(url)) {
      new MapperComparison(
              new EnhancedReadingTable(sdk, name),
              new EnhancedReadingTable(dax.sdk(), name),
              new Random(Seeds.get()))
          .run(rounds);
    }
  }

  private void compareDynamoDbMapper(int rounds) {
    var name = "mapper" + rounds;
    MapperComparison.createTable(http, name);
    var sdk =
        AmazonDynamoDBClientBuilder.standard()
            .withEndpointConfiguration(
                new EndpointConfiguration(stator.endpoint().toString(), "us-east-1"))
            .withCredentials(JavaV1DaxClient.CREDENTIALS)
            .build();
    try (var dax = JavaV1DaxClient.connect(url)) {
      new MapperComparison(
              new V1ReadingTable(sdk, name),
              new V1ReadingTable(dax.sdk(), name),
              new Random(Seeds.get()))
          .run(rounds);
    } finally {
      sdk.shutdown();
    }
  }

  @Test
  @Soak
  void theJavaScriptClientGetsTheSameAnswersAsHttp() throws IOException {
    try (var client = new JavaScriptDaxClient(url, Map.of())) {
      compare(client, "js");
    }
  }

  private void compare(DaxClient client, String name) {
    var comparison = new DaxComparison(http, name, Seeds.get());
    comparison.run(client, Tier.choose(300, 1_000));
    comparison.assertEqual();
    checkNumbers(client, name + "_dax_");
    checkLargestItems(client, name + "_dax_plain");
  }

  /**
   * Sort keys, partition keys, index keys and other attributes each encode numbers differently.
   * Pages of one item return every number in a LastEvaluatedKey, and send it back.
   */
  private void checkNumbers(DaxClient client, String prefix) {
    var values = "'n':{'N':'%2$s'},'v':{'M':{'l':{'L':[{'N':'%2$s'},{'NS':['%2$s']}]}}}";
    var sorted = "{'TableName':'%ssorted','Item':{'pk':{'S':'numbers'},'sk':{'N':'%s'},";
    var counted = "{'TableName':'%scounted','Item':{'pk':{'N':'%s'},'sk':{'S':'numbers'},";
    for (var number : NUMBERS) {
      for (var keys : List.of(sorted, counted)) {
        var put = json(keys + values + "}}", prefix, number);
        assertEquals("", client.call("PutItem", put).message(), number);
      }
    }
    var query =
        "{'TableName':'%s%s','KeyConditionExpression':'pk = :p','Limit':1,'ExpressionAttributeValues':{':p':%s}%s}";
    for (var index : List.of("", ",'IndexName':'byN'")) {
      var request = json(query, prefix, "sorted", "{'S':'numbers'}", index);
      assertEquals(NUMBERS.size(), comparePages(client, request));
    }
    for (var number : NUMBERS) {
      assertTrue(
          comparePages(client, json(query, prefix, "counted", "{'N':'" + number + "'}", "")) > 0);
    }
  }

  /** Requires the same text for every page of a Query on both ports. Returns the item count. */
  private int comparePages(DaxClient client, String query) {
    var request = new HashMap<Object, Object>((Map<?, ?>) Json.parse(query));
    for (int items = 0; ; items++) {
      var expected = http.call("Query", Json.write(request)).ok();
      var actual = client.call("Query", Json.write(request));
      assertEquals("", actual.message(), request::toString);
      for (var member : List.of("Items", "LastEvaluatedKey")) {
        assertEquals(expected.get(member), withPlainFractions(actual.body().get(member)));
      }
      if (!expected.containsKey("LastEvaluatedKey")) {
        return items + ((List<?>) expected.get("Items")).size();
      }
      request.put("ExclusiveStartKey", expected.get("LastEvaluatedKey"));
    }
  }

  /** Clients print numbers below 0.000001 with an exponent, whatever their encoding. */
  private static Object withPlainFractions(Object json) {
    return switch (json) {
      case String text when text.matches("-?[0-9.]+E-[0-9]+") ->
          new BigDecimal(text).toPlainString();
      case List<?> list -> list.stream().map(DaxClientsTest::withPlainFractions).toList();
      case Map<?, ?> map -> {
        var plain = new HashMap<Object, Object>();
        map.forEach((key, value) -> plain.put(key, withPlainFractions(value)));
        yield plain;
      }
      case null, default -> json;
    };
  }

  /** The reply has many frames, and the last item has thousands of names. */
  private static void checkLargestItems(DaxClient client, String table) {
    var items = new HashSet<Object>();
    var keys = new ArrayList<Object>();
    for (int i = 0; i < 4; i++) {
      keys.add(Json.object("pk", Map.of("S", "large" + i)));
      var item = Json.object("pk", Map.of("S", "large" + i));
      if (i < 3) {
        item.put("v", Map.of("S", "ä".repeat(204_000)));
      } else {
        IntStream.range(0, 8_000).forEach(n -> item.put("name" + n, Map.of("BOOL", true)));
      }
      items.add(item);
      var put = Json.write(Map.of("TableName", table, "Item", item));
      assertEquals("", client.call("PutItem", put).message());
    }
    var get = Json.write(Map.of("RequestItems", Map.of(table, Map.of("Keys", keys))));
    var found = (List<?>) member(client.call("BatchGetItem", get).body(), "Responses", table);
    assertTrue(items.equals(new HashSet<Object>(found)), "The items have changed");
    var tooLarge = "{'TableName':'%s','Item':{'pk':{'S':'a'},'v':{'S':'%s'}}}";
    assertEquals(
        "ValidationException",
        client.call("PutItem", json(tooLarge, table, "x".repeat(410_000))).error());
  }

  @Test
  void aRepeatedReadIsCachedUntilAWriteOverHttp() throws IOException {
    var create =
        "{'TableName':'cached','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'pk','KeyType':'HASH'}],"
            + "'AttributeDefinitions':[{'AttributeName':'pk','AttributeType':'N'}]}";
    http.call("CreateTable", json("%s", create)).ok();
    var put = "{'TableName':'cached','Item':{'pk':{'N':'1.5'},'v':{'S':'%s'}}}";
    Await.until(
        "the table is active", () -> http.call("PutItem", json(put, "old")).status() == 200);
    var get =
        json(
            "{'TableName':'%s','Key':{'pk':{'N':'1.5'}},'ReturnConsumedCapacity':'TOTAL'}",
            "cached");
    try (var client = JavaDaxClient.connect(url)) {
      Await.until(
          "the read consumes nothing",
          () ->
              member(client.call("GetItem", get).body(), "ConsumedCapacity", "CapacityUnits")
                  .equals(0.0));
      http.call("PutItem", json(put, "new")).ok();
      assertEquals(Map.of("S", "new"), member(client.call("GetItem", get).body(), "Item", "v"));
    }
  }

  @Test
  @Soak
  void benchReadsOverDax() {
    for (var rows : List.of("1", "10")) {
      var arguments =
          "bench get --eventual --keys 100 --conns 4 --warmup 0 --seconds 1 --rows " + rows;
      var bench = TestProcess.stator(arguments.split(" ", -1));
      bench.command().addAll(List.of("--endpoint", stator.endpoint().toString(), "--dax", url));
      var result = TestProcess.run(bench);
      assertEquals(0, result.exitCode(), result::output);
    }
  }

  private static String json(String template, String... arguments) {
    return template.formatted((Object[]) arguments).replace('\'', '"');
  }

  private static Object member(Object json, String outer, String inner) {
    return ((Map<?, ?>) ((Map<?, ?>) json).get(outer)).get(inner);
  }
}
