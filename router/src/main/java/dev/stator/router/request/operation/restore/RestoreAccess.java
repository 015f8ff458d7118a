package dev.stator.router.request.operation.restore;

import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.router.request.operation.Call;
import dev.stator.router.security.access.AccessCheck;
import dev.stator.router.security.access.Resource;
import java.util.ArrayList;
import java.util.List;

/**
 * The access rules of restores. As in DynamoDB, the caller must also be allowed to read and write
 * the items of the new table. The tags and policy of a table with the same name do not apply.
 */
public final class RestoreAccess {
  private static final List<String> TARGET_ACTIONS =
      List.of("BatchWriteItem", "DeleteItem", "GetItem", "PutItem", "Query", "Scan", "UpdateItem");

  private RestoreAccess() {}

  /** Requires the action on the backup and on the new table. */
  public static List<AccessCheck> fromBackup(Call call, String action) {
    var backup = Resource.named(RestoreTableFromBackup.backupArn(call).toString());
    return withTargetActions(
        call, List.of(new AccessCheck(action, backup), new AccessCheck(action, target(call))));
  }

  /**
   * The backup that the deletion of a table creates has the table's tags, so that the deletion does
   * not end a Deny.
   */
  static void requireDeletedTable(Call call, BackupRecord backup) {
    if (backup.type() == BackupRecord.Type.SYSTEM) {
      var deleted = call.authorizer().resources().deleted(backup.table(), backup.arn().toString());
      call.authorizer()
          .require(
              call.context().access(), new AccessCheck("dynamodb:RestoreTableFromBackup", deleted));
    }
  }

  /** Requires the action on the source table. */
  public static List<AccessCheck> toPointInTime(Call call, String action) {
    var source =
        call.authorizer().resources().table(RestoreTableToPointInTime.source(call).table(), null);
    return withTargetActions(call, List.of(new AccessCheck(action, source)));
  }

  private static List<AccessCheck> withTargetActions(Call call, List<AccessCheck> first) {
    var checks = new ArrayList<>(first);
    var target = target(call);
    TARGET_ACTIONS.forEach(action -> checks.add(new AccessCheck("dynamodb:" + action, target)));
    return checks;
  }

  private static Resource target(Call call) {
    return Resource.named(Restores.target(call).toString());
  }
}
