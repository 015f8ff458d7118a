package dev.stator.storage.partition;

import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Decision;
import dev.stator.model.write.ItemDecider;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.row.RowFormat.Row;
import dev.stator.storage.table.PartitionTables;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies a client's write of one item: decides it against the current row, and commits the result
 * (INV-5).
 */
public final class ItemWriteApplier {
  private final PartitionTables tables;
  private final MutationCommitter mutations;

  ItemWriteApplier(PartitionTables tables, MutationCommitter mutations) {
    this.tables = tables;
    this.mutations = mutations;
  }

  void register(CommandTable commands) {
    commands.add(
        CommandSpec.of(LogCommand.WriteItem.class, (_, body, entry) -> apply(body.write(), entry))
            .readingRows(body -> List.of(body.write().rowKey())));
    commands.intercept(LogCommand.WriteItem.class, ItemWriteApplier::checkLimits);
  }

  /**
   * Checks the key range, the deadline and the size of the entry, before any feature sees the
   * write.
   */
  private static Outcome checkLimits(
      LogCommand command, LogCommand.WriteItem body, ApplyContext entry, CommandTable.Chain next) {
    if (!entry.range().contains(body.write().rowKey())) {
      return entry.moved();
    }
    long notAfterMillis = command.notAfterMillis();
    if (notAfterMillis != 0 && entry.clockMillis() > notAfterMillis) {
      return new Outcome.Expired(entry.clockMillis());
    }
    var key = body.write().rowKey();
    if (entry.budget().isFull(key)) {
      return Refusals.ENTRY_FULL;
    }
    var outcome = next.apply(command, entry);
    if (outcome instanceof Outcome.Applied applied) {
      entry.budget().charge(key, applied.sizeBefore() + applied.sizeAfter());
    } else if (outcome instanceof Outcome.ConditionFailed failed) {
      entry.budget().charge(key, failed.size());
    }
    return outcome;
  }

  /** Applies a write whose range and deadline have been checked. */
  public Outcome apply(ItemWrite write, ApplyContext entry) {
    var table = tables.get(write.tableId());
    var key = write.rowKey();
    if (table == null) {
      return Refusals.NO_SUCH_TABLE;
    }
    if (!Keyspace.isOf(table, key)) {
      return Refusals.KEY_OF_ANOTHER_TABLE;
    }
    if (!tables.access().isAccessible(table.tableId())) {
      return Refusals.TABLE_INACCESSIBLE;
    }
    var before = entry.row(key);
    if (before == null) {
      return decide(write, table, null, entry);
    }
    var budget = entry.budget();
    long evaluationBytes = budget.evaluationBytes(write, before);
    if (!budget.admits(key, before.size() + evaluationBytes)) {
      return Refusals.ENTRY_FULL;
    }
    budget.charge(key, evaluationBytes);
    var outcome = decide(write, table, before, entry);
    if (outcome instanceof Outcome.Rejected) {
      budget.chargeRejected(key, before.size());
    }
    return outcome;
  }

  private Outcome decide(
      ItemWrite write, TableSchema table, @Nullable Row before, ApplyContext entry) {
    var key = write.rowKey();
    var item = before == null ? null : before.item();
    return switch (ItemDecider.decide(table, write, item)) {
      case Decision.Put(var after) ->
          commit(
              write, Mutation.put(table, key, before, after, Mutation.Cause.CLIENT, entry), entry);
      case Decision.Remove() ->
          commit(write, Mutation.delete(table, key, before, Mutation.Cause.CLIENT, entry), entry);
      case Decision.Unchanged() when ItemDecider.needsStamp(table, write, item) ->
          commit(write, Mutation.restamp(table, key, before, Mutation.Cause.CLIENT, entry), entry);
      case Decision.Unchanged() -> {
        var unchanged = Mutation.unchanged(table, key, before);
        yield outcome(write, unchanged, mutations.plan(unchanged, entry));
      }
      case Decision.ConditionFailed() ->
          MutationCommitter.conditionFailed(table, write, before, entry);
      case Decision.Rejected(var error, var message) -> new Outcome.Rejected(error, message);
    };
  }

  private Outcome commit(ItemWrite write, Mutation mutation, ApplyContext entry) {
    return entry.budget().admits(mutation.key(), mutation.sizeBefore() + mutation.sizeAfter())
        ? outcome(write, mutation, mutations.commit(mutation, entry))
        : Refusals.ENTRY_FULL;
  }

  private static Outcome outcome(ItemWrite write, Mutation mutation, MutationPlan plan) {
    var refusal = plan.refusal();
    if (refusal != null) {
      return refusal;
    }
    return new Outcome.Applied(
        write.returns().before() ? mutation.itemBefore() : null,
        write.returns().after() ? mutation.itemAfter() : null,
        mutation.sizeBefore(),
        mutation.sizeAfter(),
        mutation.version(),
        plan.indexEffects());
  }
}
