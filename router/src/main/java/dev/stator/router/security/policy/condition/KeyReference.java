package dev.stator.router.security.policy.condition;

import static dev.stator.router.security.policy.condition.PolicyText.quote;

import java.util.List;

/** A condition key as a policy names it, with the tag key if it has one. */
record KeyReference(ConditionKey key, String tagKey) {
  /**
   * @param use "condition key" or "policy variable", for the error
   */
  static KeyReference parse(String name, String use) {
    var key = ConditionKey.find(name);
    if (key == null) {
      throw new InvalidValueException(
          "The %s %s is not supported. See docs/reference/policy-language.md for the supported keys."
              .formatted(use, quote(name)));
    }
    if (name.contains("${")) {
      throw new InvalidValueException(
          "The name of the %s %s cannot contain a policy variable.".formatted(use, quote(name)));
    }
    return new KeyReference(key, name.substring(key.keyName().length()));
  }

  List<String> values(ConditionContext context) {
    return context.values(key, tagKey);
  }

  @Override
  public String toString() {
    return key.keyName() + tagKey;
  }
}
