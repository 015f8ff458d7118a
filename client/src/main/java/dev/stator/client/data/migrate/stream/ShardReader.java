package dev.stator.client.data.migrate.stream;

import dev.stator.client.data.migrate.state.Checkpoints;
import dev.stator.client.data.migrate.state.MigrationState.Cursor;
import dev.stator.client.data.migrate.state.MigrationState.ShardPosition;
import dev.stator.model.item.BoundedNumbers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GetRecordsResponse;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.Shard;
import software.amazon.awssdk.services.dynamodb.model.TrimmedDataAccessException;

/**
 * Reads shards and advances their checkpoints. One thread at a time may read each shard.
 *
 * <p>An empty page is not the end of an open shard: it only says that one part of the shard has no
 * records, and no response marks the end. Each iterator therefore has a time through which it has
 * returned all records. A LATEST iterator starts at the present, and any other at the time of its
 * position. A record moves that time to its own, and an empty page moves it by {@link
 * #EMPTY_PAGE_SPAN}. Iterators are saved and kept in use, because a new one must pass all empty
 * pages since the last record again.
 *
 * <p>The source rejects a position whose record was trimmed, even if that record was applied and
 * nothing is lost. The checkpoint of an idle shard therefore moves forward with the trim point.
 */
final class ShardReader {
  /**
   * The least part of a shard that an empty page is assumed to cover. DynamoDB documents none, but
   * with less, a consumer that polls at this interval would fall behind on an idle shard.
   */
  private static final Duration EMPTY_PAGE_SPAN = Duration.ofSeconds(5);

  private static final Duration RETENTION = Duration.ofHours(24);

  /** DynamoDB's shard IDs contain their creation time in milliseconds. */
  private static final Pattern CREATION_TIME = Pattern.compile("shardId-0{7}(\\d{13})-.*");

  /** Receives the records of a page. The checkpoint advances after it has returned. */
  interface RecordConsumer {
    void accept(List<Record> records) throws InterruptedException;
  }

  /**
   * @param fromMillis the time through which the shard was read before this page
   */
  private record Page(GetRecordsResponse response, long fromMillis, long requestedMillis) {}

  private final SourceStream stream;
  private final Checkpoints checkpoints;
  private final PollSchedule schedule;
  private final Map<String, String> trimPoints = new ConcurrentHashMap<>();
  private final Map<String, Long> emptyPageMillis = new ConcurrentHashMap<>();
  private final Set<String> atUnreadRecord = ConcurrentHashMap.newKeySet();

  ShardReader(SourceStream stream, Checkpoints checkpoints, PollSchedule schedule) {
    this.stream = stream;
    this.checkpoints = checkpoints;
    this.schedule = schedule;
  }

  /** Records the oldest retained position of a shard, from a listing. */
  void listed(Shard shard) {
    trimPoints.put(shard.shardId(), shard.sequenceNumberRange().startingSequenceNumber());
  }

  void readPage(String shardId, ShardPosition position, RecordConsumer consumer)
      throws InterruptedException {
    var page = read(shardId, position);
    consumer.accept(page.response().records());
    advance(shardId, position, page);
  }

  /** Reads a page, but moves the checkpoint no further than to the first unread record. */
  void skipEmptyPage(String shardId, ShardPosition position) throws InterruptedException {
    var page = read(shardId, position);
    if (page.response().records().isEmpty()) {
      advance(shardId, position, page);
      return;
    }
    var first = page.response().records().getFirst();
    checkpoints.advance(
        shardId, position.at(first.dynamodb().sequenceNumber(), timeOf(first, page)), 0);
    atUnreadRecord.add(shardId);
  }

  /** Whether {@link #skipEmptyPage} has found a record. */
  boolean isAtUnreadRecord(String shardId) {
    return atUnreadRecord.contains(shardId);
  }

  /** Returns the time, by the source's clock, before which all records of the shard were read. */
  long readThroughMillis(String shardId, ShardPosition position) {
    if (position.cursor() != null) {
      return position.cursor().readThroughMillis();
    }
    long now = stream.nowMillis();
    var id = CREATION_TIME.matcher(shardId);
    long created = id.matches() ? Long.parseLong(id.group(1)) : 0;
    var parent = position.parent() == null ? null : checkpoints.shard(position.parent());
    long start = Math.max(created <= now ? created : 0, parent == null ? 0 : parent.millis());
    return Math.max(Math.max(start, position.millis()), now - RETENTION.toMillis());
  }

  /** Returns when the shard's last page was requested if that page was empty, and otherwise 0. */
  long emptyPageMillis(String shardId) {
    return emptyPageMillis.getOrDefault(shardId, 0L);
  }

  private void advance(String shardId, ShardPosition position, Page page) {
    var records = page.response().records();
    ShardPosition next;
    long through;
    if (records.isEmpty() && SourceStream.hasMoreRecords(page.response())) {
      next = position;
      through = page.fromMillis();
      emptyPageMillis.remove(shardId);
    } else if (records.isEmpty()) {
      next = skipTrimmed(shardId, position);
      through =
          stream.isStator()
              ? page.requestedMillis()
              : Math.min(page.requestedMillis(), page.fromMillis() + EMPTY_PAGE_SPAN.toMillis());
      emptyPageMillis.put(shardId, page.requestedMillis());
    } else {
      var last = records.getLast();
      next = position.after(last.dynamodb().sequenceNumber(), timeOf(last, page));
      through = Math.max(page.fromMillis(), next.millis());
      emptyPageMillis.remove(shardId);
    }
    String iterator = page.response().nextShardIterator();
    if (iterator == null) {
      next = next.finishAt(through);
      schedule.remove(shardId);
      emptyPageMillis.remove(shardId);
    } else {
      next = next.with(new Cursor(iterator, through));
    }
    checkpoints.advance(shardId, next, records.size());
  }

  private static long timeOf(Record record, Page page) {
    return Math.min(page.requestedMillis(), SourceStream.millisOf(record));
  }

  /** Safe after a read that followed the listing: the read fails if it would skip a record. */
  private ShardPosition skipTrimmed(String shardId, ShardPosition position) {
    String oldest = trimPoints.get(shardId);
    return oldest != null
            && BoundedNumbers.integer(oldest)
                    .compareTo(BoundedNumbers.integer(position.sequenceNumber()))
                > 0
        ? position.at(oldest, position.millis())
        : position;
  }

  private Page read(String shardId, ShardPosition position) throws InterruptedException {
    var cursor = position.cursor();
    String iterator = cursor != null ? cursor.iterator() : stream.iterator(shardId, position);
    long from = readThroughMillis(shardId, position);
    long requested = stream.nowMillis();
    GetRecordsResponse response;
    try {
      response = stream.records(iterator);
    } catch (DynamoDbException e) {
      if (cursor != null) {
        // The iterator has expired or is no longer valid. A new one reports any other cause again.
        return read(shardId, position.with(null));
      }
      if (e instanceof TrimmedDataAccessException || e instanceof ResourceNotFoundException) {
        throw SourceStream.trimmed(shardId);
      }
      throw e;
    }
    if (!response.records().isEmpty() || SourceStream.hasMoreRecords(response)) {
      schedule.polled(shardId, stream.delayAfterRecords());
    } else if (stream.isStator() || from + EMPTY_PAGE_SPAN.toMillis() < requested) {
      schedule.polled(shardId, PollSchedule.INTERVAL);
    } else {
      schedule.foundIdle(shardId);
    }
    return new Page(response, from, requested);
  }
}
