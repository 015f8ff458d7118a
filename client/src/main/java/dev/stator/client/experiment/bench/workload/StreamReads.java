package dev.stator.client.experiment.bench.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.client.support.table.TableClient;
import dev.stator.proto.json.JsonMappers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Reads the first page of each shard in turn, so that the cost of a request stays constant. */
public final class StreamReads implements Work {
  /** An iterator expires after 15 minutes. */
  static final Duration ITERATOR_AGE_MAX = Duration.ofMinutes(5);

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

  record Shard(String iteratorRequest, String recordsRequest, long issuedAtNanos) {}

  private final List<Shard> shards;
  private final int limit;
  private final LongSupplier nanoTime;
  private final AtomicLong reads = new AtomicLong();

  StreamReads(List<Shard> shards, int limit, LongSupplier nanoTime) {
    this.shards = new CopyOnWriteArrayList<>(shards);
    this.limit = limit;
    this.nanoTime = nanoTime;
  }

  /** Adds a stream to a CreateTable request. */
  public static void addStream(ObjectNode request) {
    request
        .putObject("StreamSpecification")
        .put("StreamEnabled", true)
        .put("StreamViewType", "NEW_IMAGE");
  }

  /** Leaves out shards without a full page, which would inflate the throughput. */
  public static StreamReads open(Routers routers, String table, int limit) {
    var tables = new TableClient(routers, table);
    var description = tables.require("DescribeTable", tables.request().toString());
    String arn = description.at("/Table/LatestStreamArn").asText();
    if (arn.isEmpty()) {
      throw new CommandFailure("The table " + table + " has no stream.", "Use a new --table.");
    }
    var client = routers.client(CALL_TIMEOUT, CALL_TIMEOUT);
    var request = JsonMappers.items().createObjectNode().put("StreamArn", arn);
    var stream = call(client, "DescribeStream", request.toString());
    request.put("ShardIteratorType", "TRIM_HORIZON");
    var shards = new ArrayList<Shard>();
    for (String id : stream.findValuesAsText("ShardId")) {
      String iterator = request.put("ShardId", id).toString();
      String records = recordsRequest(call(client, "GetShardIterator", iterator), limit);
      if (call(client, "GetRecords", records).path("Records").size() == limit) {
        shards.add(new Shard(iterator, records, System.nanoTime()));
      }
    }
    if (shards.isEmpty()) {
      throw new CommandFailure(
          "No shard of " + table + " starts with a page of " + limit + " records.",
          "Lower --items or --size, or raise --keys.");
    }
    return new StreamReads(shards, limit, System::nanoTime);
  }

  private static JsonNode call(DynamoClient client, String operation, String body) {
    return client.call(operation, body).require(operation).json();
  }

  private static String recordsRequest(JsonNode response, int limit) {
    return "{\"ShardIterator\":" + response.path("ShardIterator") + ",\"Limit\":" + limit + "}";
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    int index = Math.floorMod(reads.getAndIncrement(), shards.size());
    var shard = shards.get(index);
    boolean renew = nanoTime.getAsLong() - shard.issuedAtNanos() >= ITERATOR_AGE_MAX.toNanos();
    operation.set(renew ? Op.GET_SHARD_ITERATOR : Op.GET_RECORDS, index, 0);
    operation.body = renew ? shard.iteratorRequest() : shard.recordsRequest();
    return true;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    if (operation.op == Op.GET_SHARD_ITERATOR && result == Result.OK) {
      int index = (int) operation.key;
      String records = recordsRequest(new DynamoReply(200, answer.text()).json(), limit);
      shards.set(
          index, new Shard(shards.get(index).iteratorRequest(), records, nanoTime.getAsLong()));
      operation.continueWith(Op.GET_RECORDS);
      operation.body = records;
    }
  }
}
