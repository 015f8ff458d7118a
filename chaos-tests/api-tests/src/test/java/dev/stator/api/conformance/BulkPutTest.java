package dev.stator.api.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.api.harness.BulkPutOutput;
import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.RawAnswer;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.StoreDirectory;
import dev.stator.api.harness.Tables;
import dev.stator.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.Tag;

/** The four bulk operations. The Java SDK of the tests does not have them. */
@Conformance
class BulkPutTest {
  private static final String BUCKET = "bulk";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final DynamoDbClient dynamo;
  private final RawClient raw;
  private final Tables tables;
  private final StoreDirectory store;

  BulkPutTest(DynamoDbClient dynamo, RawClient raw, Tables tables, StoreDirectory store) {
    this.dynamo = dynamo;
    this.raw = raw;
    this.tables = tables;
    this.store = store;
  }

  @Test
  void eachRecordIsWrittenSkippedOrReportedByItself() throws IOException {
    String table = createIndexedTable();
    dynamo.putItem(r ->
        r.tableName(table)
            .item(
                Map.of(
                    "p",
                    AttributeValue.fromS("old"),
                    "s",
                    AttributeValue.fromN("0"),
                    "v",
                    AttributeValue.fromN("5"))));
    String key = "{'Item':{'p':{'S':'%s'},'s':{'N':'0'}%s}%s}\n";
    String newer =
        ",'ConditionExpression':'#v < :v','ExpressionAttributeNames':{'#v':'v'},'ExpressionAttributeValues':{':v':{'N':'4'}}";
    String first =
        key.formatted("new", "", ",'ConditionExpression':'attribute_not_exists(p)'")
            + key.formatted("old", ",'v':{'N':'4'}", newer)
            + "{'Item':{'p':{'S':'keyless'}}}\n"
            + key.formatted("number", ",'v':{'N':'x'}", "")
            + key.formatted("index", ",'g':{'N':'1'}", "")
            + key.formatted("syntax", "", ",'ConditionExpression':'a = :absent'")
            + key.formatted("large", ",'v':{'S':'" + "x".repeat(410_000) + "'}", "")
            + key.formatted("absent", "", newer)
            + key.formatted("last", "", "");
    String second =
        IntStream.range(0, 300)
            .mapToObj(n -> key.formatted("k" + n, ",'g':{'S':'a'}", ""))
            .collect(Collectors.joining());
    put(table + "/a", first);
    put(table + "/b", second);
    put(table + "/empty", "");

    var ended = awaitEnd(start(table, "DYNAMODB_JSON", "NONE", ""));

    assertEquals("COMPLETED_WITH_ERRORS 309 5", summary(ended));
    assertEquals(first.length() + second.length(), ended.get("TotalInputBytes").asInt());
    assertEquals(ended.get("TotalInputBytes"), ended.get("ProcessedInputBytes"));
    var usage = ended.at("/BulkOperationUsage/0");
    assertEquals(
        List.of(904, 304, 300, 300),
        Stream.of("", "/Table", "/LocalSecondaryIndexes/local", "/GlobalSecondaryIndexes/global")
            .map(path -> usage.at(path + "/BulkPutBytes").asInt() / 1024)
            .toList());
    var output = output(ended);
    assertEquals(
        List.of(
            "a FULLY_PROCESSED [[0,8]]", "b FULLY_PROCESSED [[0,299]]", "empty FULLY_PROCESSED []"),
        output.statuses());
    assertStarts(
        output.errorTexts(),
        "a#2 One or more parameter values were invalid: Missing the key s",
        "a#3 ",
        "a#4 One or more parameter values were invalid: Type mismatch for Index Key g",
        "a#5 Invalid ConditionExpression: An expression attribute value used in expression is not defined",
        "a#6 Item size has exceeded");
    assertEquals(
        List.of("a#1 old 5", "a#7 absent "),
        output.conditionFailures().stream()
            .map(line ->
                BulkPutOutput.location(line)
                    + " "
                    + line.at("/newImage/Item/p/S").asText()
                    + " "
                    + line.at("/oldImage/Item/v/N").asText())
            .sorted()
            .toList());
    // The table has one write unit, which would allow none of this.
    assertEquals(303, dynamo.scan(r -> r.tableName(table).consistentRead(true)).count());
    assertEquals(
        300, dynamo.scan(r -> r.tableName(table).indexName("local").consistentRead(true)).count());
    Await.until(
        "the global index has the items",
        () -> dynamo.scan(r -> r.tableName(table).indexName("global")).count() == 300);
    assertEquals(303, streamRecords(table));
    call("CancelBulkOperation", arnMember(ended))
        .invalid("The bulk operation cannot be cancelled, because it has completed or failed");
  }

  @Test
  void aMalformedRecordEndsOnlyItsObjectAndCachedReadsSeeTheWrites() throws IOException {
    String table =
        tables.create(r ->
            Tables.keys(r.tags(Tag.builder().key("stator:cache").value("true").build()), "p:N"));
    var key = Map.of("p", AttributeValue.fromN("1"));
    Await.until(
        "the absent item is cached",
        () ->
            dynamo
                    .getItem(r -> r.tableName(table).key(key).returnConsumedCapacity("TOTAL"))
                    .consumedCapacity()
                    .capacityUnits()
                == 0);
    String unread =
        IntStream.range(0, 20_000)
            .mapToObj(n -> "{Item:{p:9.,v:\"" + UUID.randomUUID() + "\"}}\n")
            .collect(Collectors.joining());
    store.put(
        BUCKET, table + "/a", gzip("$ion_1_0 {Item:{p:1.}}\n{Item:{p:2.},Other:1}\n" + unread));
    store.put(
        BUCKET,
        table + "/b",
        gzip(
            "{ConditionExpression:\"p <> :p\",ExpressionAttributeValues:{':p':3.},Item:{p:3.}}\n"));

    var ended = awaitEnd(start(table, "ION", "GZIP", ",'PerformanceTier':'ACCELERATED'"));

    assertEquals("FAILED 3 1", summary(ended));
    assertEquals("ValidationException", ended.get("FailureCode").asText());
    var output = output(ended);
    assertEquals(
        List.of("a PARTIALLY_PROCESSED [[0,0]]", "b FULLY_PROCESSED [[0,0]]"), output.statuses());
    assertEquals(
        List.of(
            "a# Line 2: The record has the unknown field \"Other\". Remainder of the file will not be processed."),
        output.errorTexts());
    assertEquals(List.of(1, 3), keys(table));
    Await.until(
        "the cached read has the item",
        () -> dynamo.getItem(r -> r.tableName(table).key(key)).hasItem());
  }

  @Test
  void aCancelledOperationListsExactlyWhatItHasWritten() throws IOException {
    String table = tables.create("p:N");
    // The rate limit stretches these items over 30 seconds.
    String line =
        "{\"Item\":{\"p\":{\"N\":\"%d\"},\"v\":{\"S\":\"" + "x".repeat(20_000) + "\"}}}\n";
    store.put(
        BUCKET,
        table + "/a",
        gzip(IntStream.range(0, 1500).mapToObj(line::formatted).collect(Collectors.joining())));
    store.put(BUCKET, table + "/b", gzip(line.formatted(-1)));
    String options = ",'MaxWriteRequestUnits':1024,'ClientToken':'" + table + "'";
    var started = start(table, "DYNAMODB_JSON", "GZIP", options);
    assertEquals("IN_PROGRESS 0 0", summary(started));
    assertEquals(
        "STANDARD 1024",
        started.get("PerformanceTier").asText() + " " + started.get("MaxWriteRequestUnits"));

    assertEquals(arnMember(started), arnMember(start(table, "DYNAMODB_JSON", "GZIP", options)));
    assertEquals(
        "IdempotentParameterMismatchException", request(table, "ION", "GZIP", options).errorType());
    assertEquals("ResourceInUseException", request(table, "ION", "GZIP", "").errorType());
    Await.until(
        "an item is written", () -> dynamo.scan(r -> r.tableName(table).limit(1)).count() > 0);
    assertEquals(
        "CANCELLING",
        call("CancelBulkOperation", arnMember(started)).ok().get("BulkOperationStatus"));

    var ended = awaitEnd(started);
    var written = keys(table);
    assertEquals("CANCELLED " + written.size() + " 0", summary(ended));
    assertEquals("RequestCancelled", ended.get("FailureCode").asText());
    assertEquals(IntStream.range(0, written.size()).boxed().toList(), written);
    assertEquals(
        List.of("a PARTIALLY_PROCESSED [[0," + (written.size() - 1) + "]]", "b NOT_PROCESSED []"),
        output(ended).statuses());
  }

  @Test
  void operationsAreListedNewestFirst() throws IOException {
    String table = tables.create("p:N");
    put("unrelated", "");
    var expected = new ArrayList<String>();
    for (int i = 0; i < 2; i++) {
      var ended = awaitEnd(start(table, "ION", "NONE", ""));
      assertEquals("S3NoSuchKey", ended.get("FailureCode").asText());
      expected.addFirst(ended.get("BulkOperationArn").asText());
    }
    var listed = new ArrayList<String>();
    for (String token = ""; token != null; ) {
      var page = JSON.readTree(call("ListBulkOperations", "'MaxResults':1" + token).text());
      assertEquals(1, page.get("BulkOperationsSummaryList").size());
      listed.add(page.at("/BulkOperationsSummaryList/0/BulkOperationArn").asText());
      token = page.has("NextToken") ? ",'NextToken':" + page.get("NextToken") : null;
    }
    assertEquals(expected, listed.stream().filter(expected::contains).toList());
  }

  @Test
  void invalidRequestsAreRefused() {
    assertEquals("ResourceNotFoundException", request("absent", "ION", "NONE", "").errorType());
    String input =
        "'TableName':'absent','InputS3Configuration':{'S3Bucket':'bulk','InputFormat':'ION'},'OutputS3Configuration':";
    for (var refused :
        List.of(
            request("absent", "CSV", "NONE", ""),
            request("absent", "ION", "NONE", ",'MaxWriteRequestUnits':1023"),
            request("absent", "ION", "NONE", ",'PerformanceTier':'FAST'"),
            call("StartBulkPutItems", input + "{'OutputType':['ERROR']}"),
            call("StartBulkPutItems", input + "{'S3Bucket':'bulk','OutputType':[]}"),
            call("StartBulkPutItems", input + "{'S3Bucket':'bulk','OutputType':[null]}"),
            call(
                "StartBulkPutItems",
                input + "{'S3Bucket':'bulk','OutputType':['ERROR'],'S3KeyPrefix':'../a'}"),
            call(
                "StartBulkPutItems",
                input + "{'S3Bucket':'bulk','OutputType':['ERROR'],'S3SseKmsKeyId':'key'}"),
            call("DescribeBulkOperation", "'BulkOperationArn':'" + "x".repeat(40) + "'"),
            call("ListBulkOperations", "'MaxResults':26"),
            call("ListBulkOperations", "'NextToken':'0123456789abcdefg'"),
            call("ListBulkOperations", "'NextToken':'0123456789abcdef'"))) {
      assertEquals("ValidationException", refused.errorType(), refused::toString);
    }
  }

  private String createIndexedTable() {
    return tables.create(r ->
        r.billingMode("PROVISIONED")
            .provisionedThroughput(t -> t.readCapacityUnits(1000L).writeCapacityUnits(1L))
            .attributeDefinitions(
                Tables.attribute("p:S"), Tables.attribute("s:N"), Tables.attribute("g:S"))
            .keySchema(Tables.keySchema("p", "s"))
            .streamSpecification(s -> s.streamEnabled(true).streamViewType("KEYS_ONLY"))
            .localSecondaryIndexes(
                LocalSecondaryIndex.builder()
                    .indexName("local")
                    .keySchema(Tables.keySchema("p", "g"))
                    .projection(p -> p.projectionType("ALL"))
                    .build())
            .globalSecondaryIndexes(
                GlobalSecondaryIndex.builder()
                    .indexName("global")
                    .keySchema(Tables.keySchema("g"))
                    .projection(p -> p.projectionType("ALL"))
                    .provisionedThroughput(t -> t.readCapacityUnits(1000L).writeCapacityUnits(1L))
                    .build()));
  }

  private int streamRecords(String table) throws IOException {
    String stream =
        "{\"StreamArn\":\""
            + dynamo.describeTable(r -> r.tableName(table)).table().latestStreamArn()
            + "\"";
    int records = 0;
    for (var shard :
        JSON.readTree(raw.callStreams("DescribeStream", stream + "}").text())
            .at("/StreamDescription/Shards")) {
      var iterator =
          raw.callStreams(
              "GetShardIterator",
              stream
                  + ",\"ShardIteratorType\":\"TRIM_HORIZON\",\"ShardId\":"
                  + shard.get("ShardId")
                  + "}");
      records +=
          ((List<?>) raw.callStreams("GetRecords", iterator.text()).ok().get("Records")).size();
    }
    return records;
  }

  private List<Integer> keys(String table) {
    return dynamo
        .scanPaginator(r -> r.tableName(table).consistentRead(true).projectionExpression("p"))
        .items()
        .stream()
        .map(item -> Integer.valueOf(item.get("p").n()))
        .sorted()
        .toList();
  }

  private static void assertStarts(List<String> actual, String... starts) {
    assertEquals(starts.length, actual.size(), actual::toString);
    for (int i = 0; i < starts.length; i++) {
      assertTrue(actual.get(i).startsWith(starts[i]), actual.get(i));
    }
  }

  private RawAnswer call(String operation, String members) {
    return raw.call(operation, "{" + members.replace('\'', '"') + "}");
  }

  private RawAnswer request(String table, String format, String compression, String more) {
    return call(
        "StartBulkPutItems",
        """
        'TableName':'%1$s','InputS3Configuration':{'S3Bucket':'bulk','S3KeyPrefix':'%1$s/','InputFormat':'%2$s','InputCompressionType':'%3$s'},
        'OutputS3Configuration':{'S3Bucket':'bulk','OutputType':['ERROR','CONDITION_CHECK_FAILURE']}%4$s
        """
            .formatted(table, format, compression, more));
  }

  private JsonNode start(String table, String format, String compression, String more)
      throws IOException {
    return description(request(table, format, compression, more));
  }

  private JsonNode awaitEnd(JsonNode started) throws IOException {
    Await.until(
        "the bulk put has ended",
        () -> description(call("DescribeBulkOperation", arnMember(started))).has("EndTime"));
    return description(call("DescribeBulkOperation", arnMember(started)));
  }

  private static JsonNode description(RawAnswer answer) throws IOException {
    answer.ok();
    return JSON.readTree(answer.text()).get("BulkOperationDescription");
  }

  private static String arnMember(JsonNode description) {
    return "'BulkOperationArn':" + description.get("BulkOperationArn");
  }

  private static String summary(JsonNode description) {
    return Stream.of("BulkOperationStatus", "ProcessedItemCount", "FailedItemCount")
        .map(name -> description.get(name).asText())
        .collect(Collectors.joining(" "));
  }

  private BulkPutOutput output(JsonNode description) throws IOException {
    return BulkPutOutput.read(store, BUCKET, description.get("BulkOperationArn").asText());
  }

  private void put(String name, String lines) throws IOException {
    store.put(BUCKET, name, lines.replace('\'', '"').getBytes(UTF_8));
  }

  private static byte[] gzip(String text) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }
}
