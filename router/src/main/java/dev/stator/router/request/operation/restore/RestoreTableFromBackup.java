package dev.stator.router.request.operation.restore;

import dev.stator.model.datajob.SnapshotSource;
import dev.stator.model.load.RestoreSummary;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.tablebackup.Backups;

/**
 * RestoreTableFromBackup: creates a table, which is CREATING until a job has loaded the backup into
 * it.
 */
public final class RestoreTableFromBackup implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    var arn = backupArn(call);
    return new Backups(call.services().properties(), call.services().clock())
        .use(
            arn,
            backup -> {
              RestoreAccess.requireDeletedTable(call, backup);
              var attributes = new SnapshotSource.Backup(backup.id()).attributes();
              var summary =
                  new RestoreSummary(backup.table().arn(), arn.toString(), backup.createdMillis());
              return Restores.start(
                  call, backup.table(), summary, attributes, backup.size().bytes());
            });
  }

  static BackupArn backupArn(Call call) {
    return Backups.parseArn(call.principal(), call.members().requiredText("BackupArn"));
  }
}
