package dev.stator.client.data.migrate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemRequest;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.BatchWriteItemRequest;
import software.amazon.awssdk.services.dynamodb.model.BatchWriteItemResponse;
import software.amazon.awssdk.services.dynamodb.model.CreateTableRequest;
import software.amazon.awssdk.services.dynamodb.model.CreateTableResponse;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableResponse;
import software.amazon.awssdk.services.dynamodb.model.DescribeTimeToLiveRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTimeToLiveResponse;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.ScanRequest;
import software.amazon.awssdk.services.dynamodb.model.ScanResponse;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.UpdateTimeToLiveRequest;
import software.amazon.awssdk.services.dynamodb.model.UpdateTimeToLiveResponse;

/** An in-memory table with the string key "pk". It processes only part of each batch. */
final class FakeTable implements DynamoDbClient {
  final NavigableMap<String, Map<String, AttributeValue>> items = new ConcurrentSkipListMap<>();
  final FakeStream stream;
  volatile String id = UUID.randomUUID().toString();
  volatile String streamArn = "stream-1";
  volatile boolean ttlDenied;
  volatile boolean ttlEnabled;
  volatile Instant created;

  /** The number of further DescribeTable calls that do not find the table. */
  final AtomicInteger missingDescriptions = new AtomicInteger();

  /** The segments that were scanned to their end. */
  final AtomicInteger scans = new AtomicInteger();

  final AtomicInteger batchGets = new AtomicInteger();

  /** The attribute "v" of each item that BatchWriteItem has put. */
  final Set<Long> writtenValues = ConcurrentHashMap.newKeySet();

  /** BatchWriteItem rejects items whose attribute "v" has this value. */
  volatile AttributeValue rejectedValue;

  /** Runs between the read and the response of each Scan and BatchGetItem. */
  volatile Runnable afterRead = () -> {};

  /** Runs before each BatchWriteItem. */
  volatile Runnable beforeWrite = () -> {};

  FakeTable(boolean newImages, InstantSource clock) {
    stream = new FakeStream(newImages, clock);
  }

  void put(String key, long value) {
    put(Map.of("pk", AttributeValue.fromS(key), "v", AttributeValue.fromN(Long.toString(value))));
  }

  private synchronized void put(Map<String, AttributeValue> item) {
    stream.append(keyOf(item), items.put(keyOf(item), item), item);
  }

  /** Puts an item that expires if TTL is enabled, because "v" is then the TTL attribute. */
  void putExpiring(String key, Duration lifetime) {
    put(key, stream.now().plus(lifetime).getEpochSecond());
  }

  synchronized void delete(String key) {
    stream.append(key, items.remove(key), null);
  }

  @Override
  public CreateTableResponse createTable(CreateTableRequest request) {
    missingDescriptions.set(1);
    return CreateTableResponse.builder().build();
  }

  @Override
  public DescribeTableResponse describeTable(DescribeTableRequest request) {
    if (missingDescriptions.getAndDecrement() > 0) {
      throw ResourceNotFoundException.builder().statusCode(400).build();
    }
    var key = KeySchemaElement.builder().attributeName("pk").build();
    var table =
        TableDescription.builder()
            .tableId(id)
            .creationDateTime(created)
            .keySchema(key)
            .latestStreamArn(streamArn)
            .streamSpecification(s -> s.streamEnabled(true));
    return DescribeTableResponse.builder().table(table.build()).build();
  }

  @Override
  public DescribeTimeToLiveResponse describeTimeToLive(DescribeTimeToLiveRequest request) {
    if (ttlDenied) {
      throw DynamoDbException.builder().statusCode(400).message("Access denied").build();
    }
    return DescribeTimeToLiveResponse.builder()
        .timeToLiveDescription(
            ttl -> ttl.attributeName("v").timeToLiveStatus(ttlEnabled ? "ENABLED" : "DISABLED"))
        .build();
  }

  @Override
  public UpdateTimeToLiveResponse updateTimeToLive(UpdateTimeToLiveRequest request) {
    ttlEnabled = true;
    return UpdateTimeToLiveResponse.builder().build();
  }

  @Override
  public ScanResponse scan(ScanRequest request) {
    assertTrue(request.consistentRead());
    var rest =
        request.hasExclusiveStartKey()
            ? items.tailMap(keyOf(request.exclusiveStartKey()), false)
            : items;
    var page =
        rest.values().stream()
            .filter(item ->
                request.segment() == null
                    || Math.floorMod(keyOf(item).hashCode(), request.totalSegments())
                        == request.segment())
            .limit(Math.min(5, request.limit()))
            .toList();
    afterRead.run();
    scans.addAndGet(page.isEmpty() ? 1 : 0);
    var last = page.isEmpty() ? null : Map.of("pk", page.getLast().get("pk"));
    return ScanResponse.builder().items(page).lastEvaluatedKey(last).build();
  }

  @Override
  public BatchGetItemResponse batchGetItem(BatchGetItemRequest request) {
    var keys = request.requestItems().get("table").keys();
    batchGets.incrementAndGet();
    int processed = Math.min(keys.size(), 10);
    var found =
        keys.stream()
            .limit(processed)
            .map(key -> items.get(keyOf(key)))
            .filter(Objects::nonNull)
            .toList();
    afterRead.run();
    var rest = KeysAndAttributes.builder().keys(keys.subList(processed, keys.size())).build();
    return BatchGetItemResponse.builder()
        .responses(Map.of("table", found))
        .unprocessedKeys(Map.of("table", rest))
        .build();
  }

  @Override
  public BatchWriteItemResponse batchWriteItem(BatchWriteItemRequest request) {
    beforeWrite.run();
    var writes = request.requestItems().get("table");
    for (var write : writes) {
      if (write.putRequest() != null && write.putRequest().item().get("v").equals(rejectedValue)) {
        var details = AwsErrorDetails.builder().errorCode("ValidationException").build();
        throw DynamoDbException.builder().statusCode(400).awsErrorDetails(details).build();
      }
    }
    int processed = Math.min(writes.size(), 10);
    for (var write : writes.subList(0, processed)) {
      if (write.putRequest() != null) {
        put(write.putRequest().item());
        writtenValues.add(Long.parseLong(write.putRequest().item().get("v").n()));
      } else {
        delete(keyOf(write.deleteRequest().key()));
      }
    }
    return BatchWriteItemResponse.builder()
        .unprocessedItems(Map.of("table", writes.subList(processed, writes.size())))
        .build();
  }

  private static String keyOf(Map<String, AttributeValue> item) {
    return item.get("pk").s();
  }

  @Override
  public String serviceName() {
    return SERVICE_NAME;
  }

  @Override
  public void close() {}
}
