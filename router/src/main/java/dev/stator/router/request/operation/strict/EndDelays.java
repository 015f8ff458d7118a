package dev.stator.router.request.operation.strict;

import dev.stator.model.fault.StrictMode;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.fault.StrictRules;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;

/**
 * EndDelays: ends the delays that this router simulates for the caller's account. Outside strict
 * mode it succeeds without effect, so that the same fixtures work in both modes.
 */
public final class EndDelays implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    endFor(call);
    var out = new JsonOutput().beginObject();
    return Reply.ok(out.name("Account").text(call.principal().account()).endObject());
  }

  /** Uses the cluster's rules, because some do not apply to the console and to commands. */
  public static void endFor(Call call) {
    var image = call.services().properties().image();
    var rules = StrictMode.rules(image);
    if (rules.equals(StrictRules.NONE)) {
      return;
    }
    var caller = call.principal();
    call.delays().end(caller.account());
    if (rules.has(StrictRule.ITEM_COUNTS)) {
      image
          .tables()
          .after(caller.account(), caller.region(), "")
          .forEach(call.services().pipeline()::updateItemCounts);
    }
  }
}
