package dev.stator.router.request.operation.table;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.global.GlobalTable;
import dev.stator.model.load.RestoreSummary;
import dev.stator.router.request.definition.update.TableTransition;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.global.ReplicaDescriptions;
import dev.stator.router.request.plan.TableStatsPlan;
import org.jspecify.annotations.Nullable;

/** Builds the responses that contain a table description. */
final class TableReplies {
  private TableReplies() {}

  static Reply description(Call call, TableRecord table) {
    return description(call, table, TableTransition.of(table));
  }

  static Reply description(Call call, TableRecord table, TableTransition transition) {
    return table("TableDescription", call, table, transition);
  }

  /** Describes a table with the replicas that a request has just recorded. */
  static Reply description(Call call, TableRecord table, GlobalTable global) {
    var replicas = new ReplicaDescriptions(call, table, global);
    return table("TableDescription", call, table, TableTransition.of(table), replicas);
  }

  static Reply table(String member, Call call, TableRecord table, TableTransition transition) {
    return table(member, call, table, transition, ReplicaDescriptions.of(call, table));
  }

  private static Reply table(
      String member,
      Call call,
      TableRecord table,
      TableTransition transition,
      @Nullable ReplicaDescriptions replicas) {
    var stats = call.execute(new TableStatsPlan(table));
    if (call.context().isStrict(StrictRule.ITEM_COUNTS)) {
      stats = call.delays().counts().reported(table, stats);
    }
    var out = new JsonOutput(1024).beginObject().name(member);
    TableDescription.write(
        out,
        table,
        transition,
        stats,
        call.tables().keys().revokedKey(table),
        RestoreSummary.of(call.services().properties().image(), table),
        replicas,
        call.nowMillis());
    return Reply.ok(out.endObject());
  }
}
