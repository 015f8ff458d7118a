package dev.stator.router.request.operation.policy;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;

/** GetResourcePolicy: returns a policy as it was saved. Eventually consistent across routers. */
public final class GetResourcePolicy implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    var target = PolicyTarget.of(call, call.services().properties().image(), "GetResourcePolicy");
    var policy = target.withLag(call).policy();
    if (policy == null) {
      throw new RequestException(
          ErrorCode.POLICY_NOT_FOUND,
          "Resource-based policy not found for the provided ResourceArn: " + target.arn());
    }
    var out = new JsonOutput().beginObject();
    out.name("Policy").text(policy.document()).name("RevisionId").text(policy.revisionId());
    return Reply.ok(out.endObject());
  }
}
