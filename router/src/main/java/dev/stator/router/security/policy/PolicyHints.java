package dev.stator.router.security.policy;

import dev.stator.router.security.policy.PrincipalElement.Match;
import dev.stator.router.security.policy.condition.ConditionKey;
import dev.stator.router.security.policy.condition.EvaluationBudget;
import dev.stator.router.security.policy.condition.PolicyCondition;
import java.util.List;
import java.util.stream.Stream;

/**
 * Summarizes a caller's policies for a user interface. The results are approximate, and must not
 * decide a request: {@link PolicyEvaluator} does that.
 */
public final class PolicyHints {
  private PolicyHints() {}

  /** Whether an Allow has the action, for any resource and under any condition. */
  public static boolean hasAllow(List<NamedPolicy> policies, String action) {
    return statements(policies).anyMatch(each -> allows(each, action));
  }

  /** Whether a resource-based policy has such an Allow for the caller or the caller's role. */
  public static boolean hasAllow(Policy policy, String action, PolicyPrincipal caller) {
    return policy.statements().stream()
        .anyMatch(each -> {
          var principals = each.principals();
          return allows(each, action)
              && principals != null
              && principals.match(caller, policy, false).compareTo(Match.ROLE) >= 0;
        });
  }

  /** Whether a Deny has the action on every resource, without a condition. */
  public static boolean alwaysDenies(List<NamedPolicy> policies, String action) {
    return statements(policies)
        .anyMatch(each ->
            each.denies()
                && each.actions().matches(action)
                && each.resources().matchesEverything()
                && each.conditions().isEmpty());
  }

  /** Returns the values of the Resource elements of Allow statements, as they are written. */
  public static Stream<String> allowedResources(List<NamedPolicy> policies) {
    return statements(policies)
        .filter(each -> !each.denies() && !each.resources().negated())
        .flatMap(each -> each.resources().names().stream());
  }

  /**
   * Returns the condition keys that caused a denial by an identity-based or session policy: those
   * of the matching Deny, or of the unmet conditions of each Allow that has the action and the
   * resource. The list is empty if no condition played a part.
   *
   * @param request must not have the resource's tags, because the result would reveal that the
   *     resource exists. A condition on a tag therefore always counts as unmet.
   */
  public static List<String> denyingKeys(
      AccessRequest request, PolicySet policies, AccessDecision decision) {
    var deciding =
        switch (decision.type()) {
          case IDENTITY -> policies.identity();
          case SESSION -> policies.session();
          case RESOURCE, TRUST -> List.<NamedPolicy>of();
        };
    var metered = request.meteredBy(new EvaluationBudget());
    boolean explicit = decision.outcome() == AccessDecision.Outcome.EXPLICIT_DENY;
    try {
      var covering =
          statements(deciding).filter(each -> each.denies() == explicit && each.covers(metered));
      return (explicit ? metConditions(covering, metered) : unmetConditions(covering, metered))
          .map(each -> each.key().keyName().replaceFirst("/$", ""))
          .distinct()
          .toList();
    } catch (EvaluationBudget.ExceededException e) {
      return List.of();
    }
  }

  private static Stream<PolicyCondition> metConditions(
      Stream<PolicyStatement> denies, AccessRequest request) {
    return denies
        .filter(deny -> deny.conditions().stream().allMatch(each -> deny.holds(each, request)))
        .limit(1)
        .flatMap(deny -> deny.conditions().stream());
  }

  private static Stream<PolicyCondition> unmetConditions(
      Stream<PolicyStatement> allows, AccessRequest request) {
    return allows.flatMap(allow ->
        allow.conditions().stream()
            .filter(
                each -> each.key() == ConditionKey.RESOURCE_TAG || !allow.holds(each, request)));
  }

  private static boolean allows(PolicyStatement statement, String action) {
    return !statement.denies()
        && statement.actions().matches(action)
        && statement.resources().canMatchService(action.substring(0, action.indexOf(':')));
  }

  private static Stream<PolicyStatement> statements(List<NamedPolicy> policies) {
    return policies.stream()
        .flatMap(each -> each.policy().statements().stream())
        .filter(PolicyStatement::relevant);
  }
}
