package dev.stator.storage.stream.space;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreQuery;
import dev.stator.storage.stream.FeedRows;
import dev.stator.storage.stream.StreamRows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Estimates the space that stream records take in a store, from RocksDB's file indexes. */
final class StoredStreams {
  static final KeyRange ALL_RECORDS =
      new KeyRange(Bytes.wrap(StreamRows.RECORD.key()), Bytes.wrap(StreamRows.RECORD.end()));

  /** A flush or compaction can change an estimate, which then shows after the next write. */
  static final StoreQuery<Map<Integer, Long>> BYTES_AT_LAST_WRITE =
      new StoreQuery<>(StoredStreams::bytesByTable);

  /** Includes the memtables, so a flush cannot make it true. */
  static final StoreQuery<Boolean> MAY_HAVE_RECORDS =
      new StoreQuery<>(store -> store.approximateBytes(StreamRows.RECORD) > 0);

  private StoredStreams() {}

  /** Returns the size of the records that are not trimmed, by table ID. */
  static Map<Integer, Long> bytesByTable(PartitionStore store) {
    var sizes = new HashMap<Integer, Long>();
    for (var shard : StreamRows.shards(store).values()) {
      if (shard.held() && !shard.feedOnly()) {
        long bytes =
            store.approximateBytes(
                StreamRows.RECORD, StreamRows.recordsFrom(shard.id(), shard.trimmed()));
        if (bytes > 0) {
          sizes.merge(shard.tableId(), bytes, Long::sum);
        }
      }
    }
    return Map.copyOf(sizes);
  }

  /** Returns the keys of the records that a stream or the change feed still needs. */
  static List<KeyRange> needed(PartitionStore store) {
    var first = new HashMap<ShardId, SequenceNumber>();
    for (var shard : StreamRows.shards(store).values()) {
      if (!shard.feedOnly()) {
        first.put(shard.id(), shard.trimmed());
      }
    }
    for (var shard : FeedRows.shards(store)) {
      for (var cursor : shard.cursors().values()) {
        first.merge(shard.id(), cursor.next(), (a, b) -> a.compareTo(b) <= 0 ? a : b);
      }
    }
    return first.entrySet().stream()
        .map(each -> StreamRows.recordsFrom(each.getKey(), each.getValue()))
        .toList();
  }
}
