package dev.stator.router.security.policy;

import static dev.stator.router.security.policy.Policies.ACCOUNT;
import static dev.stator.router.security.policy.Policies.ROLE;
import static dev.stator.router.security.policy.Policies.SESSION;
import static dev.stator.router.security.policy.Policies.TABLE;
import static dev.stator.router.security.policy.Policies.USER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.security.policy.condition.ConditionContext;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PolicySafetyTest {
  private static final String PROVIDER = "arn:aws:iam::" + ACCOUNT + ":oidc-provider/";
  private static final String GITHUB = "token.actions.githubusercontent.com";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'Principal':{'Federated':'*'}",
        "'Principal':{'Federated':'login.example.com'}",
        "'Principal':{'Federated':'" + PROVIDER + "*'}",
        "'Principal':{'Federated':'" + PROVIDER + "https://login.example.com'}",
        "'Principal':{'Federated':'" + ROLE + "'}",
        "'Principal':{'AWS':'" + ROLE + "','Federated':'*'}",
        "'Principal':{'Service':'*'}",
        "'Principal':{'Service':'" + ROLE + "'}",
        "'Principal':{'CanonicalUser':'" + ACCOUNT + "'}"
      })
  void refusesADenyWithAnInvalidPrincipal(String principal) {
    assertUnsafe(PolicyKind.TRUST, trustDeny(principal), "Invalid principal in policy");
    assertUnsafe(PolicyKind.RESOURCE, resourceDeny(principal), "");
  }

  @Test
  void refusesADenyThatAppliesToNobody() {
    String provider = "'Principal':{'Federated':'" + PROVIDER + "login.example.com'}";
    assertUnsafe(PolicyKind.RESOURCE, resourceDeny(provider), "belongs in a trust policy");
    assertUnsafe(PolicyKind.RESOURCE, resourceDeny("'NotPrincipal':'*'"), "applies to nobody");
    assertUnsafe(
        PolicyKind.TRUST,
        trustDeny(provider).replace("sts:*", "sts:AssumeRole"),
        "Deny sts:AssumeRoleWithWebIdentity");
    assertSafe(PolicyKind.TRUST, trustDeny(provider).replace("sts:*", "sts:TagSession"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'Service':'lambda.amazonaws.com'}",
        "{'Federated':'accounts.google.com'}",
        "{'Federated':'" + PROVIDER + "example.com:8443/id/1'}",
        "{'Federated':'arn:aws:iam::111122223333:saml-provider/office'}",
        "{'CanonicalUser':'79a59df900b949e55d96a1e698fbacedfd6e09d98eacf8f8d5218e7cd47ef2be'}"
      })
  void acceptsADenyThatIsValidInAws(String principal) {
    assertSafe(PolicyKind.TRUST, trustDeny("'Principal':" + principal));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          false |
          false | 'StringEquals':{'ISSUER:aud':'stator'}
          false | 'StringLike':{'ISSUER:sub':'?*'}
          false | 'StringLike':{'ISSUER:sub':['repo:shop/web:*','*']}
          false | 'StringNotEquals':{'ISSUER:sub':'repo:shop/web:pull_request'}
          false | 'Null':{'ISSUER:sub':'false'}
          true  | 'StringLike':{'ISSUER:sub':'repo:shop/web:*'}
          true  | 'StringEquals':{'ISSUER:aud':'stator','ISSUER:SUB':'repo:shop/web:pull_request'}
          true  | 'StringLike':{'ISSUER:job_workflow_ref':'shop/web/*'}
          """)
  void aSharedIssuerNeedsAConditionOnTheCustomer(boolean safe, String condition) {
    String allow = trustAllow(GITHUB, condition == null ? "" : condition);
    if (safe) {
      assertSafe(PolicyKind.TRUST, allow);
    } else {
      assertUnsafe(PolicyKind.TRUST, allow, GITHUB + ":sub which is not scoped to all");
    }
  }

  @Test
  void theRequiredClaimDependsOnTheIssuer() {
    assertSafe(PolicyKind.TRUST, trustAllow("login.example.com", ""));
    assertSafe(PolicyKind.TRUST, trustAllow(GITHUB + "/enterprise", ""));
    assertSafe(
        PolicyKind.TRUST, trustAllow("oidc.vercel.com", "'StringEquals':{'ISSUER:aud':'a'}"));
    assertUnsafe(PolicyKind.TRUST, trustAllow("oidc.vercel.com", ""), "oidc.vercel.com:aud");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Federated", "Service", "CanonicalUser"})
  void aStoredDenyAppliesToARoleUnderAnotherType(String type) {
    String deny =
        resourceDeny(
            "'Principal':{'%s':'%s'},'Condition':{'Bool':{'unknown':'true'}}"
                .formatted(type, ROLE));
    var policy = Policy.parseStored(Policies.document(deny), PolicyKind.RESOURCE);
    assertFalse(allows(policy, SESSION));
    assertTrue(allows(policy, USER));
  }

  @Test
  void aDenyAppliesToALaterUserOrRoleWithTheSameName() {
    String both = "{'AWS':['%s','%s']}".formatted(USER.arn(), ROLE);
    var earlier = Map.of(USER.arn(), "AIDAOLD", ROLE, "AROAOLD");
    for (String element : List.of("'Principal':", "'NotPrincipal':")) {
      var policy = Policies.policy(PolicyKind.RESOURCE, resourceDeny(element + both)).policy();
      assertFalse(allows(policy.boundTo(earlier), USER), element);
      assertFalse(allows(policy.boundTo(earlier), SESSION), element);
    }
  }

  private static boolean allows(Policy policy, PolicyPrincipal caller) {
    var identity = Policies.identity("{'Effect':'Allow','Action':'*','Resource':'*'}").identity();
    var request = new AccessRequest("dynamodb:GetItem", TABLE, caller, ConditionContext.EMPTY);
    return PolicyEvaluator.decide(
            request, new PolicySet(identity, List.of(), new NamedPolicy("table", policy)))
        .allowed();
  }

  private static String trustAllow(String issuer, String condition) {
    return "{'Effect':'Allow','Action':'sts:*','Principal':{'Federated':'%s'},'Condition':{%s}}"
        .formatted(PROVIDER + issuer, condition.replace("ISSUER", issuer));
  }

  private static String trustDeny(String members) {
    return "{'Effect':'Deny','Action':'sts:*'," + members + "}";
  }

  private static String resourceDeny(String members) {
    return "{'Effect':'Deny','Action':'dynamodb:*','Resource':'*'," + members + "}";
  }

  private static void assertSafe(PolicyKind kind, String statement) {
    assertEquals(List.of(), Policy.parse(Policies.document(statement), kind).problems());
  }

  private static void assertUnsafe(PolicyKind kind, String statement, String reason) {
    String document = Policies.document(statement);
    String message =
        assertThrows(MalformedPolicyException.class, () -> Policy.parse(document, kind))
            .getMessage();
    assertTrue(message.startsWith("Statement 1: ") && message.contains(reason), message);
    assertEquals(List.of(message), Policy.parseStored(document, kind).problems());
  }
}
