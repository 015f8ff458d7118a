package dev.stator.storage.bulkput.receipt;

import dev.stator.model.Bytes;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Decision;
import dev.stator.model.write.ItemDecider;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.bulkput.receipt.ReceiptRows.ReceiptKey;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandSpec;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationPlan;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.PartitionFeature;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.partition.SplitHooks;
import dev.stator.storage.partition.environment.Initializer;
import dev.stator.storage.row.RowFamily;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes a bulk put apply each record once, however often and however late tasks send it.
 *
 * <p><b>A receipt is a record's outcome.</b> It is written in the same batch as the item, and
 * answers every later copy of the record. A task that repeats work therefore changes no item, and
 * counts and reports what the first task would have. A failed condition has a receipt too, or the
 * record could pass it later and undo a deletion. Request IDs cannot do this: they expire after
 * seconds, and the next task forms other batches.
 *
 * <p><b>Receipts last until the next checkpoint.</b> A record that a stored checkpoint covers is
 * settled, as are all records of a job that has ended. {@link ReceiptSweeper} replaces their
 * receipts with ranges of record numbers. Only an abandoned task can still send such a record, and
 * it is rejected. No clock or lease is involved. One small row remains for each table.
 *
 * <p><b>Splits and merges.</b> A record has one key, so its receipt is true in every partition. A
 * split copies all rows to the child, and a merge forms the union ({@link ReceiptPages}).
 */
public final class ReceiptFeature implements PartitionFeature {
  static final Outcome SUPERSEDED =
      new Outcome.Rejected(
          ErrorCode.RESOURCE_IN_USE,
          "Another task has processed the record, or the bulk put has ended.");

  private PartitionCore core;
  private volatile @Nullable ReceiptStore receipts;

  @Override
  public List<RowFamily> rowFamilies() {
    return List.of(ReceiptRows.SETTLED, ReceiptRows.RECEIPT);
  }

  @Override
  @Initializer
  public void open(PartitionCore core, CommandTable commands) {
    var opened = new ReceiptStore(core.store());
    this.core = core;
    this.receipts = opened;
    commands.intercept(LogCommand.WriteItem.class, this::applyOnce);
    commands.add(
        CommandSpec.of(LogCommand.TrimReceipts.class, (_, trim, entry) -> trim(trim, entry)));
    commands.atEntryEnd(_ -> opened.endEntry());
    core.prefetchKeys().registerForCommands(ReceiptFeature::addPrefetchKeys);
  }

  private static void addPrefetchKeys(LogCommand command, Set<Bytes> keys) {
    var ids = command.recordIds();
    if (ids != null) {
      int tableId = command.body().writtenTables().findFirst().orElse(0);
      for (long number : ids.numbers()) {
        keys.add(Bytes.wrap(new ReceiptKey(tableId, ids.jobNumber(), number).encode()));
      }
    }
  }

  private Outcome applyOnce(
      LogCommand command, LogCommand.WriteItem body, ApplyContext entry, CommandTable.Chain next) {
    var ids = command.recordIds();
    if (ids == null) {
      return next.apply(command, entry);
    }
    var write = body.write();
    if (!core.tables().access().isAccessible(write.tableId())) {
      return Refusals.TABLE_INACCESSIBLE;
    }
    var key = new ReceiptKey(write.tableId(), ids.jobNumber(), ids.numbers().getFirst());
    if (receipts().isSettled(key)) {
      return SUPERSEDED;
    }
    var earlier = receipts().find(key);
    if (earlier != null) {
      return answer(earlier, write);
    }
    var outcome = next.apply(command, entry);
    var receipt =
        switch (outcome) {
          case Outcome.Applied applied ->
              new Outcome.Applied(
                  null, null, applied.sizeBefore(), applied.sizeAfter(), 0, applied.indexes());
          case Outcome.ConditionFailed failed -> {
            var row = ids.keepsOldImages() ? entry.row(write.rowKey()) : null;
            yield new Outcome.ConditionFailed(
                row == null ? null : row.item(), failed.size(), failed.tableUnits());
          }
          case Outcome.Rejected rejected when failsRecord(rejected) ->
              new Outcome.Rejected(rejected.error(), "");
          default -> null;
        };
    if (receipt != null) {
      receipts().put(key, ReceiptRows.encodeOutcome(receipt), entry.batch());
    }
    return outcome;
  }

  private Outcome answer(Outcome receipt, ItemWrite write) {
    return switch (receipt) {
      case Outcome.ConditionFailed failed when !write.returns().onConditionFailure() ->
          new Outcome.ConditionFailed(null, failed.size(), failed.tableUnits());
      case Outcome.Rejected(var error, _) ->
          error == ErrorCode.VALIDATION
              ? new Outcome.Rejected(error, validationMessage(write))
              : Refusals.COLLECTION_TOO_LARGE;
      default -> receipt;
    };
  }

  /** A receipt has no message, because it is part of the digest and a release can reword it. */
  private String validationMessage(ItemWrite write) {
    var table = core.tables().get(write.tableId());
    var unconditional =
        new ItemWrite(
            write.tableId(),
            write.tableVersion(),
            write.rowKey(),
            write.operation(),
            null,
            write.returns());
    return table != null
            && ItemDecider.decide(table, unconditional, null)
                instanceof Decision.Rejected(_, var message)
        ? message
        : "The item was not valid for an index that has since been deleted";
  }

  /** Whether a rejection is the final outcome of its record. */
  public static boolean failsRecord(Outcome.Rejected rejected) {
    return rejected.error() == ErrorCode.VALIDATION
        || rejected.error() == ErrorCode.ITEM_COLLECTION_SIZE_LIMIT_EXCEEDED;
  }

  private Outcome trim(LogCommand.TrimReceipts trim, ApplyContext entry) {
    if (!core.tables().dropped().contains(trim.tableId())) {
      receipts().settle(trim.tableId(), trim.settled(), entry.batch());
    }
    return new Outcome.Done();
  }

  private void importRow(byte[] key, byte[] value, ApplyContext entry) {
    int tableId = ReceiptRows.tableId(key);
    if (core.tables().dropped().contains(tableId)) {
      return;
    }
    if (ReceiptRows.SETTLED.owns(key)) {
      receipts().settle(tableId, ReceiptRows.decodeSettled(value), entry.batch());
    } else if (!receipts().isSettled(ReceiptKey.decode(key))) {
      receipts().put(ReceiptKey.decode(key), value, entry.batch());
    }
  }

  /** Callable from any thread. */
  Map<Integer, SettledRecords> settledByTable() {
    var opened = receipts;
    return opened == null ? Map.of() : opened.settledByTable();
  }

  private ReceiptStore receipts() {
    return Objects.requireNonNull(receipts);
  }

  @Override
  public void onMutation(Mutation mutation, MutationPlan plan, ApplyContext entry) {}

  @Override
  public void onSchemaChange(
      @Nullable TableSchema before, @Nullable TableSchema after, ApplyContext entry) {}

  @Override
  public void onTableDrop(int tableId, ApplyContext entry) {
    receipts().drop(tableId, entry.batch());
  }

  @Override
  public SplitHooks splitHooks() {
    return SplitHooks.NONE;
  }

  @Override
  public MergeHooks mergeHooks() {
    return new ReceiptPages(this::importRow);
  }

  @Override
  public void close() {
    receipts = null;
  }
}
