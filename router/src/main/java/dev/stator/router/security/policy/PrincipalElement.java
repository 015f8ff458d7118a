package dev.stator.router.security.policy;

import static dev.stator.router.security.policy.condition.PolicyText.quote;

import dev.stator.router.security.policy.condition.Wildcard;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A Principal or NotPrincipal element. No caller is an AWS service, a canonical user or a SAML
 * user, so those principals match nobody.
 *
 * <p>An Allow must name its callers exactly. A Deny also applies to the callers that an invalid
 * principal can mean, because earlier releases stored such policies.
 *
 * @param arns users, roles and role sessions
 * @param providers the ARNs of OpenID Connect providers
 * @param deniedProviders in a Deny, patterns for the normalized names of providers
 * @param invalid in a Deny, the principals that are not valid for their type
 * @param hasAwsType whether it is "*" or has the type "AWS"
 */
record PrincipalElement(
    boolean everyone,
    Set<String> accounts,
    Set<String> arns,
    Set<String> providers,
    List<Wildcard> deniedProviders,
    List<String> invalid,
    boolean hasAwsType,
    boolean negated) {
  private static final List<String> TYPES = List.of("AWS", "Service", "Federated", "CanonicalUser");
  private static final Pattern ACCOUNT = Pattern.compile("(\\d{12})|arn:aws:iam::(\\d{12}):root");
  private static final Pattern PROVIDER = Pattern.compile("arn:aws:iam::\\d{12}:oidc-provider/.+");
  private static final Pattern VALID_FEDERATED =
      Pattern.compile(
          "arn:aws:iam::\\d{12}:(oidc|saml)-provider/(?!https?://)[!-~&&[^*?$]]+"
              + "|accounts\\.google\\.com|cognito-identity\\.amazonaws\\.com"
              + "|graph\\.facebook\\.com|www\\.amazon\\.com");
  private static final Pattern VALID_SERVICE =
      Pattern.compile("[a-z0-9.-]+\\.(amazonaws\\.com(\\.cn)?|amazon\\.com|aws(\\.internal)?)");
  private static final Pattern VALID_CANONICAL_USER = Pattern.compile("\\p{XDigit}{64,}");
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

  static PrincipalElement parse(Object value, boolean negated, boolean denies) {
    var given = value.equals("*") ? Map.of("AWS", "*") : value;
    if (!(given instanceof Map<?, ?> map) || map.isEmpty()) {
      throw new MalformedPolicyException(
          "A principal must be \"*\" or an object such as {\"AWS\": \"ARN\"}.");
    }
    var parts = new Parts();
    PolicyJson.object(given, "Principal")
        .forEach((type, each) -> {
          if (!TYPES.contains(type)) {
            throw new MalformedPolicyException(
                "The principal type %s is not supported. Use \"AWS\".".formatted(quote(type)));
          }
          for (String name : PolicyJson.strings(each, type)) {
            parts.add(type, name);
            if (denies && !negated && !type.equals("AWS")) {
              parts.addDenied(type, name);
            }
          }
        });
    return new PrincipalElement(
        parts.everyone,
        Set.copyOf(parts.accounts),
        Set.copyOf(parts.arns),
        Set.copyOf(parts.providers),
        List.copyOf(parts.deniedProviders),
        List.copyOf(parts.invalid),
        map.containsKey("AWS"),
        negated);
  }

  /** Collects the principals of one element. */
  private static final class Parts {
    boolean everyone;
    final Set<String> accounts = new HashSet<>();
    final Set<String> arns = new HashSet<>();
    final Set<String> providers = new HashSet<>();
    final List<Wildcard> deniedProviders = new ArrayList<>();
    final List<String> invalid = new ArrayList<>();

    void add(String type, String name) {
      if (type.equals("Federated") && PROVIDER.matcher(name).matches()) {
        providers.add(name);
      } else if (type.equals("AWS") && name.equals("*")) {
        everyone = true;
      } else if (type.equals("AWS") && !addAccountOrArn(name)) {
        throw new MalformedPolicyException(
            "Invalid principal in policy: %s. Use \"*\", an account, or the ARN of a user, role or role session without wildcards."
                .formatted(quote(name)));
      }
    }

    void addDenied(String type, String name) {
      var valid =
          switch (type) {
            case "Federated" -> VALID_FEDERATED;
            case "Service" -> VALID_SERVICE;
            default -> VALID_CANONICAL_USER;
          };
      if (!valid.matcher(name).matches()) {
        invalid.add(quote(type) + ":" + quote(name));
      }
      boolean provider = type.equals("Federated") || PROVIDER.matcher(name).matches();
      if (!addAccountOrArn(name) && provider && !name.contains(":saml-provider/")) {
        String pattern = ProviderNames.normalize(name);
        deniedProviders.add(Wildcard.of(pattern.isEmpty() ? "*" : pattern));
      }
    }

    private boolean addAccountOrArn(String name) {
      var account = ACCOUNT.matcher(name);
      if (account.matches()) {
        accounts.add(account.group(name.startsWith("arn:") ? 2 : 1));
      } else if (ARN.matcher(name).matches() && !name.contains("${")) {
        arns.add(name);
      } else {
        return false;
      }
      return true;
    }
  }

  List<String> usersAndRoles() {
    return arns.stream().filter(arn -> arn.startsWith("arn:aws:iam:")).toList();
  }

  /** Whether the element names users or role sessions as IAM defines it. */
  boolean canMatch() {
    return negated || hasAwsType;
  }

  /** Whether the other principal types can match a caller in this kind of policy. */
  boolean otherTypesCanMatch(PolicyKind kind) {
    return !deniedProviders.isEmpty()
        || !accounts.isEmpty()
        || !arns.isEmpty()
        || (kind == PolicyKind.TRUST && !providers.isEmpty());
  }

  /** Whether a condition key is a supported claim of one of the providers. */
  boolean hasClaim(String key) {
    String provider = ProviderNames.ofClaimKey(key);
    return provider != null
        && (deniesProvider(provider)
            || providers.stream().map(ProviderNames::ofArn).anyMatch(provider::equalsIgnoreCase));
  }

  /** An Allow must name the provider, so that a new issuer gets no role that trusts "*". */
  Match matchWebIdentity(PolicyPrincipal caller, boolean inDeny) {
    boolean named =
        inDeny ? everyone || deniesProvider(caller.arn()) : providers.contains(caller.arn());
    return named ? Match.CALLER : Match.NONE;
  }

  private boolean deniesProvider(String provider) {
    return deniedProviders.stream()
        .anyMatch(pattern -> pattern.matches(ProviderNames.normalize(provider)));
  }

  /** Matches a user or role session. */
  Match match(PolicyPrincipal caller, Policy policy, boolean inDeny) {
    var roleArn = caller.roleArn();
    if (everyone) {
      // "*" must not give a session more than its session policies allow.
      var match = roleArn == null ? Match.CALLER : Match.ROLE;
      return negated ? Match.NONE : match;
    }
    if (inDeny && !negated && deniesByName(caller, policy.kind())) {
      return Match.CALLER;
    }
    var uniqueIds = policy.principalIds();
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

  /**
   * A Deny also applies to a later user or role with the same name. A session does not record its
   * provider, so in a resource-based policy a provider stands for the roles that trust it.
   */
  private boolean deniesByName(PolicyPrincipal caller, PolicyKind kind) {
    return arns.contains(Objects.requireNonNullElse(caller.roleArn(), caller.arn()))
        || (kind == PolicyKind.RESOURCE
            && caller.trustedProviders().stream().anyMatch(this::deniesProvider));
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
