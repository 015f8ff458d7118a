package dev.stator.api.limits;

import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.RawRequest;
import dev.stator.model.Bytes;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;

/** Creates tables of maximum-size items, and the largest legal request of each item operation. */
final class MaximumSizeRequests {
  private static final int ITEMS = 100;

  private final RawClient raw;
  private final String[] values = new String[2];

  MaximumSizeRequests(RawClient raw) {
    this.raw = raw;
    var random = new Random(Seeds.get());
    for (int i = 0; i < values.length; i++) {
      byte[] bytes = new byte[409_000];
      random.nextBytes(bytes);
      values[i] = "{'B':'" + Base64.getEncoder().encodeToString(bytes) + "'}";
    }
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static String key(String partition, int i) {
    return "'p':{'S':'" + partition + "'},'s':{'N':'" + i + "'}";
  }

  private static String several(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
  }

  private static String put(String table, String key, String value, String more) {
    return "{'TableName':'" + table + "','Item':{" + key + ",'v':" + value + "}" + more + "}";
  }

  private LargeRequest request(String name, String body) {
    return new LargeRequest(name, raw.request(name.split(" ")[0], json(body)));
  }

  private void create(String table, String more) {
    raw.call(
            "CreateTable",
            json(
                "{'TableName':'"
                    + table
                    + "','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}],'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},{'AttributeName':'s','AttributeType':'N'}]"
                    + more
                    + "}"))
        .ok();
    Await.until(
        table + " is active",
        () ->
            !raw.call("DescribeTable", json("{'TableName':'" + table + "'}"))
                .text()
                .contains("CREATING"));
  }

  /** Creates and fills the tables, and returns the large requests. */
  List<LargeRequest> prepare() throws IOException {
    create("Large", "");
    create("Small", "");
    create(
        "Derived",
        ",'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'},'GlobalSecondaryIndexes':[{'IndexName':'all','Projection':{'ProjectionType':'ALL'},'KeySchema':[{'AttributeName':'s','KeyType':'HASH'}]}]");
    for (int i = 0; i < ITEMS; i++) {
      raw.call("PutItem", json(put("Large", key("r" + i % 10, i), values[0], ""))).ok();
    }
    for (int i = 0; i < 4; i++) {
      raw.call("PutItem", json(put("Derived", key("d", 0), values[i % 2], ""))).ok();
    }
    var expanding = "{'L':[" + several(130_000, _ -> "{'N':'1E125'}") + "]}"; // 17 MB of JSON
    raw.call("PutItem", json(put("Large", key("numbers", 0), expanding, ""))).ok();
    var requests = new ArrayList<>(reads());
    requests.addAll(writes());
    return requests;
  }

  private List<LargeRequest> reads() {
    var filter = several(5, i -> ":v" + i);
    return List.of(
        request("GetItem", "{'TableName':'Large','Key':{" + key("r0", 0) + "}}"),
        request("GetItem of numbers", "{'TableName':'Large','Key':{" + key("numbers", 0) + "}}"),
        request(
            "BatchGetItem",
            "{'RequestItems':{'Large':{'Keys':["
                + several(ITEMS, i -> "{" + key("r" + i % 10, i) + "}")
                + "]}}}"),
        request(
            "Query",
            "{'TableName':'Large','ConsistentRead':true,'KeyConditionExpression':'p = :p','ExpressionAttributeValues':{':p':{'S':'r1'}}}"),
        request(
            "Scan with 2 MB of values",
            "{'TableName':'Large','FilterExpression':'v IN ("
                + filter
                + ")','ExpressionAttributeValues':{"
                + several(5, i -> "':v" + i + "':" + values[0])
                + "}}"),
        new LargeRequest(
            "GetRecords",
            raw.request("GetRecords", json("{'ShardIterator':'" + iterator() + "'}"))
                .with("X-Amz-Target", "DynamoDBStreams_20120810.GetRecords")));
  }

  private List<LargeRequest> writes() throws IOException {
    var add =
        "','Key':{%s},'UpdateExpression':'ADD n :one','ExpressionAttributeValues':{':one':{'N':'1'}},'ReturnValues':'ALL_NEW'}";
    var compressed = request("BatchWriteItem gzip", batch("{'S':'" + "x".repeat(409_000) + "'}"));
    return List.of(
        request("PutItem", put("Large", key("w0", 0), values[0], ",'ReturnValues':'ALL_OLD'")),
        request("UpdateItem", "{'TableName':'Large" + add.formatted(key("r2", 2))),
        request(
            "UpdateItem with index and stream",
            "{'TableName':'Derived" + add.formatted(key("d", 0))),
        request(
            "DeleteItem",
            "{'TableName':'Large','Key':{"
                + key("r3", 3)
                + "},'ConditionExpression':'attribute_not_exists(p)','ReturnValuesOnConditionCheckFailure':'ALL_OLD'}"),
        request("BatchWriteItem", batch(values[1])),
        new LargeRequest(compressed.name(), gzipped(compressed.request())));
  }

  private static String batch(String value) {
    return "{'RequestItems':{'Large':["
        + several(25, i -> "{'PutRequest':{'Item':{" + key("w" + i, 0) + ",'v':" + value + "}}}")
        + "]}}";
  }

  private static RawRequest gzipped(RawRequest request) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(request.body().toArray());
    }
    return request.body(Bytes.wrap(bytes.toByteArray())).with("Content-Encoding", "gzip");
  }

  /** Returns an iterator at the start of the shard that holds the records. */
  private String iterator() {
    var table =
        (Map<?, ?>) raw.call("DescribeTable", json("{'TableName':'Derived'}")).ok().get("Table");
    var arn = "'StreamArn':'" + table.get("LatestStreamArn") + "'";
    var stream =
        (Map<?, ?>)
            raw.callStreams("DescribeStream", json("{" + arn + "}")).ok().get("StreamDescription");
    for (var shard : (List<?>) stream.get("Shards")) {
      var ask =
          "{"
              + arn
              + ",'ShardIteratorType':'TRIM_HORIZON','ShardId':'"
              + ((Map<?, ?>) shard).get("ShardId")
              + "'}";
      var iterator =
          (String) raw.callStreams("GetShardIterator", json(ask)).ok().get("ShardIterator");
      if (raw.callStreams("GetRecords", json("{'ShardIterator':'" + iterator + "'}"))
          .text()
          .contains("NewImage")) {
        return iterator;
      }
    }
    throw new AssertionError("no shard has records");
  }

  /** Returns requests for a table of small items, because routers estimate costs by table. */
  List<LargeRequest> small() {
    return List.of(
        request(
            "UpdateItem small",
            "{'TableName':'Small','Key':{"
                + key("r2", -1)
                + "},'UpdateExpression':'ADD n :one','ExpressionAttributeValues':{':one':{'N':'1'}},'ReturnValues':'ALL_NEW'}"),
        request(
            "GetItem small",
            "{'TableName':'Small','ConsistentRead':true,'Key':{" + key("r2", -1) + "}}"));
  }
}
