package dev.stator.router.request.operation.table;

import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.proto.cluster.TableChange;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.router.request.definition.update.TableInUseErrors;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.global.ReplicaRemoval;
import dev.stator.router.request.operation.strict.StrictStatusRules;
import dev.stator.router.request.table.Tables;
import dev.stator.router.request.tablebackup.Backups;

/**
 * DeleteTable: removes a table and its items. It is DELETING until every partition has dropped it.
 */
public final class DeleteTable implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    var arn = call.tableArn();
    var known = call.tables().find(arn);
    while (true) {
      if (known != null) {
        call.reauthorize(known, "");
        checkUnprotected(known);
        checkStatus(call, known);
        awaitBackups(call, known);
        var global = ReplicaRemoval.deleteTable(call, known);
        if (global != null) {
          return TableReplies.description(call, known, global);
        }
      }
      long revision = known == null ? 0 : known.revision();
      var changes = call.services().changes();
      switch (StrictStatusRules.change(
          call, arn, () -> changes.delete(arn, revision, /* tableId= */ 0))) {
        case TableChange.Accepted(var table, _) -> {
          // A retry that arrives after the table is gone gets only its summary.
          return TableReplies.description(
              call, table.isSummary() && known != null ? known.withStatus(table.status()) : table);
        }
        case TableChange.Changed(var now) -> known = now;
        case TableChange.NotFound _ -> throw Tables.absent(arn);
        case TableChange.InUse(var table) -> throw TableInUseErrors.forDeleteTable(table);
        case TableChange.Exists(var table) -> throw new IllegalStateException(table.toString());
      }
    }
  }

  /** The control plane checks the actual status. */
  private static void checkStatus(Call call, TableRecord table) {
    var described = StrictStatusRules.described(call, table);
    if (StrictStatusRules.isInUse(call, described)) {
      throw TableInUseErrors.forDeleteTable(described);
    }
  }

  /** A backup that starts after this check fails when it finds the table gone. */
  private static void awaitBackups(Call call, TableRecord table) {
    var backups = new Backups(call.services().properties(), call.services().clock());
    if (!backups.awaitBriefly(image -> !BackupRequests.isBackingUp(image, table))) {
      throw TableInUseErrors.forBackup(table);
    }
  }

  private static void checkUnprotected(TableRecord table) {
    if (TableDefinitionCodec.current(table).deletionProtected()) {
      throw RequestException.validation(
          "Resource cannot be deleted as it is currently protected against deletion. Disable deletion"
              + " protection first.");
    }
  }
}
