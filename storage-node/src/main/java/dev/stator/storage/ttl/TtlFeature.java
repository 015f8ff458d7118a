package dev.stator.storage.ttl;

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
import dev.stator.storage.partition.PartitionFeature;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.partition.SplitHooks;
import dev.stator.storage.partition.environment.Initializer;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.PartitionStore;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Indexes items by their expiry time, and deletes those that the leader reports as expired. */
public final class TtlFeature implements PartitionFeature {

  private final LongAdder deleted = new LongAdder();
  private final LongAdder written = new LongAdder();
  private volatile NextExpiry nextExpiry = new NextExpiry();
  private TtlIndex index;

  @Override
  public List<RowFamily> rowFamilies() {
    return List.of(TtlRows.EXPIRY, TtlRows.BACKFILL);
  }

  @Override
  @Initializer
  public void open(PartitionCore core, CommandTable commands) {
    nextExpiry = new NextExpiry();
    index = new TtlIndex(core.store(), core.tables(), nextExpiry);
    var expirer = new ExpireApplier(core, deleted);
    commands.add(
        CommandSpec.of(LogCommand.Expire.class, (_, expire, entry) -> expirer.apply(expire, entry))
            .readingRows(
                expire -> expire.items().stream().map(LogCommand.Expiring::rowKey).toList()));
    commands.add(
        CommandSpec.of(
            LogCommand.ListExpiries.class, (_, step, entry) -> index.backfill(step, entry)));
  }

  @Override
  public void onMutation(Mutation mutation, MutationPlan plan, ApplyContext entry) {
    if (mutation.table().expiryAttribute() != null) {
      if (mutation.after() != null) {
        written.increment();
      }
      plan.write(() ->
          index.update(
              mutation.table(), mutation.key(), mutation.before(), mutation.after(), entry));
    }
  }

  @Override
  public void onSchemaChange(
      @Nullable TableSchema before, @Nullable TableSchema after, ApplyContext entry) {
    index.schemaChanged(before, after, entry);
  }

  @Override
  public void onTableDrop(int tableId, ApplyContext entry) {}

  @Override
  public SplitHooks splitHooks() {
    return SplitHooks.NONE;
  }

  @Override
  public MergeHooks mergeHooks() {
    return new MergeHooks() {
      @Override
      public void export(PartitionStore store, MergeFactsBuilder facts) {}

      @Override
      public void beforeTables(CopiedFacts facts, ApplyContext entry) {}

      @Override
      public void afterTables(CopiedFacts facts, StoredRange neighbour, ApplyContext entry) {
        index.merged(neighbour, entry);
      }
    };
  }

  @Override
  public void close() {}

  public static TtlFeature of(PartitionStateMachine state) {
    return state.features().get(TtlFeature.class);
  }

  /**
   * Returns how many items the replica has deleted since it was opened. Callable from any thread.
   */
  long deletedItems() {
    return deleted.sum();
  }

  /** Returns how many items were written to tables with TTL. Callable from any thread. */
  long writtenItems() {
    return written.sum();
  }

  NextExpiry nextExpiry() {
    return nextExpiry;
  }
}
