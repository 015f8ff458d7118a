package dev.stator.router.request.operation.policy;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.support.property.PropertyStore;

/** PutResourcePolicy: attaches or replaces a policy. An equivalent policy keeps its revision ID. */
public final class PutResourcePolicy implements OperationHandler {

  @Override
  public Reply handle(Call call) {
    return call.services().properties().update(image -> edit(call, image));
  }

  private static PropertyStore.Edit<Reply> edit(Call call, ClusterImage image) {
    var request = call.members();
    var target = PolicyTarget.of(call, image, "PutResourcePolicy");
    target.reauthorize(call);
    var given =
        PolicyDocuments.validate(
            call, request.requiredText("Policy"), !target.streamLabel().isEmpty());
    target.requireChangeable(call);
    if (!request.flag("ConfirmRemoveSelfResourceAccess")) {
      PolicyDocuments.requireNoLockout(call, target.resource(call), given);
    }
    var before = target.policy();
    var expected = request.text("ExpectedRevisionId");
    if (expected != null
        && !expected.equals(before == null ? PolicyTarget.NO_POLICY : before.revisionId())) {
      return target.rejectRevision(expected);
    }
    var after = given.replacing(before);
    if (!after.equals(before)) {
      target.requireNotRecentlyChanged(call);
      target.beginLag(call);
    }
    return target.replaceWith(after, PolicyTarget.revisionReply(after));
  }
}
