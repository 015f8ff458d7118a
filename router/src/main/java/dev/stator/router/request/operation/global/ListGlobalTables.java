package dev.stator.router.request.operation.global;

import dev.stator.model.global.GlobalTable;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import java.util.Objects;

/** ListGlobalTables: returns a page of the global tables that have a replica in this region. */
public final class ListGlobalTables implements OperationHandler {
  private static final long PAGE_DEFAULT = 100;

  @Override
  public Reply handle(Call call) {
    var request = call.members();
    var principal = call.principal();
    long limit = Objects.requireNonNullElse(request.number("Limit"), PAGE_DEFAULT);
    var after = Objects.requireNonNullElse(request.text("ExclusiveStartGlobalTableName"), "");
    var region = Objects.requireNonNullElse(request.text("RegionName"), principal.region());
    var found =
        call.services()
            .properties()
            .image()
            .tables()
            .after(principal.account(), principal.region(), after)
            .map(table -> GlobalTableLookup.find(call, table))
            .filter(global ->
                global != null
                    && global.replicaSet().containsKey(region)
                    && GlobalTableLookup.isVisibleToOlderOperations(call, global))
            .limit(limit + 1)
            .toList();
    var page = found.subList(0, (int) Math.min(limit, found.size()));
    var out = new JsonOutput().beginObject().name("GlobalTables").beginArray();
    page.forEach(global -> write(out, Objects.requireNonNull(global)));
    out.endArray();
    if (found.size() > page.size()) {
      out.name("LastEvaluatedGlobalTableName").text(Objects.requireNonNull(page.getLast()).name());
    }
    return Reply.ok(out.endObject());
  }

  private static void write(JsonOutput out, GlobalTable global) {
    out.beginObject().name("GlobalTableName").text(global.name());
    out.name("ReplicationGroup").beginArray();
    for (var replica : global.members()) {
      out.beginObject().name("RegionName").text(replica.region()).endObject();
    }
    out.endArray().endObject();
  }
}
