package dev.stator.storage.stream;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.CopiedFacts;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandSpec;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.MergeFactsBuilder;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationPlan;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.RecordedImages;
import dev.stator.storage.partition.SplitHooks;
import dev.stator.storage.partition.environment.Initializer;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.range.StoredChild;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.serving.FeedCoverage;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import dev.stator.storage.table.PartitionTables;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Appends a record for each change of an item in a table that has a stream or a change feed
 * consumer.
 */
public final class StreamFeature implements FeedCoverage, RecordedImages.Source {

  private final long partitionId;
  private final StreamRecordBuilder records = new StreamRecordBuilder();
  private final LongAdder overflows = new LongAdder();
  private final FeedSignals signals = new FeedSignals();
  private volatile ShardIndex shardIndex = new ShardIndex();
  private PartitionTables tables;
  private StreamShards shards;
  private FeedApplier feedApplier;
  private volatile @Nullable FeedState publishedFeed;
  private FeedState feed;

  public StreamFeature(ReplicaEnvironment environment) {
    this.partitionId = environment.partitionId();
  }

  @Override
  public List<RowFamily> rowFamilies() {
    return List.of(
        StreamRows.SHARD,
        StreamRows.SEQUENCE_OFFSET,
        StreamRows.SHARD_NUMBERS,
        StreamRows.RECORD,
        FeedRows.CONSUMER,
        FeedRows.CURSORS);
  }

  @Override
  @Initializer
  public void open(PartitionCore core, CommandTable commands) {
    var sequence = new StreamSequence(core.store());
    tables = core.tables();
    shardIndex = new ShardIndex();
    feed = new FeedState(core.store(), signals);
    publishedFeed = feed;
    shards = new StreamShards(core.store(), shardIndex, partitionId, sequence, feed);
    feedApplier = new FeedApplier(core, shards, feed, overflows);
    feedApplier.register(commands);
    commands.add(
        CommandSpec.of(LogCommand.TrimStreams.class, (_, trim, entry) -> shards.trim(trim, entry)));
    commands.add(
        CommandSpec.of(LogCommand.RollShards.class, (_, roll, entry) -> shards.roll(roll, entry)));
    commands.add(
        CommandSpec.of(
            LogCommand.RaiseShardFloor.class,
            (_, raise, entry) -> shards.raiseFloor(raise, entry)));
    commands.intercept(
        LogCommand.SetTable.class,
        (command, set, entry, next) -> {
          if (set.timedShardIds()) {
            shards.enableTimedIds(entry);
          }
          return next.apply(command, entry);
        });
    commands.add(
        CommandSpec.of(
                LogCommand.SkipSequenceNumbers.class,
                (_, skip, entry) -> {
                  feedApplier.recovered(entry);
                  var outcome = sequence.skip(skip.entries(), entry);
                  // A merge may have read the shards. SurvivorResumer closes them after the freeze.
                  if (!core.ownership().frozen()) {
                    shards.recovered(entry);
                  }
                  return outcome;
                })
            .allowedWhileFrozen());
    commands.atEntryEnd(_ -> sequence.endEntry());
  }

  @Override
  public void onMutation(Mutation mutation, MutationPlan plan, ApplyContext entry) {
    if (mutation.cause() == Mutation.Cause.REFILL) {
      return; // Consumers have seen the item before, and are told of the gap instead.
    }
    boolean changed = mutation.changesItem();
    if (!changed
        && (mutation.table().replica() == null || mutation.cause() == Mutation.Cause.REPLICATED)) {
      return;
    }
    // A write that only gets a new stamp has a feed record for the other regions, but no stream
    // record.
    var stream = changed ? mutation.table().stream() : null;
    int tableId = mutation.table().tableId();
    var images = feed.images(tableId);
    if (images != RecordedImages.NONE) {
      plan.write(() -> {
        var shown =
            stream == null ? null : records.build(mutation, stream.view(), entry.wallMillis());
        boolean before = images == RecordedImages.BEFORE_AND_AFTER;
        shards.append(
            tableId,
            mutation.key(),
            FeedRecordCodec.encode(mutation, shown, before, plan.stamp()),
            entry);
      });
    } else if (stream != null) {
      plan.write(() ->
          shards.append(
              tableId,
              mutation.key(),
              records.build(mutation, stream.view(), entry.wallMillis()).encode(),
              entry));
    }
  }

  @Override
  public void onSchemaChange(
      @Nullable TableSchema before, @Nullable TableSchema after, ApplyContext entry) {
    if (after != null) {
      shards.define(after, entry);
    }
  }

  @Override
  public void onTableDrop(int tableId, ApplyContext entry) {
    shards.drop(tableId, entry);
  }

  @Override
  public SplitHooks splitHooks() {
    return new SplitHooks() {
      @Override
      public void onSplit(Bytes at, ApplyContext entry) {
        shards.split(at, entry);
        feedApplier.split(at, entry);
      }

      @Override
      public void onChildBootstrap(PartitionStore base, StoredChild child, StoreBatch batch) {
        ChildShards.bootstrap(base, child, batch);
      }

      @Override
      public void onSplitDone() {}
    };
  }

  @Override
  public MergeHooks mergeHooks() {
    return new MergeHooks.WithQueue() {
      @Override
      public void export(PartitionStore store, MergeFactsBuilder facts) {
        facts.streams(
            StreamRows.shards(store).values().stream()
                .map(shard -> Bytes.wrap(shard.encode()))
                .toList(),
            facts.position().index() + 1 + StreamRows.sequenceOffset(store),
            store.approximateBytes(StreamRows.RECORD));
        facts.feed(
            FeedRows.consumers(store).stream().map(each -> Bytes.wrap(each.encode())).toList(),
            FeedRows.shards(store).stream().map(each -> Bytes.wrap(each.encode())).toList());
      }

      @Override
      public CopiedFacts forRecoveredSurvivor(
          PartitionStore survivor, CopiedFacts facts, long gap) {
        return ShardRollover.rollNeighbour(facts, survivor.position().clock(), gap);
      }

      @Override
      public void beforeTables(CopiedFacts facts, ApplyContext entry) {
        feedApplier.beforeMerge(facts, entry);
        shards.merge(facts, entry);
      }

      @Override
      public void afterTables(CopiedFacts facts, StoredRange neighbour, ApplyContext entry) {
        feedApplier.afterMerge(neighbour, entry);
        shards.cover(tables, entry);
      }

      @Override
      public List<Long> origins(CopiedFacts facts) {
        return facts.shards().stream()
            .map(shard -> StoredShard.decode(shard.toArray()))
            .filter(StoredShard::held)
            .map(shard -> shard.id().partitionId())
            .distinct()
            .toList();
      }

      @Override
      public KeyRange keysOf(long origin) {
        return StreamRows.recordsOpenedBy(origin);
      }
    };
  }

  @Override
  public void close() {}

  @Override
  public RecordedImages recordedImages(int tableId) {
    var current = publishedFeed;
    return current == null ? RecordedImages.NONE : current.images(tableId);
  }

  /** Callable from any thread. */
  public FeedSignals feedSignals() {
    return signals;
  }

  /** Whether the partition has change feed consumers. Callable from any thread. */
  public boolean hasConsumers() {
    var current = publishedFeed;
    return current != null && current.hasConsumers();
  }

  @Override
  public boolean hasRecordedSince(int tableId, long version) {
    var current = publishedFeed;
    return current != null && current.hasRecordedSince(tableId, version);
  }

  /**
   * Returns how many consumers have overflowed since the replica was opened. Callable from any
   * thread.
   */
  public long overflows() {
    return overflows.sum();
  }

  /** Callable from any thread. */
  ShardIndex shardIndex() {
    return shardIndex;
  }
}
