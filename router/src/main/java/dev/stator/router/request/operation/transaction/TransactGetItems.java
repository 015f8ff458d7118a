package dev.stator.router.request.operation.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.expression.Projection;
import dev.stator.router.request.compile.ItemCompiler;
import dev.stator.router.request.compile.TransactionCompiler;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.RequestExpressions;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.TransactResult;
import dev.stator.router.request.validation.Members;
import dev.stator.router.security.access.ItemAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** TransactGetItems: reads up to 100 items as they were at one moment. */
public final class TransactGetItems implements OperationHandler {
  private record Get(String tableName, Bytes key, @Nullable Projection projection) {}

  /** The result, and the table of each part as the request names it. */
  public record Response(List<String> tableNames, TransactResult<GetPlan.Result> result) {}

  @Override
  public Reply handle(Call call) {
    var response = execute(call);
    return switch (response.result) {
      case TransactResult.Cancelled<GetPlan.Result>(var reasons) ->
          TransactionReplies.cancelled(reasons);
      case TransactResult.Completed<GetPlan.Result> done -> {
        var out = JsonOutput.forItems(0).beginObject();
        TransactionReplies.capacity(out, call.members(), response.tableNames, done);
        TransactionReplies.responses(out, done.parts());
        yield Reply.ok(out.endObject());
      }
    };
  }

  /** Validates and executes the request, without rendering its result. */
  public static Response execute(Call call) {
    var request = call.members();
    var gets =
        request.list("TransactItems").stream()
            .map(element -> read(Objects.requireNonNull(element.members("Get")), call))
            .toList();

    var parts = new ArrayList<Supplier<GetPlan>>(gets.size());
    for (var get : gets) {
      var table = call.table(get.tableName, ItemAction.GET_ITEM);
      parts.add(() -> ItemCompiler.get(table, get.key, true, get.projection));
    }
    return new Response(
        gets.stream().map(Get::tableName).toList(), call.execute(TransactionCompiler.get(parts)));
  }

  private static Get read(Members get, Call call) {
    var key = get.item("Key");
    var expressions = RequestExpressions.ofTransactionAction(get, call.expressions());
    var projection = expressions.projection();
    expressions.rejectUnused();
    return new Get(get.requiredText("TableName"), key, projection);
  }
}
