package dev.stator.router.request.operation.fault;

import dev.stator.model.error.RequestException;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.strict.EndDelays;

/**
 * ResetNamespace: clears the caller's faults and delays, and restores the tables of {@code --init}.
 */
final class ResetNamespace implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    var namespace = call.principal().namespace();
    if (namespace == null) {
      throw RequestException.validation(
          "This server has no namespaces. Start a test server with 'stator local --in-memory --namespaces'.");
    }
    FaultOperations.clearNamespace(call);
    namespace.reset();
    EndDelays.endFor(call);
    return Reply.ok(
        new JsonOutput().beginObject().name("Account").text(namespace.account()).endObject());
  }
}
