package dev.stator.client.data.migrate.stream;

import dev.stator.client.CommandFailure;
import dev.stator.client.data.migrate.clock.MigrationClock;
import dev.stator.client.data.migrate.state.MigrationState.Cursor;
import dev.stator.client.data.migrate.state.MigrationState.ShardPosition;
import dev.stator.client.data.migrate.state.StateFile;
import dev.stator.client.support.table.Endpoints;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.runtime.concurrent.Parallel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkResponse;
import software.amazon.awssdk.core.retry.ClockSkew;
import software.amazon.awssdk.services.dynamodb.model.ExpiredIteratorException;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.GetShardIteratorResponse;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.ShardIteratorType;
import software.amazon.awssdk.services.dynamodb.model.StreamDescription;
import software.amazon.awssdk.services.dynamodb.model.StreamStatus;
import software.amazon.awssdk.services.dynamodb.model.TrimmedDataAccessException;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** The stream of the source table. Thread-safe. */
public final class SourceStream {
  /** DynamoDB allows ten DescribeStream calls a second. */
  private static final Duration DESCRIBE_INTERVAL = Duration.ofMillis(110);

  /** The Date header is rounded to seconds, so a smaller difference of the clocks is ignored. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(2);

  /** Limits the time for skipping old records where calls are rate-limited. */
  private static final Duration SKIP_TIMEOUT = Duration.ofMinutes(1);

  private static final String POSITION_HEADER = "X-Stator-Sequence-Number";

  private final Endpoints<DynamoDbStreamsClient> endpoints;
  private final String arn;
  private final MigrationClock clock;
  private volatile long clockOffsetMillis;
  private volatile boolean stator;
  private volatile boolean probed;

  public SourceStream(
      Endpoints<DynamoDbStreamsClient> endpoints, String arn, MigrationClock clock) {
    this.endpoints = endpoints;
    this.arn = arn;
    this.clock = clock;
  }

  MigrationClock clock() {
    return clock;
  }

  /** Returns the time by the source's clock, which also sets the times of its records. */
  public long nowMillis() {
    return clock.millis() + clockOffsetMillis;
  }

  /** Stator has no rate limit for a shard, and marks each page that is not a shard's last. */
  boolean isStator() {
    return stator;
  }

  /** Whether Stator has marked the page. It is empty if its writes changed nothing. */
  static boolean hasMoreRecords(GetRecordsResponse page) {
    return header(page, "X-Stator-More-Records").isPresent();
  }

  private static Optional<String> header(SdkResponse response, String name) {
    return Optional.ofNullable(response.sdkHttpResponse())
        .flatMap(http -> http.firstMatchingHeader(name));
  }

  Duration delayAfterRecords() {
    return stator ? Duration.ZERO : PollSchedule.INTERVAL;
  }

  /** Returns the failure for changes that can no longer be read. */
  public static CommandFailure changesLost(String cause) {
    return new CommandFailure(
        cause + ", so the target may have missed changes.", StateFile.START_AGAIN);
  }

  /** Whether the stream still records changes. */
  public boolean isEnabled() throws InterruptedException {
    try {
      var status = describe(null).streamStatus();
      return status == StreamStatus.ENABLED || status == StreamStatus.ENABLING;
    } catch (ResourceNotFoundException e) {
      return false;
    }
  }

  /**
   * Waits until the stream is enabled, and returns a position in every shard. Each change before
   * these positions is visible to a consistent scan that starts afterwards.
   */
  public Map<String, ShardPosition> currentPositions(int workers) throws InterruptedException {
    while (describe(null).streamStatus() == StreamStatus.ENABLING) {
      clock.sleep(DESCRIBE_INTERVAL);
    }
    var shards = shards();
    // A listing is not atomic: a shard that it shows as open has ended if it has a child.
    var parents = shards.stream().map(Shard::parentShardId).collect(Collectors.toSet());
    var positions = new ConcurrentHashMap<String, ShardPosition>();
    long startNanos = clock.nanos();
    Parallel.run(
        shards.size(),
        workers,
        index -> {
          var shard = shards.get(index);
          boolean ended =
              shard.sequenceNumberRange().endingSequenceNumber() != null
                  || parents.contains(shard.shardId());
          positions.put(
              shard.shardId(), ended ? startOf(shard).finish() : recentPosition(shard, startNanos));
        });
    return positions;
  }

  /**
   * Returns a LATEST iterator, and a sequence number for when it has expired. Unlike TRIM_HORIZON,
   * a sequence number makes the source report trimmed records. Stator returns that number. At other
   * sources, a busy shard soon has a new record. In an idle one, old records are skipped up to the
   * first empty page, which may not be the end.
   */
  private ShardPosition recentPosition(Shard shard, long startNanos) throws InterruptedException {
    var position = startOf(shard);
    long latestMillis = nowMillis();
    var end = iterator(shard.shardId(), ShardIteratorType.LATEST, null);
    String latest = end.shardIterator();
    var endNumber = header(end, POSITION_HEADER);
    if (endNumber.isPresent()) {
      return position.at(endNumber.get(), latestMillis).with(new Cursor(latest, latestMillis));
    }
    String oldest = iterator(shard.shardId(), ShardIteratorType.TRIM_HORIZON, null).shardIterator();
    try {
      while (latest != null && oldest != null) {
        var recent = recordsWithDelay(latest);
        latest = recent.nextShardIterator();
        if (!recent.records().isEmpty()) {
          position = afterLast(recent, position);
          break;
        }
        var old = recordsWithDelay(oldest);
        if (old.records().isEmpty()) {
          break;
        }
        position = afterLast(old, position);
        boolean overdue = !stator && clock.since(startNanos).compareTo(SKIP_TIMEOUT) > 0;
        oldest = overdue ? null : old.nextShardIterator();
      }
    } catch (ExpiredIteratorException | TrimmedDataAccessException e) {
      // Skipping is optional, and ShardReader replaces an unusable iterator.
    }
    return position.with(latest == null ? null : new Cursor(latest, latestMillis));
  }

  private GetRecordsResponse recordsWithDelay(String iterator) throws InterruptedException {
    var page = records(iterator);
    clock.sleep(delayAfterRecords());
    return page;
  }

  private ShardPosition afterLast(GetRecordsResponse page, ShardPosition position) {
    var last = page.records().getLast();
    return position.after(last.dynamodb().sequenceNumber(), Math.min(nowMillis(), millisOf(last)));
  }

  /**
   * Returns the position before all records of a shard that opened during the migration. Its listed
   * start can be after trimmed records. DynamoDB has removed the parent by then, which is noticed,
   * but Stator can trim a stream early.
   */
  ShardPosition startOfNew(Shard shard) {
    var listed = startOf(shard);
    return stator ? listed.at(SequenceNumber.SHARD_START.text(), 0) : listed;
  }

  private static ShardPosition startOf(Shard shard) {
    String first = shard.sequenceNumberRange().startingSequenceNumber();
    return new ShardPosition(shard.parentShardId(), first, false, false, 0, null);
  }

  /** Returns 0 if the record has no time. */
  static long millisOf(Record record) {
    var time = record.dynamodb().approximateCreationDateTime();
    return time == null ? 0 : time.toEpochMilli();
  }

  List<Shard> shards() throws InterruptedException {
    var page = describe(null);
    var shards = new ArrayList<>(page.shards());
    while (page.lastEvaluatedShardId() != null) {
      clock.sleep(DESCRIBE_INTERVAL);
      page = describe(page.lastEvaluatedShardId());
      shards.addAll(page.shards());
    }
    if (!stator && !probed && !shards.isEmpty()) {
      probe(shards.getLast());
    }
    return shards;
  }

  /** Recognizes release 0.4.0 behind a proxy. It marks only the response with a LATEST iterator. */
  private void probe(Shard shard) throws InterruptedException {
    try {
      var latest = iterator(shard.shardId(), ShardIteratorType.LATEST, null);
      if (header(latest, POSITION_HEADER).isPresent()) {
        stator = true;
      }
      probed = true;
    } catch (TrimmedDataAccessException | ResourceNotFoundException e) {
      // The shard has just expired. The next listing tries again.
    }
  }

  private StreamDescription describe(@Nullable String after) throws InterruptedException {
    var response =
        endpoints.call(
            client -> client.describeStream(r -> r.streamArn(arn).exclusiveStartShardId(after)));
    var http = response.sdkHttpResponse();
    if (http != null) {
      var statorTime =
          header(response, "X-Stator-Time")
              .filter(text -> text.matches("[0-9]{1,18}"))
              .map(text -> Instant.ofEpochMilli(Long.parseLong(text)));
      // Releases before 0.5.0 have only the standard headers, which a proxy can replace.
      if (statorTime.isPresent() || header(response, "Server").orElse("").equals("Stator")) {
        stator = true;
      }
      statorTime
          .or(() -> ClockSkew.getServerTime(http))
          .map(time -> time.toEpochMilli() - clock.millis())
          .ifPresent(offset ->
              clockOffsetMillis = Math.abs(offset) > CLOCK_TOLERANCE.toMillis() ? offset : 0);
    }
    return response.streamDescription();
  }

  /** Returns an iterator at a position, or fails if records after the position were trimmed. */
  String iterator(String shardId, ShardPosition position) throws InterruptedException {
    var type =
        position.applied()
            ? ShardIteratorType.AFTER_SEQUENCE_NUMBER
            : ShardIteratorType.AT_SEQUENCE_NUMBER;
    try {
      return iterator(shardId, type, position.sequenceNumber()).shardIterator();
    } catch (TrimmedDataAccessException | ResourceNotFoundException e) {
      throw trimmed(shardId);
    }
  }

  static CommandFailure trimmed(String shardId) {
    return changesLost("The source has trimmed unread records of the stream shard " + shardId);
  }

  private GetShardIteratorResponse iterator(
      String shardId, ShardIteratorType type, @Nullable String number) throws InterruptedException {
    return endpoints.call(client ->
        client.getShardIterator(
            r -> r.streamArn(arn).shardId(shardId).shardIteratorType(type).sequenceNumber(number)));
  }

  GetRecordsResponse records(String iterator) throws InterruptedException {
    return endpoints.call(client -> client.getRecords(r -> r.shardIterator(iterator)));
  }
}
