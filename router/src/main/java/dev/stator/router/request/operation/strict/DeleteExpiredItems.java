package dev.stator.router.request.operation.strict;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictRule;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.table.Tables;
import java.util.List;

/** DeleteExpiredItems: deletes the expired items of one table, or of all the caller's tables. */
public final class DeleteExpiredItems implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    boolean oneTable = call.members().text("TableName") != null;
    if (!call.context().isStrict(StrictRule.EXPIRY)) {
      throw RequestException.validation(
          "This server deletes expired items by itself. Start it with --strict, including the rule expiry, to delete them on request.");
    }
    long nowMillis = call.nowMillis();
    long deleted = 0;
    for (var table : oneTable ? List.of(namedTable(call)) : tablesWithTtl(call)) {
      deleted += call.services().pipeline().deleteExpired(table, nowMillis, call.context());
    }
    return Reply.ok(
        new JsonOutput().beginObject().name("DeletedCount").number(deleted).endObject());
  }

  private static TableRecord namedTable(Call call) {
    return Tables.requireUsable(call.tables().named(call.tableArn()));
  }

  private static List<TableRecord> tablesWithTtl(Call call) {
    var caller = call.principal();
    return call.services()
        .properties()
        .image()
        .tables()
        .after(caller.account(), caller.region(), "")
        .filter(table ->
            table.status() == TableRecord.Status.ACTIVE
                || table.status() == TableRecord.Status.UPDATING)
        .filter(table -> table.schema().expiryAttribute() != null && !Tables.isClosedReplica(table))
        .toList();
  }
}
