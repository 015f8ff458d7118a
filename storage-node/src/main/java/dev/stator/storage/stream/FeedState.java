package dev.stator.storage.stream;

import dev.stator.model.feed.FeedCursor;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.RecordedImages;
import dev.stator.storage.store.PartitionStore;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A partition's feed consumers and their cursors. Used by the apply thread only, unless a method
 * says otherwise.
 *
 * <p>Every active consumer has a cursor in every open shard of its table. It keeps the cursor in a
 * closed shard until it acknowledges the shard's end.
 */
final class FeedState {
  private final TreeMap<StoredConsumer.Key, StoredConsumer> consumers = new TreeMap<>();
  private final Map<Integer, RecordedImages> recorded = new ConcurrentHashMap<>();
  private final Map<Integer, Long> recordedSince = new ConcurrentHashMap<>();
  private final TreeMap<ShardId, StoredFeedShard> shards = new TreeMap<>();

  /** The cursor rows that the current entry has changed. Each is written once, at its end. */
  private final TreeMap<ShardId, StoredFeedShard> unwritten = new TreeMap<>();

  private final FeedSignals signals;
  private volatile boolean hasConsumers;

  FeedState(PartitionStore store, FeedSignals signals) {
    this.signals = signals;
    FeedRows.consumers(store).forEach(consumer -> consumers.put(consumer.key(), consumer));
    FeedRows.shards(store).forEach(shard -> shards.put(shard.id(), shard));
    consumers.keySet().forEach(key -> index(key.tableId()));
  }

  /** Any thread. */
  boolean hasConsumers() {
    return hasConsumers;
  }

  /** Returns what to record for a table. Any thread. */
  RecordedImages images(int tableId) {
    return hasConsumers ? recorded.getOrDefault(tableId, RecordedImages.NONE) : RecordedImages.NONE;
  }

  /** Whether an active consumer of the table was registered at or before a version. Any thread. */
  boolean hasRecordedSince(int tableId, long version) {
    Long since = recordedSince.get(tableId);
    return since != null && since <= version;
  }

  @Nullable StoredConsumer consumer(StoredConsumer.Key key) {
    return consumers.get(key);
  }

  List<StoredConsumer> consumers() {
    return List.copyOf(consumers.values());
  }

  void put(StoredConsumer consumer, ApplyContext entry) {
    consumers.put(consumer.key(), consumer);
    index(consumer.key().tableId());
    entry.batch().put(FeedRows.CONSUMER, FeedRows.consumerKey(consumer.key()), consumer.encode());
  }

  void remove(StoredConsumer.Key key, ApplyContext entry) {
    consumers.remove(key);
    index(key.tableId());
    entry.batch().delete(FeedRows.CONSUMER, FeedRows.consumerKey(key));
  }

  private void index(int tableId) {
    var active = activeConsumers(tableId);
    if (active.isEmpty()) {
      recorded.remove(tableId);
      recordedSince.remove(tableId);
    } else {
      recordedSince.put(
          tableId, active.stream().mapToLong(StoredConsumer::since).min().orElseThrow());
      boolean before = active.stream().anyMatch(StoredConsumer::beforeImages);
      recorded.put(tableId, before ? RecordedImages.BEFORE_AND_AFTER : RecordedImages.AFTER);
    }
    hasConsumers = !consumers.isEmpty();
  }

  private List<StoredConsumer> activeConsumers(int tableId) {
    // A stream of a submap first counts its entries, so the submap must end with the table.
    var first = new StoredConsumer.Key(tableId, "");
    return consumers
        .subMap(first, new StoredConsumer.Key(tableId, String.valueOf(Character.MAX_VALUE)))
        .values()
        .stream()
        .filter(StoredConsumer::active)
        .toList();
  }

  /** Returns a shard's cursors, or null if it has none. */
  @Nullable StoredFeedShard shard(ShardId id) {
    return shards.get(id);
  }

  List<StoredFeedShard> shards() {
    return List.copyOf(shards.values());
  }

  /** Returns the first record of a shard that some consumer still needs. */
  SequenceNumber firstUnread(ShardId id) {
    var shard = shards.get(id);
    return shard == null ? SequenceNumber.LAST : shard.firstUnread();
  }

  void put(StoredFeedShard shard) {
    if (shard.cursors().isEmpty()) {
      shards.remove(shard.id());
    } else {
      shards.put(shard.id(), shard);
    }
    unwritten.put(shard.id(), shard);
  }

  /** Gives each active consumer that has no cursor in an open shard one at {@code next}. */
  void addCursors(StoredShard open, SequenceNumber next) {
    for (var consumer : activeConsumers(open.tableId())) {
      var name = consumer.key().name();
      var shard = shards.get(open.id());
      if (shard == null) {
        put(StoredFeedShard.empty(open.tableId(), open.id(), List.of(name), next));
      } else if (!shard.cursors().containsKey(name)) {
        put(shard.with(name, new FeedCursor(open.id(), next, shard.bytes())));
      }
    }
  }

  /** Counts a record that was appended to a shard, if consumers will read it. */
  void appended(ShardId id, int recordBytes) {
    var shard = shards.get(id);
    if (shard != null) {
      put(shard.appended(recordBytes));
    }
  }

  void endEntry(ApplyContext entry) {
    if (!unwritten.isEmpty()) {
      for (var shard : unwritten.values()) {
        FeedRows.write(entry.batch(), shard);
        entry.afterCommit(() -> signals.changed(shard.tableId()));
      }
      unwritten.clear();
    }
  }
}
