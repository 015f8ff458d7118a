package dev.stator.router.security.policy;

import static java.util.Map.entry;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Finds statements that deny less or allow more than they appear to. A new policy with one is
 * refused. A stored policy stays in use, and the health check reports it.
 */
final class PolicySafety {
  private static final String WEB_IDENTITY_ACTION = "sts:AssumeRoleWithWebIdentity";

  /**
   * Issuers from which anyone can get a token, and the claim that identifies the customer. From
   * "Identity-provider controls for shared OIDC providers" in the IAM User Guide.
   */
  private static final Map<String, String> SHARED_ISSUERS =
      Map.ofEntries(
          entry("agent.buildkite.com", "sub"),
          entry("api.pulumi.com/oidc", "aud"),
          entry("app.terraform.io", "sub"),
          entry("cognito-identity.amazonaws.com", "aud"),
          entry("gitlab.com", "sub"),
          entry("oidc-configuration.audit-log.githubusercontent.com", "sub"),
          entry("oidc.codefresh.io", "sub"),
          entry("oidc.vercel.com", "aud"),
          entry("proidc.upbound.io", "sub"),
          entry("sandboxes.cloud", "aud"),
          entry("scalr.io", "sub"),
          entry("studio.datachain.ai/api", "sub"),
          entry("token.actions.githubusercontent.com", "sub"),
          entry("tokens.cloud.shisho.dev", "sub"),
          entry("vstoken.actions.githubusercontent.com", "sub"));

  private PolicySafety() {}

  /** Returns one message for each problem, which names the statement and the correction. */
  static List<String> problems(List<PolicyStatement> statements, PolicyKind kind) {
    var problems = new ArrayList<String>();
    for (int i = 0; i < statements.size(); i++) {
      var statement = statements.get(i);
      var principals = statement.principals();
      if (principals != null) {
        var found =
            statement.denies()
                ? ofDeny(statement, principals, kind)
                : ofAllow(statement, principals, kind);
        for (String problem : found) {
          problems.add("Statement " + (i + 1) + ": " + problem);
        }
      }
    }
    return problems;
  }

  private static List<String> ofDeny(
      PolicyStatement statement, PrincipalElement principals, PolicyKind kind) {
    if (principals.negated()) {
      return principals.everyone()
          ? List.of("A Deny with NotPrincipal \"*\" applies to nobody. Use Principal.")
          : List.of();
    }
    boolean namesProviders = !principals.deniedProviders().isEmpty();
    if (namesProviders && kind == PolicyKind.RESOURCE) {
      return List.of(
          "A Federated principal belongs in a trust policy. In this Deny, name the provider's roles under \"AWS\".");
    }
    if (namesProviders
        && !principals.hasAwsType()
        && statement.actions().matches("sts:AssumeRole")
        && !statement.actions().matches(WEB_IDENTITY_ACTION)) {
      return List.of(
          "A Deny of sts:AssumeRole does not apply to a Federated principal. Deny %s."
              .formatted(WEB_IDENTITY_ACTION));
    }
    return principals.invalid().stream()
        .map(
            "Invalid principal in policy: %s. Name a user, role or account under \"AWS\", or a provider under \"Federated\" as arn:aws:iam::ACCOUNT:oidc-provider/NAME, without wildcards."
                ::formatted)
        .toList();
  }

  private static List<String> ofAllow(
      PolicyStatement statement, PrincipalElement principals, PolicyKind kind) {
    var problems = new ArrayList<String>();
    if (kind != PolicyKind.TRUST
        || !statement.relevant()
        || !statement.actions().matches(WEB_IDENTITY_ACTION)) {
      return problems;
    }
    for (String arn : principals.providers().stream().sorted().toList()) {
      String claim = SHARED_ISSUERS.get(ProviderNames.normalize(arn));
      if (claim == null) {
        continue;
      }
      String key = ProviderNames.claimKey(arn, claim);
      if (statement.conditions().stream().noneMatch(each -> each.restrictsClaim(key))) {
        problems.add(
            "Trust policy with trusted principal %s must evaluate, using StringEquals, StringLike or StringEqualsIgnoreCase, %s which is not scoped to all. Anyone can get a token from this issuer."
                .formatted(arn, key));
      }
    }
    return problems;
  }
}
