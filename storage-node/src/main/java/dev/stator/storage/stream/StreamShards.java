package dev.stator.storage.stream;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.partition.RecordedImages;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.table.PartitionTables;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the stream shards of a partition: an open shard for each slice of a table, with a
 * record for each change. Used by the apply thread only.
 *
 * <p><b>Lineage.</b> A shard covers one key range. It stays with the partition that opened it, or
 * with the survivor of a merge, which neither closes nor opens shards. A split closes the shards
 * that overlap the child, and each side opens a child shard for its keys (see {@link ChildShards}).
 * The parent's log has no change of the child's keys after the split, and the child's log starts
 * right after it. A consumer that reads a shard to its end and then its children therefore sees
 * each key's changes once, in order, with increasing sequence numbers.
 *
 * <p><b>Rollover.</b> The leader proposes to close old shards ({@link ShardRollover}). Each gets
 * one child with the same range.
 *
 * <p><b>Order of IDs.</b> A child's number exceeds its parent's floor ({@link ShardNumbers}).
 * Routers raise the floors of a stream's open shards to the highest number that they list, so a
 * shard that opens later sorts after all listed ones, whatever the partitions' clocks say.
 *
 * <p><b>Trimming.</b> The leader proposes the position up to which records have expired, so apply
 * reads no clock. All replicas delete the same records, and the shard stores the trim position.
 *
 * <p><b>The change feed</b> reads the same shards. While a table has a consumer but no stream, its
 * shards are feed-only. A record is deleted once the stream's retention and all cursors have passed
 * it.
 */
final class StreamShards {

  private final ShardIndex byTable;
  private final long partitionId;
  private final StreamSequence sequence;
  private final ShardNumbers numbers;
  private final FeedState feed;
  private final TreeMap<ShardId, StoredShard> shards;

  /**
   * The open shards by table ID. Sorted, because the order of writes must not depend on the order
   * of insertion. Trimming and floors update only {@link #shards}.
   */
  private final TreeMap<Integer, TreeMap<ShardId, StoredShard>> open = new TreeMap<>();

  StreamShards(
      PartitionStore store,
      ShardIndex byTable,
      long partitionId,
      StreamSequence sequence,
      FeedState feed) {
    this.feed = feed;

    this.byTable = byTable;
    this.partitionId = partitionId;
    this.sequence = sequence;
    this.numbers = new ShardNumbers(store, partitionId);
    this.shards = new TreeMap<>(StreamRows.shards(store));
    shards.values().forEach(this::index);
    shards.values().forEach(byTable::add);
  }

  private void index(StoredShard shard) {
    if (shard.open()) {
      open.computeIfAbsent(shard.tableId(), table -> new TreeMap<>()).put(shard.id(), shard);
    }
  }

  private Collection<StoredShard> openOf(int tableId) {
    var ofTable = open.get(tableId);
    return ofTable == null ? List.of() : ofTable.values();
  }

  /** Returns a shard that is known to exist. */
  StoredShard get(ShardId id) {
    return Objects.requireNonNull(shards.get(id));
  }

  /** Whether a shard's records are in this partition. */
  boolean holds(ShardId id) {
    var shard = shards.get(id);
    return shard != null && shard.held();
  }

  /** Closes and opens shards to match a table's schema and feed consumers. */
  void define(TableSchema schema, ApplyContext entry) {
    var stream = schema.stream();
    var label =
        stream != null
            ? stream.label()
            : feed.images(schema.tableId()) != RecordedImages.NONE ? StoredShard.FEED_ONLY : null;
    closeAllBut(label, schema.tableId(), entry);
    if (label == null) {
      return;
    }
    var next = sequence.peek(schema.tableId(), entry);
    openOf(schema.tableId()).forEach(shard -> feed.addCursors(shard, next));
    for (var slice : Keyspace.tableRanges(schema)) {
      var range = slice.intersection(entry.range().keys());
      for (var gap : range == null ? List.<KeyRange>of() : gaps(schema.tableId(), range)) {
        open(schema.tableId(), label, gap, null, next, entry);
      }
    }
  }

  /** Returns the parts of a range that no open shard covers. */
  private List<KeyRange> gaps(int tableId, KeyRange range) {
    var gaps = List.of(range);
    for (var shard : openOf(tableId)) {
      gaps = gaps.stream().flatMap(keys -> keys.minus(shard.range()).stream()).toList();
    }
    return gaps;
  }

  /** Takes over the shards of a merged neighbour. Their records have already been copied. */
  void merge(LogCommand.CopiedFacts facts, ApplyContext entry) {
    sequence.raise(facts.sequence(), entry);
    for (var encoded : facts.shards()) {
      var theirs = StoredShard.decode(encoded.toArray());
      if (theirs.hasFloor()) {
        enableTimedIds(entry);
      }
      var own = shards.get(theirs.id());
      if (own == null || !own.held()) {
        index(theirs);
        save(theirs, entry);
      }
    }
  }

  /** Ensures that exactly the tables with a stream or a consumer have open shards. */
  void cover(PartitionTables tables, ApplyContext entry) {
    for (int tableId : List.copyOf(open.keySet())) {
      if (tables.get(tableId) == null) {
        drop(tableId, entry);
      }
    }
    tables.all().forEach(schema -> define(schema, entry));
  }

  /** Closes the shards of a dropped table. */
  void drop(int tableId, ApplyContext entry) {
    closeAllBut(null, tableId, entry);
  }

  private void closeAllBut(@Nullable String label, int tableId, ApplyContext entry) {
    for (var shard : List.copyOf(openOf(tableId))) {
      if (label == null || !shard.isOf(tableId, label)) {
        // Version 1 loses the trim position here. Its logs must replay to the same digests.
        var current = entry.semanticsVersion() >= 2 ? get(shard.id()) : shard;
        close(current.closed(sequence.peek(tableId, entry), entry.clock()), entry);
      }
    }
  }

  private void open(
      int tableId,
      String label,
      KeyRange range,
      @Nullable StoredShard parent,
      SequenceNumber start,
      ApplyContext entry) {
    var parentId = parent == null ? null : parent.id();
    var shard =
        numbers.isEnabled()
            ? StoredShard.openedWithTimedId(
                numbers.next(parent, entry.clock(), shards::containsKey, entry.batch()),
                tableId,
                label,
                range,
                parentId,
                start)
            : StoredShard.opened(
                sequence.nextShard(partitionId, entry), tableId, label, range, parentId, start);
    index(shard);
    save(shard, entry);
    feed.addCursors(shard, start);
  }

  private void close(StoredShard closed, ApplyContext entry) {
    unindex(closed);
    save(closed, entry);
  }

  private void unindex(StoredShard shard) {
    var ofTable = Objects.requireNonNull(open.get(shard.tableId()));
    ofTable.remove(shard.id());
    if (ofTable.isEmpty()) {
      open.remove(shard.tableId());
    }
  }

  private void delete(StoredShard shard, ApplyContext entry) {
    if (shard.open()) {
      unindex(shard);
    }
    shards.remove(shard.id());
    byTable.remove(shard);
    StreamRows.delete(entry.batch(), shard.id());
    StreamRows.deleteRecords(entry.batch(), shard.id(), SequenceNumber.LAST);
  }

  private void save(StoredShard shard, ApplyContext entry) {
    shards.put(shard.id(), shard);
    byTable.add(shard);
    StreamRows.put(entry.batch(), shard);
  }

  /** Closes the shards that overlap the child's range, and opens shards for the keys that stay. */
  void split(Bytes at, ApplyContext entry) {
    long index = sequence.index(entry);
    for (var shard : List.copyOf(shards.values())) {
      var halves = shard.split(at, SequenceNumber.of(index), entry.clock());
      if (halves != null) {
        close(halves.closed(), entry);
        var left = halves.left();
        if (left != null) {
          var start = SequenceNumber.of(index + 1);
          open(shard.tableId(), shard.label(), left, shard, start, entry);
        }
      }
    }
  }

  void enableTimedIds(ApplyContext entry) {
    numbers.enable(entry.batch());
  }

  /** Closes shards, and continues each in a child. */
  Outcome roll(LogCommand.RollShards command, ApplyContext entry) {
    enableTimedIds(entry);
    for (var id : command.shards()) {
      var shard = shards.get(id);
      if (shard != null && shard.open()) {
        // The end uses up a number, so that the child starts after any EndingSequenceNumber.
        close(shard.closed(sequence.nextRecord(shard.tableId(), entry), entry.clock()), entry);
        var start = sequence.peek(shard.tableId(), entry);
        open(shard.tableId(), shard.label(), shard.range(), shard, start, entry);
      }
    }
    return new Outcome.Done();
  }

  /**
   * Continues every stream in new shards. The lost entries may have closed a shard, and a consumer
   * that has read it to its end would miss later records in it.
   */
  void recovered(ApplyContext entry) {
    if (numbers.isEnabled()) {
      var ids =
          shards.values().stream()
              .filter(shard -> shard.open() && !shard.feedOnly())
              .map(StoredShard::id)
              .toList();
      roll(new LogCommand.RollShards(ids), entry);
    }
  }

  Outcome raiseFloor(LogCommand.RaiseShardFloor command, ApplyContext entry) {
    enableTimedIds(entry);
    for (var indexed : openOf(command.tableId())) {
      var shard = get(indexed.id());
      if (shard.label().equals(command.label()) && shard.childFloor() < command.floor()) {
        save(shard.withFloor(command.floor()), entry);
      }
    }
    return new Outcome.Done();
  }

  /** Appends a record to the open shard of an item's key. */
  void append(int tableId, Bytes rowKey, byte[] record, ApplyContext entry) {
    for (var shard : openOf(tableId)) {
      if (shard.range().contains(rowKey)) {
        entry
            .batch()
            .put(
                StreamRows.RECORD,
                tableId,
                StreamRows.recordKey(shard.id(), sequence.nextRecord(tableId, entry)),
                record);
        feed.appended(shard.id(), record.length);
        return;
      }
    }
  }

  /** Deletes expired records and expired closed shards. */
  Outcome trim(LogCommand.TrimStreams command, ApplyContext entry) {
    for (var trim : command.shards()) {
      var shard = shards.get(trim.shard());
      if (shard != null && !shard.feedOnly() && shard.trimmed().compareTo(trim.before()) < 0) {
        var trimmed = shard.trimmed(trim.before(), trim.intactFrom());
        StreamRows.deleteRecords(entry.batch(), trim.shard(), firstNeeded(trimmed));
        save(trimmed, entry);
      }
    }
    for (var shard : List.copyOf(shards.values())) {
      if (!shard.open()
          && !shard.feedOnly()
          && HybridClock.physicalMillis(shard.closedAt()) < command.closedBeforeMillis()) {
        if (feed.shard(shard.id()) == null) {
          delete(shard, entry);
        } else {
          StreamRows.deleteRecords(entry.batch(), shard.id(), feed.firstUnread(shard.id()));
          save(shard.asFeedOnly(), entry);
        }
      }
    }
    return new Outcome.Done();
  }

  /** Stores a shard's advanced or removed cursors, and deletes what is no longer needed. */
  void moveCursors(StoredFeedShard cursors, ApplyContext entry) {
    var shard = get(cursors.id());
    var from = firstNeeded(shard);
    feed.put(cursors);
    var to = firstNeeded(shard);
    if (shard.feedOnly() && cursors.cursors().isEmpty()) {
      delete(shard, entry);
    } else if (shard.held() && from.compareTo(to) < 0) {
      StreamRows.deleteRecords(entry.batch(), shard.id(), from, to);
    }
  }

  private SequenceNumber firstNeeded(StoredShard shard) {
    var unread = feed.firstUnread(shard.id());
    return shard.feedOnly() || unread.compareTo(shard.trimmed()) < 0 ? unread : shard.trimmed();
  }
}
