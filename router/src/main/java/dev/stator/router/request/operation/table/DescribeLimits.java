package dev.stator.router.request.operation.table;

import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.strict.StrictTableRules;

/** DescribeLimits: returns DynamoDB's default quotas, which only strict mode enforces. */
public final class DescribeLimits implements OperationHandler {

  @Override
  public Reply handle(Call call) {
    var out = new JsonOutput().beginObject();
    out.name("AccountMaxReadCapacityUnits").number(StrictTableRules.ACCOUNT_UNITS_MAX);
    out.name("AccountMaxWriteCapacityUnits").number(StrictTableRules.ACCOUNT_UNITS_MAX);
    out.name("TableMaxReadCapacityUnits").number(StrictTableRules.TABLE_UNITS_MAX);
    out.name("TableMaxWriteCapacityUnits").number(StrictTableRules.TABLE_UNITS_MAX);
    return Reply.ok(out.endObject());
  }
}
