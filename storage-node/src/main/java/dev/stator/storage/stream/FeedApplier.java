package dev.stator.storage.stream;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.ClosedVersions;
import dev.stator.storage.partition.CommandSpec;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.KeylessReplay;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.table.PartitionTables;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * Applies the commands of the change feed, and its part of a split, a merge and a recovery. Used by
 * the apply thread only.
 *
 * <p><b>No silent gap.</b> A consumer that misses a change loses its cursors and stops being
 * active, and a merge keeps the worse state of both sides. Adding it again makes it active with a
 * new start version, which readers compare with the version of their subscription.
 */
final class FeedApplier {
  private static final Outcome DONE = new Outcome.Done();

  private final PartitionTables tables;
  private final ClosedVersions closedVersions;
  private final BooleanSupplier frozen;
  private final StreamShards shards;
  private final FeedState feed;
  private final LongAdder overflows;

  /** The consumers that only one side had, in the entry that commits a merge. */
  private final Set<StoredConsumer.Key> onlyInSurvivor = new HashSet<>();

  private final Set<StoredConsumer.Key> onlyInNeighbour = new HashSet<>();

  FeedApplier(PartitionCore core, StreamShards shards, FeedState feed, LongAdder overflows) {
    this.tables = core.tables();
    this.closedVersions = core.closedVersions();
    this.frozen = () -> core.ownership().frozen();
    this.shards = shards;
    this.feed = feed;
    this.overflows = overflows;
  }

  void register(CommandTable commands) {
    register(commands, FeedCommand.AddConsumer.class, this::add);
    register(commands, FeedCommand.RemoveConsumer.class, this::remove);
    register(commands, FeedCommand.Acknowledge.class, this::acknowledge);
    commands.add(spec(FeedCommand.CloseTime.class, this::closeTime).allowedWhileFrozen());
    register(commands, FeedCommand.Limit.class, this::limit);
    commands.atEntryEnd(feed::endEntry);
  }

  private static <C extends FeedCommand> void register(
      CommandTable commands, Class<C> type, BiFunction<C, ApplyContext, Outcome> handler) {
    commands.add(spec(type, handler));
  }

  private static <C extends FeedCommand> CommandSpec<C> spec(
      Class<C> type, BiFunction<C, ApplyContext, Outcome> handler) {
    return CommandSpec.of(
        type,
        (command, body, entry) ->
            command.rangeEpoch() == 0 || entry.hasEpochOf(command)
                ? handler.apply(body, entry)
                : entry.moved());
  }

  private Outcome add(FeedCommand.AddConsumer add, ApplyContext entry) {
    var schema = tables.get(add.tableId());
    if (schema == null) {
      return Refusals.NO_SUCH_TABLE;
    }
    var key = new StoredConsumer.Key(add.tableId(), add.name());
    var known = feed.consumer(key);
    if (known == null || !known.active() || known.beforeImages() != add.beforeImages()) {
      long now = entry.clock();
      feed.put(
          new StoredConsumer(key, add.beforeImages(), StoredConsumer.State.ACTIVE, now, 0, now),
          entry);
      shards.define(schema, entry);
    }
    return new Outcome.Applied(null, null, 0, 0, entry.clock());
  }

  private Outcome remove(FeedCommand.RemoveConsumer remove, ApplyContext entry) {
    remove(new StoredConsumer.Key(remove.tableId(), remove.name()), entry);
    return DONE;
  }

  private void remove(StoredConsumer.Key key, ApplyContext entry) {
    if (feed.consumer(key) != null) {
      feed.remove(key, entry);
      removeCursors(key, entry);
    }
  }

  private void deactivate(StoredConsumer consumer, StoredConsumer.State state, ApplyContext entry) {
    feed.put(consumer.withState(state), entry);
    removeCursors(consumer.key(), entry);
  }

  private void removeCursors(StoredConsumer.Key key, ApplyContext entry) {
    for (var shard : shardsOf(key)) {
      shards.moveCursors(shard.with(key.name(), null), entry);
    }
  }

  private List<StoredFeedShard> shardsOf(StoredConsumer.Key key) {
    return feed.shards().stream()
        .filter(
            shard -> shard.tableId() == key.tableId() && shard.cursors().containsKey(key.name()))
        .toList();
  }

  private Outcome acknowledge(FeedCommand.Acknowledge command, ApplyContext entry) {
    for (var cursor : command.cursors()) {
      var shard = feed.shard(cursor.shard());
      var current =
          shard == null || shard.tableId() != command.tableId()
              ? null
              : shard.cursors().get(command.name());
      if (shard == null || current == null) {
        continue;
      }
      var end = shards.get(shard.id()).end();
      if (end != null && cursor.next().compareTo(end) >= 0) {
        shards.moveCursors(shard.with(command.name(), null), entry);
      } else if (shards.get(shard.id()).held() && cursor.next().compareTo(current.next()) > 0) {
        shards.moveCursors(shard.with(command.name(), cursor), entry);
      }
    }
    return DONE;
  }

  private Outcome closeTime(FeedCommand.CloseTime close, ApplyContext entry) {
    // A recovery raises the clock of a survivor that may have missed the end of its freeze.
    if (frozen.getAsBoolean() && !close.appliesWhileFrozen(entry.semanticsVersion())) {
      return entry.moved();
    }
    entry.raiseClock(close.clockMin());
    var consumer = feed.consumer(new StoredConsumer.Key(close.tableId(), close.name()));
    if (consumer != null && consumer.active()) {
      // A drop discards locks whose transactions may have been applied in other partitions.
      long closed =
          tables.dropped().contains(close.tableId())
              ? consumer.closedVersion()
              : closedVersions.of(close.tableId(), entry);
      feed.put(consumer.closed(closed, entry.clock()), entry);
    }
    return DONE;
  }

  private Outcome limit(FeedCommand.Limit limit, ApplyContext entry) {
    if (entry.semanticsVersion() >= KeylessReplay.SINCE_VERSION) {
      var backlogs = StoredFeedShard.backlogsByConsumer(feed.shards());
      for (var consumer : feed.consumers()) {
        if (backlogs.getOrDefault(consumer.key(), 0L) > limit.backlogBytesMax()) {
          overflow(consumer, entry);
        }
      }
    } else {
      while (feed.shards().stream().mapToLong(StoredFeedShard::backlogBytes).sum()
          > limit.backlogBytesMax()) {
        overflow(
            Collections.max(feed.consumers(), Comparator.comparingLong(this::backlogBytes)), entry);
      }
    }
    for (var consumer : feed.consumers()) {
      if (consumer.activeButIdle(limit.idleBeforeMillis())
          && shardsOf(consumer.key()).stream().noneMatch(shard -> shards.get(shard.id()).open())) {
        expire(consumer, entry);
      }
    }
    return DONE;
  }

  private void overflow(StoredConsumer consumer, ApplyContext entry) {
    deactivate(consumer, StoredConsumer.State.OVERFLOWED, entry);
    overflows.increment();
  }

  /** The row of a consumer with a gap stays, or a merge with an active one would hide the gap. */
  private void expire(StoredConsumer consumer, ApplyContext entry) {
    if (backlogBytes(consumer) > 0) {
      deactivate(consumer, StoredConsumer.State.EXPIRED, entry);
    } else {
      remove(consumer.key(), entry);
    }
  }

  private long backlogBytes(StoredConsumer consumer) {
    return shardsOf(consumer.key()).stream()
        .mapToLong(shard -> shard.backlogBytes(consumer.key().name()))
        .sum();
  }

  /**
   * Ends all subscriptions, because consumers may have read changes that the partition has lost.
   */
  void recovered(ApplyContext entry) {
    feed.consumers()
        .forEach(consumer -> deactivate(consumer, StoredConsumer.State.RECOVERED, entry));
  }

  /**
   * Removes the parent's references to other partitions' shards that concern only the child's keys.
   */
  void split(Bytes at, ApplyContext entry) {
    for (var cursors : feed.shards()) {
      var shard = shards.get(cursors.id());
      if (!shard.held() && shard.range().start().compareTo(at) >= 0) {
        shards.moveCursors(
            StoredFeedShard.empty(shard.tableId(), shard.id(), List.of(), SequenceNumber.FIRST),
            entry);
      }
    }
  }

  /** Takes over a merged neighbour's consumers and cursors. Runs before its shards are added. */
  void beforeMerge(LogCommand.CopiedFacts facts, ApplyContext entry) {
    onlyInSurvivor.clear();
    onlyInNeighbour.clear();
    feed.consumers().forEach(consumer -> onlyInSurvivor.add(consumer.key()));
    for (var encoded : facts.feedConsumers()) {
      var theirs = StoredConsumer.decode(encoded.toArray());
      var own = feed.consumer(theirs.key());
      if (!onlyInSurvivor.remove(theirs.key())) {
        onlyInNeighbour.add(theirs.key());
      }
      feed.put(own == null ? theirs : own.mergedWith(theirs), entry);
    }
    for (var encoded : facts.feedShards()) {
      var theirs = StoredFeedShard.decode(encoded.toArray());
      if (!shards.holds(theirs.id())) {
        var own = feed.shard(theirs.id());
        var cursors = new TreeMap<>(theirs.cursors());
        if (own != null) {
          own.cursors().forEach(cursors::putIfAbsent);
        }
        feed.put(new StoredFeedShard(theirs.tableId(), theirs.id(), theirs.bytes(), cursors));
      }
    }
  }

  /**
   * Deactivates the consumers that are not active for all of their table's keys in the merged
   * range.
   */
  void afterMerge(StoredRange neighbour, ApplyContext entry) {
    var survivor = new KeyRange(entry.range().start(), neighbour.start());
    for (var consumer : feed.consumers()) {
      var key = consumer.key();
      if (!consumer.active()) {
        removeCursors(key, entry);
      } else if ((onlyInSurvivor.contains(key) && hasItems(key.tableId(), neighbour.keys()))
          || (onlyInNeighbour.contains(key) && hasItems(key.tableId(), survivor))) {
        deactivate(consumer, StoredConsumer.State.INCOMPLETE, entry);
      }
    }
  }

  private boolean hasItems(int tableId, KeyRange range) {
    var schema = tables.get(tableId);
    return schema != null && Keyspace.tableRanges(schema).stream().anyMatch(range::overlaps);
  }
}
