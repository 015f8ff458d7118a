package dev.stator.storage.dedup;

import dev.stator.model.Bytes;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.CopiedFacts;
import dev.stator.proto.log.PutItems;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.MergeFactsBuilder;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationPlan;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.PartitionFeature;
import dev.stator.storage.partition.SplitHooks;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.range.StoredChild;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.RowFamily.Layout;
import dev.stator.storage.row.RowFamily.OnDrop;
import dev.stator.storage.row.RowFamily.OnMerge;
import dev.stator.storage.row.RowFamily.OnSplit;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Deduplicates item writes by request ID. */
public final class DedupFeature implements PartitionFeature {
  /** The outcomes of one log entry, by its index. A retry may arrive on either side of a split. */
  public static final RowFamily OUTCOMES =
      RowFamily.of(
              "outcomes", Layout.METADATA, 0x05, OnSplit.COPIED, OnMerge.REWRITTEN, OnDrop.KEPT)
          .holdingItems();

  /** The partition clock before the jump that has suspended the expiry of outcomes. */
  static final RowFamily EXPIRY_HOLD =
      RowFamily.of(
              "expiry hold",
              Layout.SINGLE_ROW,
              0x4b,
              OnSplit.COPIED,
              OnMerge.REWRITTEN,
              OnDrop.KEPT)
          .since(3);

  private final ReplicaEnvironment environment;
  private final DedupHandoff handoff = new DedupHandoff();
  private @Nullable DedupTable table;

  public DedupFeature(ReplicaEnvironment environment) {
    this.environment = environment;
  }

  @Override
  public List<RowFamily> rowFamilies() {
    return List.of(OUTCOMES, EXPIRY_HOLD);
  }

  @Override
  public void open(PartitionCore core, CommandTable commands) {
    var parent = core.parent();
    try (var inherited =
        parent == null
            ? null
            : parent.get(DedupFeature.class).handoff.take(core.store().baseIndex())) {
      table = DedupTable.of(core.store(), inherited, environment);
    }
    var opened = table();
    core.prefetchKeys().registerForCommands(opened::addPrefetchKeys);
    commands.intercept(LogCommand.WriteItem.class, new WriteDeduplicator(opened));
    commands.intercept(PutItems.class, new PutItemsDeduplicator(opened));
    commands.atEntryEnd(entry -> {
      opened.trackHold(entry);
      // A frozen partition's outcomes must not expire while they are copied.
      if (!core.ownership().frozen()) {
        opened.finish(entry);
      }
    });
  }

  @Override
  public void onMutation(Mutation mutation, MutationPlan plan, ApplyContext entry) {}

  @Override
  public void onSchemaChange(
      @Nullable TableSchema before, @Nullable TableSchema after, ApplyContext entry) {}

  @Override
  public void onTableDrop(int tableId, ApplyContext entry) {}

  @Override
  public SplitHooks splitHooks() {
    return new SplitHooks() {
      @Override
      public void onSplit(Bytes at, ApplyContext entry) {
        handoff.offer(entry.position().index(), table());
      }

      @Override
      public void onChildBootstrap(PartitionStore base, StoredChild child, StoreBatch batch) {}

      @Override
      public void onSplitDone() {
        handoff.discard();
      }
    };
  }

  @Override
  public MergeHooks mergeHooks() {
    return new MergeHooks.WithPages() {
      @Override
      public void export(PartitionStore store, MergeFactsBuilder facts) {
        facts.addPagedRecords(countRecords(store));
      }

      @Override
      public void beforeTables(CopiedFacts facts, ApplyContext entry) {}

      @Override
      public void afterTables(CopiedFacts facts, StoredRange neighbour, ApplyContext entry) {}

      @Override
      public Bytes exportPage(PartitionStore store, long skipped) {
        return OutcomePages.read(store, skipped);
      }

      @Override
      public long countRecords(PartitionStore store) {
        return OutcomePages.count(store);
      }

      @Override
      public boolean owns(Bytes page) {
        return !LogCommand.MergeOutcomes.holdsReceipts(page);
      }

      @Override
      public int recordsIn(Bytes page) {
        return OutcomeRow.count(page.toArray());
      }

      @Override
      public void importPage(Bytes page, ApplyContext entry) {
        entry.recordClockJump(); // these outcomes were dated by another clock
        OutcomeRow.decode(page.toArray()).forEach(each -> table().importOutcome(each, entry));
      }
    };
  }

  @Override
  public void close() {
    handoff.discard();
    if (table != null) {
      table.close();
      table = null;
    }
  }

  private DedupTable table() {
    return Objects.requireNonNull(table);
  }
}
