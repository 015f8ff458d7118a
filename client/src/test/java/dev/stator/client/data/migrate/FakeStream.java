package dev.stator.client.data.migrate;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DescribeStreamRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeStreamResponse;
import software.amazon.awssdk.services.dynamodb.model.ExpiredIteratorException;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsRequest;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.GetShardIteratorRequest;
import software.amazon.awssdk.services.dynamodb.model.GetShardIteratorResponse;
import software.amazon.awssdk.services.dynamodb.model.OperationType;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.SequenceNumberRange;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.StreamRecord;
import software.amazon.awssdk.services.dynamodb.model.StreamStatus;
import software.amazon.awssdk.services.dynamodb.model.TrimmedDataAccessException;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** An in-memory stream with one open shard. It lists children first. */
final class FakeStream implements DynamoDbStreamsClient {
  private static final Duration ITERATOR_LIFETIME = Duration.ofMinutes(15);

  /** The most time that one page covers. A longer time without a write gives empty pages. */
  volatile Duration pageSpan = Duration.ofDays(1);

  volatile Duration clockLead = Duration.ZERO;
  volatile int pageRecords = 20;
  volatile int listingShards = 100;
  volatile boolean oldImages;
  volatile int expiredIterators;

  /** Runs before each GetRecords. */
  volatile Runnable beforeRead = () -> {};

  private final boolean newImages;
  private final InstantSource clock;
  private final List<Long> recordMillis = new ArrayList<>();
  private final List<Long> shardMillis = new ArrayList<>();

  /** A record's sequence number is its index. */
  private final List<Record> records = new ArrayList<>();

  /** The first sequence number of each shard. A shard's ID ends with its index. */
  private final List<Integer> starts = new ArrayList<>(List.of(0));

  private int trimmedBefore;
  private int firstShard;
  private int firstTrimmedShard;
  private int iteratorGeneration;
  private int emptyPages;
  private int hiddenShard;
  private int hiddenListings;
  private StreamStatus status = StreamStatus.ENABLED;

  FakeStream(boolean newImages, InstantSource clock) {
    this.newImages = newImages;
    this.clock = clock;
    shardMillis.add(clock.millis());
  }

  Instant now() {
    return clock.instant().plus(clockLead);
  }

  synchronized String shardId(int index) {
    return "shardId-%020d-%08d".formatted(shardMillis.get(index), index);
  }

  synchronized void append(
      String key,
      @Nullable Map<String, AttributeValue> before,
      @Nullable Map<String, AttributeValue> item) {
    recordMillis.add(now().toEpochMilli());
    var change =
        StreamRecord.builder()
            .keys(Map.of("pk", AttributeValue.fromS(key)))
            .newImage(newImages ? item : null)
            .oldImage(oldImages ? before : null)
            .approximateCreationDateTime(now().truncatedTo(ChronoUnit.SECONDS))
            .sequenceNumber(Integer.toString(records.size()));
    records.add(
        Record.builder()
            .eventName(item == null ? OperationType.REMOVE : OperationType.MODIFY)
            .dynamodb(change.build())
            .build());
  }

  /** Closes the open shard and opens its child. */
  synchronized void roll() {
    starts.add(records.size());
    shardMillis.add(now().toEpochMilli());
  }

  /** Removes all records and all closed shards. */
  synchronized void trim() {
    trimmedBefore = records.size();
    firstShard = starts.size() - 1;
  }

  /** Makes the next reads return no records, as DynamoDB may before the end of a shard. */
  synchronized void returnEmptyPages(int count) {
    emptyPages = count;
  }

  /** Omits a shard from the next listings, which are eventually consistent in DynamoDB. */
  synchronized void hide(int shard, int listings) {
    hiddenShard = shard;
    hiddenListings = listings;
  }

  /** Removes the open shard's records. Positions in its ancestors stay valid. */
  synchronized void trimOpenShard() {
    trimmedBefore = records.size();
    firstTrimmedShard = starts.size() - 1;
  }

  synchronized void disable() {
    status = StreamStatus.DISABLED;
  }

  synchronized void expireIterators() {
    iteratorGeneration++;
  }

  @Override
  public synchronized DescribeStreamResponse describeStream(DescribeStreamRequest request) {
    var shards = new ArrayList<Shard>();
    for (int id = starts.size() - 1; id >= firstShard; id--) {
      var range =
          SequenceNumberRange.builder()
              .startingSequenceNumber(Integer.toString(start(id)))
              .endingSequenceNumber(isOpen(id) ? null : Integer.toString(end(id)));
      shards.add(
          Shard.builder()
              .shardId(shardId(id))
              .parentShardId(id == 0 ? null : shardId(id - 1))
              .sequenceNumberRange(range.build())
              .build());
    }
    if (hiddenListings > 0) {
      hiddenListings--;
      shards.removeIf(shard -> shard.shardId().endsWith("-%08d".formatted(hiddenShard)));
    }
    var ids = shards.stream().map(Shard::shardId).toList();
    int from =
        request.exclusiveStartShardId() == null
            ? 0
            : ids.indexOf(request.exclusiveStartShardId()) + 1;
    int to = Math.min(ids.size(), from + listingShards);
    return DescribeStreamResponse.builder()
        .streamDescription(d ->
            d.streamStatus(status)
                .shards(shards.subList(from, to))
                .lastEvaluatedShardId(to < ids.size() ? ids.get(to - 1) : null))
        .build();
  }

  @Override
  public synchronized GetShardIteratorResponse getShardIterator(GetShardIteratorRequest request) {
    int id = Integer.parseInt(request.shardId().replaceFirst(".*-", ""));
    int from =
        switch (request.shardIteratorType()) {
          case LATEST -> end(id);
          case AT_SEQUENCE_NUMBER -> Integer.parseInt(request.sequenceNumber());
          case AFTER_SEQUENCE_NUMBER -> Integer.parseInt(request.sequenceNumber()) + 1;
          default -> start(id);
        };
    checkRetained(
        id, request.sequenceNumber() == null ? from : Integer.parseInt(request.sequenceNumber()));
    long millis =
        switch (request.shardIteratorType()) {
          case LATEST -> now().toEpochMilli();
          case AFTER_SEQUENCE_NUMBER -> recordMillis.get(from - 1);
          default ->
              from == starts.get(id) || from == end(id)
                  ? shardMillis.get(id)
                  : recordMillis.get(from);
        };
    return GetShardIteratorResponse.builder().shardIterator(iterator(id, from, millis)).build();
  }

  @Override
  public GetRecordsResponse getRecords(GetRecordsRequest request) {
    beforeRead.run();
    return read(request.shardIterator());
  }

  private synchronized GetRecordsResponse read(String text) {
    long[] iterator = Stream.of(text.split("/")).mapToLong(Long::parseLong).toArray();
    long now = now().toEpochMilli();
    if (iterator[3] != iteratorGeneration || now - iterator[4] > ITERATOR_LIFETIME.toMillis()) {
      expiredIterators = expiredIterators + 1;
      throw ExpiredIteratorException.builder().statusCode(400).build();
    }
    int id = (int) iterator[0];
    int from = (int) iterator[1];
    checkRetained(id, from);
    if (emptyPages > 0) {
      emptyPages--;
      return GetRecordsResponse.builder().nextShardIterator(text).build();
    }
    long through = Math.min(now, iterator[2] + pageSpan.toMillis());
    int next = from;
    while (next < Math.min(end(id), from + pageRecords) && recordMillis.get(next) <= through) {
      next++;
    }
    boolean ended = !isOpen(id) && next == end(id) && through >= shardMillis.get(id + 1);
    long millis = next == from + pageRecords ? recordMillis.get(next - 1) : through;
    return GetRecordsResponse.builder()
        .records(records.subList(from, next))
        .nextShardIterator(ended ? null : iterator(id, next, millis))
        .build();
  }

  private void checkRetained(int id, int number) {
    if (id < firstShard) {
      throw ResourceNotFoundException.builder().statusCode(400).build();
    }
    if (id >= firstTrimmedShard && number < trimmedBefore) {
      throw TrimmedDataAccessException.builder().statusCode(400).build();
    }
  }

  private String iterator(int id, int from, long millis) {
    return "%d/%d/%d/%d/%d".formatted(id, from, millis, iteratorGeneration, now().toEpochMilli());
  }

  private boolean isOpen(int id) {
    return id == starts.size() - 1;
  }

  private int start(int id) {
    return Math.max(id >= firstTrimmedShard ? trimmedBefore : 0, starts.get(id));
  }

  private int end(int id) {
    return isOpen(id) ? records.size() : starts.get(id + 1);
  }

  @Override
  public String serviceName() {
    return SERVICE_NAME;
  }

  @Override
  public void close() {}
}
