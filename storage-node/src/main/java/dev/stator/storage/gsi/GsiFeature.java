package dev.stator.storage.gsi;

import dev.stator.model.Bytes;
import dev.stator.model.index.SecondaryIndex;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.CopiedFacts;
import dev.stator.proto.log.RepairIndex;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandSpec;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.KeylessReplay;
import dev.stator.storage.partition.MergeFactsBuilder;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationPlan;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.PartitionFeature;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.partition.SplitHooks;
import dev.stator.storage.partition.environment.Initializer;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.range.StoredChild;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import dev.stator.storage.table.IndexCache;
import dev.stator.storage.table.StoredCount;
import dev.stator.storage.table.TableRows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maintains global secondary indexes. The batch that changes an item also queues the resulting
 * index changes, which the leader sends to the partitions that hold the index.
 */
public final class GsiFeature implements PartitionFeature {

  private final GsiProgress progress;
  private IndexCache indexes;
  private GsiBackfills backfills;
  private GsiSources sources;

  /** How many changes the current entry has queued, and the stamp of the last. */
  private int queued;

  private long lastStamp;

  public GsiFeature(ReplicaEnvironment environment) {
    this.progress = new GsiProgress(environment.scheduler());
  }

  @Override
  public List<RowFamily> rowFamilies() {
    return List.of(
        GsiRows.INDEX_ROW,
        GsiRows.QUEUE,
        GsiRows.DEFERRED,
        GsiRows.QUEUE_CURSOR,
        GsiRows.BACKFILL,
        GsiRows.SOURCE);
  }

  @Override
  @Initializer
  public void open(PartitionCore core, CommandTable commands) {
    var queue = new GsiQueue(core.store());
    indexes = new IndexCache(SecondaryIndex::global);
    backfills = new GsiBackfills(core.store(), core.tables(), indexes, this);
    sources = new GsiSources(core.store());
    core.prefetchKeys().registerForCommands(GsiSources::addPrefetchKeys);
    queued = 0;
    progress.load(queue.lastStamp(), backfills.all());
    var rows = new GsiRowsApplier(core.tables(), core.counters(), sources);
    commands.add(
        CommandSpec.of(LogCommand.IndexRows.class, rows::apply)
            .readingRows(
                body -> body.rows().stream().map(LogCommand.IndexRowChange::key).toList()));
    commands.add(
        CommandSpec.of(
            LogCommand.Reindex.class, (_, reindex, entry) -> backfills.reindex(reindex, entry)));
    commands.add(
        CommandSpec.of(
                LogCommand.IndexesShipped.class, (_, sent, entry) -> markSent(queue, sent, entry))
            .allowedWhileFrozen());
    var repairs = new GsiRepairApplier(core.tables(), indexes, this);
    commands.add(
        CommandSpec.of(RepairIndex.class, (_, repair, entry) -> repairs.apply(repair, entry))
            .readingRows(
                body -> body.suspects().stream().map(RepairIndex.Suspect::baseRow).toList()));
    commands.atEntryEnd(this::endEntry);
  }

  private static Outcome markSent(
      GsiQueue queue, LogCommand.IndexesShipped sent, ApplyContext entry) {
    if (sent.fencedTerm() != 0 && sent.fencedTerm() != entry.position().term()) {
      return new Outcome.Stale("The leader that sent the index changes was deposed meanwhile.");
    }
    queue.markSent(sent, entry.batch());
    return new Outcome.Done();
  }

  @Override
  public void onMutation(Mutation mutation, MutationPlan plan, ApplyContext entry) {
    if (!mutation.table().hasGlobalIndexes()) {
      return;
    }
    var deltas =
        indexes.deltas(
            mutation.table(), mutation.key(), mutation.itemBefore(), mutation.itemAfter());
    plan.globalIndexes(deltas);
    plan.write(() -> {
      var change = GsiChange.of(mutation.key(), mutation.version(), mutation.version(), deltas);
      if (change != null) {
        enqueue(change, entry);
      }
    });
  }

  @Override
  public void onSchemaChange(
      @Nullable TableSchema before, @Nullable TableSchema after, ApplyContext entry) {
    backfills.schemaChanged(before, after, entry);
  }

  @Override
  public void onTableDrop(int tableId, ApplyContext entry) {
    indexes.remove(tableId);
  }

  @Override
  public SplitHooks splitHooks() {
    return new SplitHooks() {
      @Override
      public void onSplit(Bytes at, ApplyContext entry) {}

      @Override
      public void onChildBootstrap(PartitionStore base, StoredChild child, StoreBatch batch) {
        for (var backfill : GsiRows.backfills(base).values()) {
          int tableId = backfill.tableId();
          var left =
              TableRows.count(base, tableId)
                  .minus(child.counts().getOrDefault(tableId, StoredCount.NONE));
          GsiRows.put(batch, backfill.splitOff(child.start(), left.items()));
        }
      }

      @Override
      public void onSplitDone() {}
    };
  }

  @Override
  public MergeHooks mergeHooks() {
    return new MergeHooks() {
      @Override
      public void export(PartitionStore store, MergeFactsBuilder facts) {
        facts.indexSources(
            GsiRows.sources(store).values().stream().map(StoredGsiSource::toCommand).toList());
      }

      // A parent skips the queued changes of items that it gave to a child. If the items came back
      // first, it would send those changes after the child's newer ones, and restore deleted rows.
      @Override
      public boolean delaysMerge(PartitionStore survivor, KeyRange neighbour) {
        return new GsiQueue(survivor).hasChangesIn(neighbour);
      }

      @Override
      public void beforeTables(CopiedFacts facts, ApplyContext entry) {}

      @Override
      public void afterTables(CopiedFacts facts, StoredRange neighbour, ApplyContext entry) {
        sources.merge(facts.indexSources(), entry.batch());
        backfills.merged(neighbour.start(), entry);
      }
    };
  }

  @Override
  public void close() {}

  /** Returns the replica's queuing and propagation progress. Callable from any thread. */
  public static GsiProgress progress(PartitionStateMachine state) {
    return state.features().get(GsiFeature.class).progress;
  }

  /** Appends a change to the queue. */
  public void enqueue(GsiChange change, ApplyContext entry) {
    // Each change has used a version, whose position does not depend on other tables' changes.
    int ordinal =
        entry.semanticsVersion() >= KeylessReplay.SINCE_VERSION ? entry.versionsUsed() - 1 : queued;
    GsiQueue.append(entry.batch(), new GsiQueueKey(entry.position().index(), ordinal), change);
    queued++;
    lastStamp = change.stamp();
  }

  private void endEntry(ApplyContext entry) {
    sources.endEntry();
    if (queued > 0) {
      queued = 0;
      entry.afterCommit(() -> progress.appended(lastStamp));
    }
    if (backfills.takeChanged()) {
      entry.afterCommit(() -> progress.backfills(backfills.all()));
    }
  }
}
