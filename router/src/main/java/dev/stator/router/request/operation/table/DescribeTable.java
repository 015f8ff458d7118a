package dev.stator.router.request.operation.table;

import dev.stator.router.request.definition.update.TableTransition;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.strict.StrictStatusRules;

/** DescribeTable: describes a table from the cluster map. */
public final class DescribeTable implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    var arn = call.tableArn();
    var table = call.tables().find(arn);
    if (table == null) {
      throw LoadedTables.absent(call.services().properties().image(), arn, call.nowMillis());
    }
    var described = StrictStatusRules.described(call, table);
    return TableReplies.table("Table", call, described, TableTransition.of(described));
  }
}
