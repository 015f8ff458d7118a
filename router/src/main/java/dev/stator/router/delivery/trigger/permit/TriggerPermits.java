package dev.stator.router.delivery.trigger.permit;

import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerStop;
import dev.stator.model.trigger.TriggerStop.Cause;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.security.access.Authorizer;
import dev.stator.router.security.access.TriggerCreator;
import dev.stator.router.security.identity.IdentityDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Creates the permits of a router's triggers.
 *
 * @param identities null on an open cluster. On a secure one, only the admin certificate can add
 *     commands and files, so they need no approval
 */
public record TriggerPermits(
    OwnerApproval owner, Authorizer authorizer, @Nullable IdentityDirectory identities) {
  public TriggerPermit of(TriggerRecord trigger) {
    var spec = trigger.spec();
    if (identities == null) {
      return spec.local() ? owner.permit(trigger) : () -> null;
    }
    if (spec.creator().isEmpty()) {
      return () -> null;
    }
    var creator = TriggerCreator.decode(spec.creator());
    return () -> check(identities, creator, spec);
  }

  private @Nullable TriggerStop check(
      IdentityDirectory directory, TriggerCreator creator, TriggerSpec spec) {
    var principal = creator.find(directory, spec.account(), spec.region());
    if (principal == null) {
      return new TriggerStop(Cause.CREATOR_DELETED, creator.arn());
    }
    var table = new TableArn(spec.account(), spec.region(), spec.table());
    return TriggerCreator.streamChecks(authorizer, table, spec.streamLabel()).stream()
            .allMatch(check -> authorizer.allows(principal, check))
        ? null
        : new TriggerStop(Cause.CREATOR_DENIED, principal.arn());
  }
}
