package dev.stator.router.security.policy.condition;

import static dev.stator.router.security.policy.condition.PolicyText.quote;

/** A condition operator, such as {@code ForAllValues:StringNotLikeIfExists}, in its parts. */
public record ConditionOperator(
    String name, Quantifier quantifier, Comparison comparison, boolean negated, boolean ifExists) {
  private static final String FOR_ALL = "ForAllValues:";
  private static final String FOR_ANY = "ForAnyValue:";
  private static final String IF_EXISTS = "IfExists";

  /** How many of the request's values must match. */
  enum Quantifier {
    NONE,
    ALL,
    ANY
  }

  public static ConditionOperator parse(String name) {
    var quantifier = Quantifier.NONE;
    var base = name;
    if (name.startsWith(FOR_ALL)) {
      quantifier = Quantifier.ALL;
      base = name.substring(FOR_ALL.length());
    } else if (name.startsWith(FOR_ANY)) {
      quantifier = Quantifier.ANY;
      base = name.substring(FOR_ANY.length());
    }
    boolean ifExists = base.endsWith(IF_EXISTS);
    if (ifExists) {
      base = base.substring(0, base.length() - IF_EXISTS.length());
    }
    for (var comparison : Comparison.values()) {
      boolean negated = base.equals(comparison.negatedOperator);
      // Null takes no prefix or suffix.
      if (negated || comparison.operator.equals(comparison == Comparison.NULL ? name : base)) {
        return new ConditionOperator(name, quantifier, comparison, negated, ifExists);
      }
    }
    throw new InvalidValueException(
        "The condition operator %s is not supported. See docs/reference/policy-language.md for the operators."
            .formatted(quote(name)));
  }

  /** Returns the result for a request without the key. IfExists has no effect on ForAnyValue. */
  boolean holdsWithoutKey() {
    return switch (quantifier) {
      case NONE -> ifExists || negated;
      case ALL -> true;
      case ANY -> false;
    };
  }
}
