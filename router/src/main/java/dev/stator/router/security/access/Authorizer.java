package dev.stator.router.security.access;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.table.ResourcePolicies;
import dev.stator.router.request.table.Tables;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.identity.Identity;
import dev.stator.router.security.policy.AccessDecision;
import dev.stator.router.security.policy.AccessRequest;
import dev.stator.router.security.policy.NamedPolicy;
import dev.stator.router.security.policy.PolicyEvaluator;
import dev.stator.router.security.policy.PolicyHints;
import dev.stator.router.security.policy.PolicyPrincipal;
import dev.stator.router.security.policy.PolicySet;
import dev.stator.router.security.policy.condition.ConditionContext;
import dev.stator.router.security.policy.condition.ConditionKey;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides access checks with the caller's policies, and reports the decisions to the request's
 * audit record. A principal without an identity is allowed everything. Thread-safe.
 *
 * <p>The {@code require} methods throw a {@link RequestException} with DynamoDB's
 * AccessDeniedException.
 */
public final class Authorizer {
  private final Resources resources;
  private final InstantSource clock;

  public Authorizer(Tables tables, ResourcePolicies policies, InstantSource clock) {
    this.resources = new Resources(tables, policies, clock);
    this.clock = clock;
  }

  public Resources resources() {
    return resources;
  }

  /** Returns the time by which streams expire and conditions are evaluated. */
  public InstantSource clock() {
    return clock;
  }

  /** Requires an action on a resource that has no resource-based policy. */
  public void require(Principal principal, String action, String resourceArn) {
    require(new RequestAccess(principal), new AccessCheck(action, Resource.named(resourceArn)));
  }

  /**
   * Requires an action on a resource that has no resource-based policy.
   *
   * @param keys the values of the request's condition keys by name
   */
  public void require(
      Principal principal, String action, String resourceArn, Map<String, List<String>> keys) {
    require(
        new RequestAccess(principal),
        new AccessCheck(action, Resource.named(resourceArn), ConditionContext.of(keys)));
  }

  /** Requires an action on a role, which the role's trust policy must allow. */
  public void requireTrust(
      Principal principal,
      String action,
      String roleArn,
      Map<String, List<String>> keys,
      NamedPolicy trust) {
    var role = Resource.named(roleArn).withPolicy(trust);
    require(new RequestAccess(principal), new AccessCheck(action, role, ConditionContext.of(keys)));
  }

  /** Requires one check of a request. In a dry run, it only records the check. */
  public void require(RequestAccess request, AccessCheck check) {
    require(request, check, Set.of());
    request.allowed(check.resource());
  }

  /**
   * Repeats the DynamoDB checks of an operation on one resource, with the version of it that is
   * about to be changed. Without this, a retry after a conflict could overwrite the policy or tag
   * that has just revoked the caller's access.
   */
  public void requireAgain(RequestAccess request, Resource current) {
    request.operationChecks().stream()
        .filter(check -> check.action().startsWith("dynamodb:"))
        .forEach(check -> require(request, check.on(current)));
  }

  /** Decides a check without enforcing or auditing it. */
  public boolean allows(Principal principal, AccessCheck check) {
    return couldAllow(principal, check, Set.of());
  }

  /**
   * Whether the policies allow or deny the check's action for some items. Otherwise it is denied
   * only because no statement has it.
   */
  public boolean hasRuleFor(Principal principal, AccessCheck check) {
    var identity = principal.identity();
    var someItems = new AccessCheck(check.action(), check.resource());
    return identity == null
        || couldAllow(principal, someItems, ItemKeys.KEYS)
        || decide(principal, identity, check, Set.of()).outcome()
            == AccessDecision.Outcome.EXPLICIT_DENY;
  }

  /** Returns whether some values of the unknown keys could make the check pass. */
  boolean couldAllow(Principal principal, AccessCheck check, Set<ConditionKey> unknownKeys) {
    var identity = principal.identity();
    return identity == null || decide(principal, identity, check, unknownKeys).allowed();
  }

  /** Requires that some values of the unknown keys could make the check pass. */
  void require(RequestAccess request, AccessCheck check, Set<ConditionKey> unknownKeys) {
    var principal = request.principal();
    var identity = principal.identity();
    if (identity == null) {
      return;
    }
    var dryRun = request.dryRun();
    if (dryRun != null) {
      dryRun.record(request(principal, identity, check, unknownKeys), policies(identity, check));
      return;
    }
    var decision =
        PolicyEvaluator.decide(
            request(principal, identity, check, unknownKeys),
            policies(identity, check),
            request.budget());
    if (decision.allowed()) {
      principal.audit().allowed(check.action(), check.resource().arn());
      return;
    }
    principal.audit().denied(check.action(), check.resource().arn());
    // The reason must not reveal that the resource has tags or a policy, and therefore exists.
    var absent = Resource.named(check.resource().publicArn());
    var ifAbsent = decide(principal, identity, check.on(absent), unknownKeys);
    if (!ifAbsent.allowed()) {
      principal
          .audit()
          .explainDenial(() ->
              PolicyHints.denyingKeys(
                  request(principal, identity, check.on(absent), unknownKeys),
                  policies(identity, check.on(absent)),
                  ifAbsent));
    }
    throw new RequestException(
        ErrorCode.ACCESS_DENIED,
        "User: "
            + identity.arn()
            + " is not authorized to perform: "
            + check.action()
            + " on resource: "
            + absent.arn()
            + " "
            + (ifAbsent.allowed() ? decision : ifAbsent).reason(check.action())
            + (check.coversAllItems()
                ? ". This request needs the action for all items and attributes."
                : ""));
  }

  private AccessDecision decide(
      Principal principal, Identity identity, AccessCheck check, Set<ConditionKey> unknownKeys) {
    return PolicyEvaluator.decide(
        request(principal, identity, check, unknownKeys), policies(identity, check));
  }

  private AccessRequest request(
      Principal principal, Identity identity, AccessCheck check, Set<ConditionKey> unknownKeys) {
    return new AccessRequest(
        check.action(),
        check.resource().arn(),
        policyPrincipal(principal.account(), identity),
        new RequestKeys(principal, identity, check, clock),
        unknownKeys,
        check.unboundedKeys());
  }

  static PolicyPrincipal policyPrincipal(String account, Identity identity) {
    var userId = identity.userId();
    var session = identity.session();
    return session == null
        ? new PolicyPrincipal(account, identity.arn(), null, userId)
        : new PolicyPrincipal(
            account,
            identity.arn(),
            identity.principalArn(),
            userId.substring(0, userId.indexOf(':')),
            session.trustedProviders());
  }

  private static PolicySet policies(Identity identity, AccessCheck check) {
    var session = identity.session();
    var sessionPolicies = session == null ? null : session.policies();
    return new PolicySet(
        identity.policies(),
        sessionPolicies == null ? List.of() : sessionPolicies,
        check.resource().policy());
  }
}
