package dev.stator.router.security.policy;

import static dev.stator.router.security.policy.condition.PolicyText.quote;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A Principal or NotPrincipal element. Service and CanonicalUser principals, and Federated ones
 * other than OpenID Connect providers, are accepted and match no caller.
 *
 * @param arns users, roles and role sessions
 * @param providers the ARNs of OpenID Connect providers
 */
record PrincipalElement(
    boolean everyone,
    Set<String> accounts,
    Set<String> arns,
    Set<String> providers,
    boolean negated) {
  private static final List<String> TYPES = List.of("AWS", "Service", "Federated", "CanonicalUser");
  private static final Pattern ACCOUNT = Pattern.compile("(\\d{12})|arn:aws:iam::(\\d{12}):root");
  private static final Pattern PROVIDER = Pattern.compile("arn:aws:iam::\\d{12}:oidc-provider/.+");
  private static final Pattern ARN =
      Pattern.compile(
          "arn:aws:(iam::\\d{12}:(user|role)/[!-~&&[^*?]]+|sts::\\d{12}:(assumed-role/[\\w+=,.@-]+|federated-user)/[\\w+=,.@-]+)");

  /** How a statement names the caller, from weakest to strongest. */
  enum Match {
    NONE,
    /** Leaves the decision to the caller's identity-based policies. */
    ACCOUNT,
    /** Grants access, within the limits of the caller's session policies. */
    ROLE,
    /** Grants access. */
    CALLER
  }

  static PrincipalElement parse(Object value, boolean negated) {
    if (value.equals("*")) {
      return new PrincipalElement(true, Set.of(), Set.of(), Set.of(), negated);
    }
    if (!(value instanceof Map<?, ?> given) || given.isEmpty()) {
      throw new MalformedPolicyException(
          "A principal must be \"*\" or an object such as {\"AWS\": \"ARN\"}.");
    }
    var names = new ArrayList<String>();
    var providers = new HashSet<String>();
    PolicyJson.object(value, "Principal")
        .forEach((type, each) -> {
          if (!TYPES.contains(type)) {
            throw new MalformedPolicyException(
                "The principal type %s is not supported. Use \"AWS\".".formatted(quote(type)));
          }
          var strings = PolicyJson.strings(each, type);
          if (type.equals("AWS")) {
            names.addAll(strings);
          } else if (type.equals("Federated")) {
            strings.stream().filter(PROVIDER.asMatchPredicate()).forEach(providers::add);
          }
        });
    return of(names, Set.copyOf(providers), negated);
  }

  private static PrincipalElement of(List<String> names, Set<String> providers, boolean negated) {
    var accounts = new HashSet<String>();
    var arns = new HashSet<String>();
    for (var name : names) {
      var account = ACCOUNT.matcher(name);
      if (account.matches()) {
        accounts.add(account.group(name.startsWith("arn:") ? 2 : 1));
      } else if (ARN.matcher(name).matches() && !name.contains("${")) {
        arns.add(name);
      } else if (!name.equals("*")) {
        throw new MalformedPolicyException(
            "Invalid principal in policy: %s. Use \"*\", an account, or the ARN of a user, role or role session without wildcards."
                .formatted(quote(name)));
      }
    }
    return new PrincipalElement(
        names.contains("*"), Set.copyOf(accounts), Set.copyOf(arns), providers, negated);
  }

  List<String> usersAndRoles() {
    return arns.stream().filter(arn -> arn.startsWith("arn:aws:iam:")).toList();
  }

  /** Whether the element can match a user or role session. */
  boolean canMatch() {
    return negated || everyone || !accounts.isEmpty() || !arns.isEmpty();
  }

  /** Whether a condition key is the subject or the audience of one of the providers. */
  boolean hasClaim(String key) {
    return providers.stream()
        .map(arn -> arn.substring(arn.indexOf('/') + 1))
        .anyMatch(
            name -> key.equalsIgnoreCase(name + ":sub") || key.equalsIgnoreCase(name + ":aud"));
  }

  /** An Allow must name the provider, so that a new issuer gets no role that trusts "*". */
  Match matchWebIdentity(PolicyPrincipal caller, boolean inDeny) {
    return providers.contains(caller.arn()) || (everyone && inDeny) ? Match.CALLER : Match.NONE;
  }

  /**
   * @param uniqueIds the IDs that the ARNs had when the policy was saved
   */
  Match match(PolicyPrincipal caller, Map<String, String> uniqueIds) {
    var roleArn = caller.roleArn();
    if (everyone) {
      // "*" must not give a session more than its session policies allow.
      var match = roleArn == null ? Match.CALLER : Match.ROLE;
      return negated ? Match.NONE : match;
    }
    boolean self =
        roleArn == null ? names(caller.arn(), caller, uniqueIds) : arns.contains(caller.arn());
    boolean role = roleArn != null && names(roleArn, caller, uniqueIds);
    if (negated) {
      // A session is exempt only if both the session and its role are listed.
      return self && (role || roleArn == null) ? Match.NONE : Match.CALLER;
    }
    if (self) {
      return Match.CALLER;
    }
    if (role) {
      return Match.ROLE;
    }
    return accounts.contains(caller.account()) ? Match.ACCOUNT : Match.NONE;
  }

  /** An ARN with a unique ID names its user or role even after a rename, and no other. */
  private boolean names(String currentArn, PolicyPrincipal caller, Map<String, String> uniqueIds) {
    for (var arn : arns) {
      var id = uniqueIds.get(arn);
      if (id == null ? arn.equals(currentArn) : id.equals(caller.uniqueId())) {
        return true;
      }
    }
    return false;
  }

  String describeMismatch(PolicyPrincipal caller) {
    if (negated) {
      return "NotPrincipal lists the caller";
    }
    return arns.contains(Objects.requireNonNullElse(caller.roleArn(), caller.arn()))
        ? "Principal names an earlier user or role with the caller's name; save the policy again"
        : "Principal does not name the caller";
  }
}
