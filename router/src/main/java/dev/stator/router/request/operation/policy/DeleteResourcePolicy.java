package dev.stator.router.request.operation.policy;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.support.property.PropertyStore;

/** DeleteResourcePolicy: removes a policy. Without ExpectedRevisionId, no policy is no error. */
public final class DeleteResourcePolicy implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    return call.services().properties().update(image -> edit(call, image));
  }

  private static PropertyStore.Edit<Reply> edit(Call call, ClusterImage image) {
    var target = PolicyTarget.of(call, image, "DeleteResourcePolicy");
    target.reauthorize(call);
    target.requireChangeable(call);
    var before = target.policy();
    var expected = call.members().text("ExpectedRevisionId");
    if (expected != null && (before == null || !expected.equals(before.revisionId()))) {
      return target.rejectRevision(expected);
    }
    target.requireNotRecentlyChanged(call);
    target.beginLag(call);
    return target.replaceWith(null, PolicyTarget.revisionReply(before));
  }
}
