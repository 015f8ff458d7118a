package dev.stator.router.security.identity;

import dev.stator.router.security.identity.entity.Details;
import dev.stator.router.security.identity.entity.Entity;
import dev.stator.router.security.identity.entity.PolicyDocument;
import dev.stator.router.security.identity.store.IdentityImage;
import dev.stator.router.security.policy.NamedPolicy;
import dev.stator.router.security.policy.Policy;
import dev.stator.router.security.policy.PolicyKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the policies that apply to a user or a role session. */
public final class IdentityResolver {
  private static final PolicyDocument ALLOW_NOTHING =
      PolicyDocument.stored(
          """
          {"Version":"2012-10-17","Statement":{"Effect":"Allow","NotAction":"*","Resource":"*"}}\
          """,
          PolicyKind.IDENTITY);

  /** Replaces an unreadable group or policy, which may have contained a Deny. */
  private static final PolicyDocument DENY_ALL =
      PolicyDocument.stored(
          """
          {"Version":"2012-10-17","Statement":{"Effect":"Deny","Action":"*","Resource":"*"}}\
          """,
          PolicyKind.IDENTITY);

  private IdentityResolver() {}

  /** Returns the user who owns an access key, or null if the key is unknown or inactive. */
  static @Nullable Identity ofAccessKey(IdentityImage image, String accessKeyId) {
    var owner = image.findOwner(accessKeyId);
    if (owner == null
        || owner.user().accessKeys().stream()
            .noneMatch(key -> key.active() && key.id().equals(accessKeyId))) {
      return null;
    }
    return user(image, owner);
  }

  /**
   * Returns an authenticated caller with the tags and policies of another image, or null if its
   * access key is no longer active or its role was deleted.
   */
  public static @Nullable Identity refresh(
      IdentityImage image, Identity caller, String accessKeyId) {
    if (caller.session() == null) {
      return ofAccessKey(image, accessKeyId);
    }
    var userId = caller.userId();
    var role = image.findById(userId.substring(0, userId.indexOf(':')));
    if (role == null) {
      return null;
    }
    return new Identity(
        caller.arn(),
        caller.principalArn(),
        userId,
        caller.name(),
        role.tags(),
        policies(image, role),
        caller.session());
  }

  public static Identity user(IdentityImage image, Entity user) {
    var arn = user.arn();
    return new Identity(arn, arn, user.id(), user.name(), user.tags(), policies(image, user), null);
  }

  public static Identity session(IdentityImage image, Entity role, SessionClaims claims) {
    var name = claims.sessionName();
    return new Identity(
        "arn:aws:sts::" + image.account() + ":assumed-role/" + role.name() + "/" + name,
        role.arn(),
        role.id() + ":" + name,
        role.name(),
        role.tags(),
        policies(image, role),
        new Identity.Session(
            name,
            claims.issuedAt(),
            claims.expiresAt(),
            sessionPolicies(image, claims),
            role.role().trustPolicy().policy().trustedProviders(),
            claims));
  }

  /** Returns an entity's inline and attached policies, including those of a user's groups. */
  public static List<NamedPolicy> policies(IdentityImage image, Entity entity) {
    var policies = new ArrayList<NamedPolicy>();
    entity
        .inlinePolicies()
        .forEach((name, document) -> {
          var source = "inline policy " + name + " of " + entity.arn();
          policies.add(new NamedPolicy(source, document.policy()));
        });
    entity.attachedPolicies().forEach(arn -> policies.add(managed(image, arn, DENY_ALL)));
    if (entity.details() instanceof Details.User user) {
      for (String groupId : user.groupIds()) {
        var group = image.findById(groupId);
        policies.addAll(
            group == null
                ? List.of(new NamedPolicy("unreadable group " + groupId, DENY_ALL.policy()))
                : policies(image, group));
      }
    }
    return List.copyOf(policies);
  }

  /** A deleted managed policy stays in the list, so that the session remains restricted. */
  private static @Nullable List<NamedPolicy> sessionPolicies(
      IdentityImage image, SessionClaims claims) {
    var policies = new ArrayList<NamedPolicy>();
    var inline = claims.policy();
    if (inline != null) {
      policies.add(
          new NamedPolicy(
              "inline session policy", Policy.parseStored(inline, PolicyKind.IDENTITY)));
    }
    claims.policyArns().forEach(arn -> policies.add(managed(image, arn, ALLOW_NOTHING)));
    return policies.isEmpty() ? null : List.copyOf(policies);
  }

  private static NamedPolicy managed(IdentityImage image, String arn, PolicyDocument ifMissing) {
    var entity = image.findPolicy(arn);
    var document = entity == null ? ifMissing : entity.policy().current().document();
    return new NamedPolicy(arn, document.policy());
  }
}
