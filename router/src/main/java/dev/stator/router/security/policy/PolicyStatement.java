package dev.stator.router.security.policy;

import static dev.stator.router.security.policy.condition.PolicyText.quote;

import dev.stator.router.security.policy.PrincipalElement.Match;
import dev.stator.router.security.policy.condition.PolicyCondition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One statement of a policy.
 *
 * @param name the Sid, or "#" and the position
 * @param relevant false if the statement concerns only other AWS services
 * @param principals null in an identity-based policy
 */
record PolicyStatement(
    String name,
    boolean denies,
    boolean relevant,
    ActionElement actions,
    ResourceElement resources,
    @Nullable PrincipalElement principals,
    List<PolicyCondition> conditions) {
  static PolicyStatement denyAll(String name) {
    return new PolicyStatement(
        name,
        true,
        true,
        ActionElement.parse(List.of("*"), false),
        ResourceElement.ANY,
        null,
        List.of());
  }

  boolean grantsPublicAccess() {
    return !denies
        && hasUnboundedPrincipals()
        && conditions.stream().noneMatch(PolicyCondition::restrictsCallers);
  }

  boolean mayDenyPublicAccess() {
    return denies
        && hasUnboundedPrincipals()
        && conditions.stream().allMatch(PolicyCondition::mayHoldForUnknownCallers);
  }

  private boolean hasUnboundedPrincipals() {
    return principals != null && principals.everyone() != principals.negated();
  }

  /** Returns NONE unless every element matches. Conditions are last, because keys can be costly. */
  Match match(AccessRequest request, Policy policy) {
    if (!relevant || !actions.matches(request.action())) {
      return Match.NONE;
    }
    var match = matchPrincipal(request, policy);
    return match != Match.NONE && matchesResource(request) && failedCondition(request) == null
        ? match
        : Match.NONE;
  }

  /** Describes the result of {@link #match}. */
  String describe(AccessRequest request, Policy policy) {
    if (!relevant) {
      return "the statement concerns only other AWS services";
    }
    if (!actions.matches(request.action())) {
      return (actions.negated() ? "NotAction excludes " : "Action does not match ")
          + quote(request.action());
    }
    var match = matchPrincipal(request, policy);
    if (principals != null && match == Match.NONE) {
      return principals.describeMismatch(request.principal());
    }
    if (!matchesResource(request)) {
      return (resources.negated() ? "NotResource excludes " : "Resource does not match ")
          + quote(request.resource());
    }
    var failed = failedCondition(request);
    if (failed != null && !request.bounds(failed.keys())) {
      return "the request can reach any value of " + quote(failed.key().keyName());
    }
    if (failed != null) {
      return failed.describeFailure(request.context());
    }
    return match == Match.ACCOUNT && !denies
        ? "the statement names only the account, so an identity-based policy must also allow the request"
        : "the statement matches the request";
  }

  /** Whether the statement has the request's action and resource, whatever its conditions. */
  boolean covers(AccessRequest request) {
    return relevant && actions.matches(request.action()) && matchesResource(request);
  }

  /**
   * Whether the condition is met. One with an unknown key is met only in an Allow, and one with an
   * unbounded key only in a Deny.
   */
  boolean holds(PolicyCondition condition, AccessRequest request) {
    if (!request.bounds(condition.keys())) {
      return denies;
    }
    return request.knows(condition.keys()) ? condition.holds(request.context(), denies) : !denies;
  }

  private Match matchPrincipal(AccessRequest request, Policy policy) {
    if (principals == null) {
      return Match.CALLER;
    }
    var caller = request.principal();
    return caller.isWebIdentity()
        ? principals.matchWebIdentity(caller, denies)
        : principals.match(caller, policy, denies);
  }

  private boolean matchesResource(AccessRequest request) {
    if (!request.bounds(resources.keys())) {
      return denies;
    }
    if (!request.knows(resources.keys())) {
      return !denies;
    }
    // An Allow must cover all objects with the prefix, and a Deny applies if it covers any.
    String prefix = request.objectPrefix();
    return prefix == null
        ? resources.matches(request.resource(), request.context())
        : resources.matchesStartingWith(prefix, /* all= */ !denies, request.context());
  }

  private @Nullable PolicyCondition failedCondition(AccessRequest request) {
    for (var condition : conditions) {
      if (!holds(condition, request)) {
        return condition;
      }
    }
    return null;
  }
}
