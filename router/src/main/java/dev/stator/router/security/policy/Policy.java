package dev.stator.router.security.policy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A parsed, validated policy. Immutable. */
public final class Policy {
  /** The largest document that IAM's API accepts. Callers apply their own smaller quotas. */
  private static final int CHARS_MAX = 131_072;

  private final String text;
  private final PolicyKind kind;
  private final List<PolicyStatement> statements;
  private final Map<String, String> principalIds;

  private Policy(
      String text,
      PolicyKind kind,
      List<PolicyStatement> statements,
      Map<String, String> principalIds) {
    this.text = text;
    this.kind = kind;
    this.statements = statements;
    this.principalIds = principalIds;
  }

  /**
   * Parses a new policy.
   *
   * @throws MalformedPolicyException if it is invalid or unsafe, or uses an unsupported feature
   */
  public static Policy parse(String json, PolicyKind kind) {
    var policy = compile(json, kind);
    var problems = policy.problems();
    if (!problems.isEmpty()) {
      throw new MalformedPolicyException(problems.getFirst());
    }
    return policy;
  }

  private static Policy compile(String json, PolicyKind kind) {
    if (json.length() > CHARS_MAX) {
      throw new MalformedPolicyException("The policy is longer than " + CHARS_MAX + " characters.");
    }
    return new Policy(json, kind, PolicyParser.parse(json, kind), Map.of());
  }

  /**
   * Parses a policy that was validated when it was saved. If this release cannot read it, for
   * example because a newer router saved it, the result denies everything.
   */
  public static Policy parseStored(String json, PolicyKind kind) {
    try {
      return compile(json, kind);
    } catch (MalformedPolicyException e) {
      return new Policy(json, kind, List.of(PolicyStatement.denyAll("UnreadablePolicy")), Map.of());
    }
  }

  /** Returns the document as it was given. */
  public String text() {
    return text;
  }

  public PolicyKind kind() {
    return kind;
  }

  /** Returns the reasons why the policy is unsafe. Only a stored policy can have any. */
  public List<String> problems() {
    return PolicySafety.problems(statements, kind);
  }

  /** Returns the ARNs of the OpenID Connect providers in Allow statements. */
  public Set<String> trustedProviders() {
    var arns = new TreeSet<String>();
    for (var statement : statements) {
      var principals = statement.principals();
      if (principals != null && !statement.denies()) {
        arns.addAll(principals.providers());
      }
    }
    return arns;
  }

  /** Returns the actions in Action and NotAction elements as they are written, in order. */
  public List<String> actions() {
    return statements.stream().flatMap(each -> each.actions().names().stream()).distinct().toList();
  }

  /** Whether a statement allows an unbounded set of callers, and no Deny statement may bound it. */
  public boolean grantsPublicAccess() {
    return statements.stream().anyMatch(PolicyStatement::grantsPublicAccess)
        && statements.stream().noneMatch(PolicyStatement::mayDenyPublicAccess);
  }

  /** Returns the ARNs of the users and roles in Principal and NotPrincipal elements, sorted. */
  public Set<String> principalArns() {
    var arns = new TreeSet<String>();
    for (var statement : statements) {
      var principals = statement.principals();
      if (principals != null) {
        arns.addAll(principals.usersAndRoles());
      }
    }
    return arns;
  }

  /**
   * Returns this policy with its principals bound to unique IDs, so that it allows nothing to a
   * later user or role with the same name. An ARN without an ID matches by name.
   */
  public Policy boundTo(Map<String, String> uniqueIdsByArn) {
    return new Policy(text, kind, statements, Map.copyOf(uniqueIdsByArn));
  }

  List<PolicyStatement> statements() {
    return statements;
  }

  Map<String, String> principalIds() {
    return principalIds;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Policy that
        && text.equals(that.text)
        && kind == that.kind
        && principalIds.equals(that.principalIds);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }
}
