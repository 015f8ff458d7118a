package dev.stator.router.security.policy.condition;

import static dev.stator.router.security.policy.condition.PolicyText.quote;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** One operator applied to one condition key. */
public final class PolicyCondition {
  private static final int VALUES_SHOWN_MAX = 10;
  private static final long LOOKUP_STEPS = 16;

  private final ConditionOperator operator;
  private final KeyReference key;
  private final List<String> values;

  /** The values that need no matcher. A long list of attribute names costs one lookup. */
  private final Set<String> literals;

  private final List<Comparison.Matcher> matchers;
  private final Set<ConditionKey> keys;

  private PolicyCondition(
      ConditionOperator operator, KeyReference key, List<String> values, boolean variables) {
    this.operator = operator;
    this.key = key;
    this.values = values;
    var comparison = operator.comparison();
    this.literals = values.stream().filter(comparison::isLiteral).collect(Collectors.toSet());
    this.matchers =
        values.stream()
            .filter(value -> !comparison.isLiteral(value))
            .map(value -> comparison.compile(value, variables))
            .toList();
    this.keys = EnumSet.of(key.key());
    keys.addAll(Template.keysIn(values, variables));
  }

  public static PolicyCondition parse(
      ConditionOperator operator, String keyName, List<String> values, boolean variables) {
    var key = KeyReference.parse(keyName, "condition key");
    try {
      return new PolicyCondition(operator, key, values, variables);
    } catch (InvalidValueException e) {
      throw new InvalidValueException(
          operator.name() + " on " + quote(keyName) + ": " + e.getMessage());
    }
  }

  /** Returns a condition on a claim of a web identity token, such as {@code example.com:sub}. */
  public static PolicyCondition onClaim(
      ConditionOperator operator, String keyName, List<String> values, boolean variables) {
    var key = new KeyReference(ConditionKey.WEB_IDENTITY_CLAIM, keyName);
    return new PolicyCondition(operator, key, values, variables);
  }

  /** Returns the key that the operator is applied to. */
  public ConditionKey key() {
    return key.key();
  }

  /** Whether only specific callers can meet the condition, by AWS's rules for public access. */
  public boolean restrictsCallers() {
    if (operator.negated()
        || operator.holdsWithoutKey()
        || operator.comparison() == Comparison.NULL) {
      return false;
    }
    return switch (key()) {
      case PRINCIPAL_ACCOUNT, PRINCIPAL_ARN, USER_ID ->
          values.stream()
              .noneMatch(
                  value -> value.contains("*") || value.contains("?") || value.contains("${"));
      case PRINCIPAL_IS_AWS_SERVICE -> values.stream().allMatch("true"::equalsIgnoreCase);
      default -> false;
    };
  }

  /** Whether the condition admits only some values of a claim, by IAM's rule for shared issuers. */
  public boolean restrictsClaim(String keyName) {
    boolean comparesText =
        switch (operator.comparison()) {
          case STRING_EQUALS, STRING_EQUALS_IGNORE_CASE, STRING_LIKE -> !operator.negated();
          default -> false;
        };
    return comparesText
        && key.toString().equalsIgnoreCase(keyName)
        && values.stream().noneMatch(value -> value.chars().allMatch(c -> c == '*' || c == '?'));
  }

  /** Whether the condition depends only on the caller, and does not require a specific one. */
  public boolean mayHoldForUnknownCallers() {
    return switch (key()) {
      case PRINCIPAL_ACCOUNT, PRINCIPAL_ARN, USER_ID, PRINCIPAL_IS_AWS_SERVICE ->
          !restrictsCallers();
      default -> false;
    };
  }

  /** Returns the keys that the result depends on, including variables. */
  public Set<ConditionKey> keys() {
    return keys;
  }

  /**
   * AWS does not define the result of an operator without ForAllValues or ForAnyValue on several
   * values. The stricter reading is used: an Allow needs all values to match, a Deny only one.
   */
  public boolean holds(ConditionContext context, boolean inDeny) {
    var actual = key.values(context);
    context.spend(LOOKUP_STEPS * actual.size());
    if (operator.comparison() == Comparison.NULL) {
      return matches(Boolean.toString(actual.isEmpty()), context);
    }
    if (actual.isEmpty()) {
      return operator.holdsWithoutKey();
    }
    boolean any =
        switch (operator.quantifier()) {
          case NONE -> inDeny;
          case ALL -> false;
          case ANY -> true;
        };
    for (var value : actual) {
      if (matches(value, context) == any) {
        return any;
      }
    }
    return !any;
  }

  private boolean matches(String actual, ConditionContext context) {
    if (literals.contains(actual)) {
      context.spend(actual.length());
      return !operator.negated();
    }
    long steps = operator.comparison().steps(actual);
    for (var matcher : matchers) {
      context.spend(steps);
      if (matcher.matches(actual, context)) {
        return !operator.negated();
      }
    }
    return operator.negated();
  }

  public String describeFailure(ConditionContext context) {
    var actual = key.values(context);
    return "the condition %s on %s with %s is false: the request %s"
        .formatted(
            operator.name(),
            quote(key.toString()),
            shown(values),
            actual.isEmpty() ? "does not have this key" : "has " + shown(actual));
  }

  private static String shown(List<String> texts) {
    return texts.stream()
        .limit(VALUES_SHOWN_MAX)
        .map(PolicyText::quote)
        .collect(Collectors.joining(", ", "[", texts.size() > VALUES_SHOWN_MAX ? ", ...]" : "]"));
  }
}
