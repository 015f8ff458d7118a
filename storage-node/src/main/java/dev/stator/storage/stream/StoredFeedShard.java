package dev.stator.storage.stream;

import dev.stator.model.feed.FeedCursor;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.model.version.Format;
import dev.stator.storage.row.StoreException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cursors of the consumers that have not read a shard to its end, as the row {@code format(1)
 * tableId(4) shard(16) bytes(8) { length(2) name next(12) bytes(8) }*}.
 *
 * @param bytes the size of all feed records that the shard has had; 0 if its records are in another
 *     partition
 * @param cursors by consumer name; not modified
 */
public record StoredFeedShard(
    int tableId, ShardId id, long bytes, SortedMap<String, FeedCursor> cursors) {
  private static final Format FORMAT = Format.only(1);
  private static final int FIXED_BYTES = 29;
  private static final int CURSOR_BYTES = 20;

  /**
   * Returns the state of a shard without feed records, for consumers that start at {@code next}.
   */
  static StoredFeedShard empty(
      int tableId, ShardId id, Collection<String> names, SequenceNumber next) {
    var cursors = new TreeMap<String, FeedCursor>();
    names.forEach(name -> cursors.put(name, new FeedCursor(id, next, 0)));
    return new StoredFeedShard(tableId, id, 0, cursors);
  }

  /** Returns the state that a partition without the shard's records stores. */
  StoredFeedShard withoutRecords() {
    return empty(tableId, id, cursors.keySet(), SequenceNumber.FIRST);
  }

  StoredFeedShard appended(int recordBytes) {
    return new StoredFeedShard(tableId, id, bytes + recordBytes, cursors);
  }

  /** Sets a consumer's cursor, or removes it if {@code cursor} is null. */
  StoredFeedShard with(String name, @Nullable FeedCursor cursor) {
    var changed = new TreeMap<>(cursors);
    changed.compute(name, (_, _) -> cursor);
    return new StoredFeedShard(tableId, id, bytes, changed);
  }

  /** Returns the first sequence number that some consumer has not read. */
  SequenceNumber firstUnread() {
    return cursors.values().stream()
        .map(FeedCursor::next)
        .min(Comparator.naturalOrder())
        .orElse(SequenceNumber.LAST);
  }

  /** Returns the size of the records that some consumer has not read. */
  public long backlogBytes() {
    return bytes - cursors.values().stream().mapToLong(FeedCursor::bytes).min().orElse(bytes);
  }

  long backlogBytes(String name) {
    var cursor = cursors.get(name);
    return cursor == null ? 0 : bytes - cursor.bytes();
  }

  /** Returns the size of the records that each consumer has not read. */
  static Map<StoredConsumer.Key, Long> backlogsByConsumer(Collection<StoredFeedShard> shards) {
    var backlogs = new HashMap<StoredConsumer.Key, Long>();
    for (var shard : shards) {
      for (var name : shard.cursors.keySet()) {
        backlogs.merge(
            new StoredConsumer.Key(shard.tableId, name), shard.backlogBytes(name), Long::sum);
      }
    }
    return backlogs;
  }

  /**
   * Returns the highest limit for a single consumer's backlog at which the backlog of all consumers
   * that stay fits into {@code totalBytesMax}.
   */
  public static long consumerLimit(Collection<StoredFeedShard> shards, long totalBytesMax) {
    var backlogs = backlogsByConsumer(shards);
    long fits = 0;
    long tooHigh = Long.MAX_VALUE;
    while (fits + 1 < tooHigh) {
      long limit = fits + (tooHigh - fits) / 2;
      if (shards.stream().mapToLong(shard -> shard.backlogWithin(limit, backlogs)).sum()
          <= totalBytesMax) {
        fits = limit;
      } else {
        tooHigh = limit;
      }
    }
    return fits;
  }

  /** Like {@link #backlogBytes()}, without the consumers whose own backlog exceeds a limit. */
  private long backlogWithin(long limit, Map<StoredConsumer.Key, Long> backlogs) {
    return cursors.keySet().stream()
        .filter(name -> backlogs.getOrDefault(new StoredConsumer.Key(tableId, name), 0L) <= limit)
        .mapToLong(this::backlogBytes)
        .max()
        .orElse(0);
  }

  public byte[] encode() {
    int size = FIXED_BYTES;
    for (var name : cursors.keySet()) {
      size += FeedRows.encodeName(name).length + CURSOR_BYTES;
    }
    var fields =
        ByteBuffer.allocate(size)
            .put(FORMAT.number())
            .putInt(tableId)
            .putLong(id.number())
            .putLong(id.partitionId())
            .putLong(bytes);
    cursors.forEach((name, cursor) ->
        fields
            .put(FeedRows.encodeName(name))
            .putLong(cursor.next().index())
            .putInt(cursor.next().ordinal())
            .putLong(cursor.bytes()));
    return fields.array();
  }

  public static StoredFeedShard decode(byte[] value) {
    var fields = ByteBuffer.wrap(value);
    if (!FORMAT.accepts(fields.get())) {
      throw new StoreException("feed cursors of a format that this version does not read");
    }
    int tableId = fields.getInt();
    var id = new ShardId(fields.getLong(), fields.getLong());
    long bytes = fields.getLong();
    var cursors = new TreeMap<String, FeedCursor>();
    while (fields.hasRemaining()) {
      cursors.put(
          FeedRows.decodeName(fields),
          new FeedCursor(
              id, new SequenceNumber(fields.getLong(), fields.getInt()), fields.getLong()));
    }
    return new StoredFeedShard(tableId, id, bytes, cursors);
  }
}
