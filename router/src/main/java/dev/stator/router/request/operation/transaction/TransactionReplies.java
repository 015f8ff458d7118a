package dev.stator.router.request.operation.transaction;

import dev.stator.model.error.ErrorCode;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.ConsumedCapacity;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.plan.CancellationReason;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.TransactResult;
import dev.stator.router.request.validation.Members;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Renders the parts of a response that all transaction operations share. */
public final class TransactionReplies {
  private TransactionReplies() {}

  /** Returns a TransactionCanceledException. */
  public static Reply cancelled(List<CancellationReason> reasons) {
    var error = ErrorCode.TRANSACTION_CANCELED;
    var out = JsonOutput.forItems(0).beginObject().name("__type").text(error.type());
    out.name("CancellationReasons").beginArray();
    reasons.forEach(reason -> write(out, reason));
    out.endArray().message("Message", cancellationMessage(reasons));
    return new Reply(error, out.endObject());
  }

  public static String cancellationMessage(List<CancellationReason> reasons) {
    var codes = reasons.stream().map(reason -> reason.code().wireName()).toList();
    return "Transaction cancelled, please refer cancellation reasons for specific reasons " + codes;
  }

  private static void write(JsonOutput out, CancellationReason reason) {
    out.beginObject().name("Code").text(reason.code().wireName());
    var item = reason.item();
    if (item != null) {
      out.name("Item").item(item);
    }
    var message = reason.message();
    if (message != null) {
      out.message("Message", message);
    }
    out.endObject();
  }

  /** Writes the Responses member of a read. An absent item has an empty entry. */
  public static void responses(JsonOutput out, List<GetPlan.Result> results) {
    out.name("Responses").beginArray();
    for (var result : results) {
      out.beginObject();
      var item = result.item();
      if (item != null) {
        out.name("Item").item(item);
      }
      out.endObject();
    }
    out.endArray();
  }

  /**
   * Writes the ConsumedCapacity member if the request asks for it.
   *
   * @param tableNames the table of each part, as the request names it
   */
  public static void capacity(
      JsonOutput out,
      Members request,
      List<String> tableNames,
      TransactResult.Completed<?> result) {
    if (ConsumedCapacity.isRequested(request)) {
      ConsumedCapacity.writeOfTransaction(
          out, request, unitsByTable(tableNames, result), result.wrote());
    }
  }

  /** Sums the consumed units of the parts, given the table of each. */
  public static Map<String, ConsumedUnits> unitsByTable(
      List<String> tableNames, TransactResult.Completed<?> result) {
    var units = new LinkedHashMap<String, ConsumedUnits>();
    for (int i = 0; i < tableNames.size(); i++) {
      units.merge(tableNames.get(i), result.parts().get(i).units(), ConsumedUnits::plus);
    }
    return units;
  }
}
