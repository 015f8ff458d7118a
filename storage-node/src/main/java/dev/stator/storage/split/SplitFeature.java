package dev.stator.storage.split;

import dev.stator.model.table.TableSchema;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandSpec;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationPlan;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.PartitionFeature;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.partition.SplitHooks;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.range.StoredChild;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.RowFamily.Layout;
import dev.stator.storage.row.RowFamily.OnDrop;
import dev.stator.storage.row.RowFamily.OnMerge;
import dev.stator.storage.row.RowFamily.OnSplit;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.table.SplitStatsDelta;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** Registers the commands and rows of splits. {@link SplitApplier} describes the protocol. */
public final class SplitFeature implements PartitionFeature {
  /** The latest partitions that were split off, by ID. */
  public static final RowFamily CHILD =
      RowFamily.of(
          "child", Layout.METADATA, 0x07, OnSplit.PARENT_ONLY, OnMerge.SURVIVOR_ONLY, OnDrop.KEPT);

  /**
   * The highest child ID of a cancelled split. A partition's splits run in the order of their IDs.
   */
  static final RowFamily CANCELLED =
      RowFamily.of(
              "cancelled split",
              Layout.SINGLE_ROW,
              0x4e,
              OnSplit.PARENT_ONLY,
              OnMerge.SURVIVOR_ONLY,
              OnDrop.KEPT)
          .since(LogCommand.CancelSplit.SINCE_VERSION);

  private final ReplicaEnvironment environment;
  private final SplitStatsScanner statsScanner;

  public SplitFeature(ReplicaEnvironment environment) {
    this.environment = environment;
    this.statsScanner = new SplitStatsScanner(environment.background());
  }

  @Override
  public List<RowFamily> rowFamilies() {
    return List.of(CHILD, CANCELLED, SplitStatsDelta.FAMILY);
  }

  @Override
  public void open(PartitionCore core, CommandTable commands) throws IOException {
    var children = children(core.store());
    environment.folder().keepBases(children.keySet());
    core.setOwnership(core.ownership().withChildren(children.values()));
    var splits = new SplitApplier(core, environment, statsScanner, children);
    commands.add(CommandSpec.of(LogCommand.PrepareSplit.class, splits::prepare));
    commands.add(CommandSpec.of(LogCommand.Split.class, splits::split));
    commands.add(CommandSpec.of(LogCommand.CancelSplit.class, splits::cancel));
    commands.add(
        CommandSpec.of(LogCommand.SplitDone.class, (_, done, entry) -> splits.done(done, entry))
            .allowedWhileFrozen());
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
    return SplitHooks.NONE;
  }

  @Override
  public MergeHooks mergeHooks() {
    return MergeHooks.NONE;
  }

  @Override
  public void close() {}

  public static NavigableMap<Long, StoredChild> children(PartitionStore store) {
    return store.load(CHILD, RowFamily::number, (_, value) -> StoredChild.decode(value));
  }

  /** Returns the child ID up to which splits are cancelled, or 0. */
  static long cancelledThrough(PartitionStore store) {
    return store.getLong(CANCELLED, 0);
  }

  /** Returns the scanner that counts the child's rows for the leader. Callable from any thread. */
  public static SplitStatsScanner statsScanner(PartitionStateMachine state) {
    return state.features().get(SplitFeature.class).statsScanner;
  }
}
