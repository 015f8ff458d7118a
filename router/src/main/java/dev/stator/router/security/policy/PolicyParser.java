package dev.stator.router.security.policy;

import static dev.stator.router.security.policy.condition.PolicyText.quote;

import dev.stator.router.security.policy.condition.ConditionOperator;
import dev.stator.router.security.policy.condition.InvalidValueException;
import dev.stator.router.security.policy.condition.PolicyCondition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks a policy's structure and compiles its statements. */
final class PolicyParser {
  private static final String CURRENT_VERSION = "2012-10-17";
  static final String FIRST_VERSION = "2008-10-17";

  /** The elements of a policy and of a statement, in canonical order. */
  static final List<String> POLICY_ELEMENTS = List.of("Version", "Id", "Statement");

  static final List<String> STATEMENT_ELEMENTS =
      List.of(
          "Sid",
          "Effect",
          "Principal",
          "NotPrincipal",
          "Action",
          "NotAction",
          "Resource",
          "NotResource",
          "Condition");
  private static final Pattern IAM_SID = Pattern.compile("[0-9A-Za-z]*");
  private static final Pattern RESOURCE_SID = Pattern.compile("\\P{C}*");

  private final PolicyKind kind;
  private final boolean variables;
  private final Set<String> sids = new HashSet<>();

  /** The value of an element such as Action, or of its negation such as NotAction. */
  private record Element(String name, Object value) {
    boolean negated() {
      return name.startsWith("Not");
    }

    List<String> strings() {
      return PolicyJson.strings(value, name);
    }
  }

  private PolicyParser(PolicyKind kind, boolean variables) {
    this.kind = kind;
    this.variables = variables;
  }

  static List<PolicyStatement> parse(String json, PolicyKind kind) {
    var policy = PolicyJson.object(PolicyJson.read(json), "The policy");
    checkElements(policy, POLICY_ELEMENTS);
    PolicyJson.string(policy.getOrDefault("Id", ""), "Id");
    var version = PolicyJson.string(policy.getOrDefault("Version", FIRST_VERSION), "Version");
    if (!version.equals(CURRENT_VERSION) && !version.equals(FIRST_VERSION)) {
      throw new MalformedPolicyException(
          "Version %s is not supported. Use \"%s\".".formatted(quote(version), CURRENT_VERSION));
    }
    var given = PolicyJson.oneOrMany(policy.getOrDefault("Statement", List.of()));
    if (given.isEmpty()) {
      throw new MalformedPolicyException("The policy must have at least one Statement.");
    }
    var parser = new PolicyParser(kind, version.equals(CURRENT_VERSION));
    var statements = new ArrayList<PolicyStatement>();
    for (var each : given) {
      int position = statements.size() + 1;
      try {
        statements.add(parser.statement(PolicyJson.object(each, "A statement"), position));
      } catch (MalformedPolicyException | InvalidValueException e) {
        throw new MalformedPolicyException("Statement " + position + ": " + e.getMessage());
      }
    }
    return List.copyOf(statements);
  }

  private PolicyStatement statement(Map<String, Object> members, int position) {
    checkElements(members, STATEMENT_ELEMENTS);
    var name = name(members, position);
    boolean denies = denies(members);
    var action = required(members, "Action");
    var actions = ActionElement.parse(action.strings(), action.negated());
    if (kind == PolicyKind.TRUST) {
      actions.requireService("sts");
    }
    var principals = principals(members, denies);
    var resource = resource(members);
    boolean concernsStator =
        actions.canMatch()
            && (resource == null
                || ResourceElement.parse(resource.strings(), resource.negated(), false).canMatch());
    boolean relevant = concernsStator && (principals == null || principals.canMatch());
    // A statement that can never match may use the keys and variables of other AWS services.
    var resources =
        resource == null
            ? ResourceElement.ANY
            : ResourceElement.parse(resource.strings(), resource.negated(), variables && relevant);
    var block = members.getOrDefault("Condition", Map.of());
    var statement =
        new PolicyStatement(
            name, denies, relevant, actions, resources, principals, conditions(block, relevant));
    if (!relevant && concernsStator && principals != null && principals.otherTypesCanMatch(kind)) {
      return federatedStatement(statement, principals, resource, block);
    }
    return !relevant
            && kind == PolicyKind.IDENTITY
            && resource != null
            && actions.canMatchCalledAction()
            && resources.canMatchCalledService()
        ? calledServiceStatement(statement, resource, block)
        : statement;
  }

  /**
   * Activates a statement that concerns only S3 or Kinesis. Stored policies may use any of their
   * keys, so an unsupported one is not an error: an Allow then grants nothing, and a Deny applies
   * without the element that has it.
   */
  private PolicyStatement calledServiceStatement(
      PolicyStatement ignored, Element resource, Object block) {
    var resources = ResourceElement.OF_CALLED_SERVICES;
    List<PolicyCondition> conditions = List.of();
    try {
      resources = ResourceElement.parse(resource.strings(), resource.negated(), variables);
      conditions = conditions(block, true);
    } catch (InvalidValueException | MalformedPolicyException e) {
      if (!ignored.denies()) {
        return ignored;
      }
    }
    return new PolicyStatement(
        ignored.name(), ignored.denies(), true, ignored.actions(), resources, null, conditions);
  }

  /**
   * Activates a statement without "AWS" principals. Stored policies may use any claim, so an
   * unsupported key is not an error: an Allow then grants nothing, and a Deny applies without the
   * element that has it.
   */
  private PolicyStatement federatedStatement(
      PolicyStatement ignored,
      PrincipalElement principals,
      @Nullable Element resource,
      Object block) {
    var resources = ResourceElement.ANY;
    List<PolicyCondition> conditions = List.of();
    try {
      if (resource != null) {
        resources = ResourceElement.parse(resource.strings(), resource.negated(), variables);
      }
      conditions = conditions(block, true, key -> resource == null && principals.hasClaim(key));
    } catch (InvalidValueException e) {
      if (!ignored.denies()) {
        return ignored;
      }
    }
    return new PolicyStatement(
        ignored.name(),
        ignored.denies(),
        true,
        ignored.actions(),
        resources,
        principals,
        conditions);
  }

  private String name(Map<String, Object> members, int position) {
    var sid = PolicyJson.string(members.getOrDefault("Sid", ""), "Sid");
    boolean resource = kind == PolicyKind.RESOURCE;
    if (!(resource ? RESOURCE_SID : IAM_SID).matcher(sid).matches()) {
      throw new MalformedPolicyException(
          "Sid %s may contain only %s."
              .formatted(quote(sid), resource ? "printable characters" : "letters and digits"));
    }
    if (!sid.isEmpty() && !sids.add(sid)) {
      throw new MalformedPolicyException("Sid " + quote(sid) + " is used twice.");
    }
    return sid.isEmpty() ? "#" + position : sid;
  }

  private static boolean denies(Map<String, Object> members) {
    var effect = members.get("Effect");
    if (effect == null) {
      throw new MalformedPolicyException("Missing required field Effect.");
    }
    var text = PolicyJson.string(effect, "Effect");
    return switch (text) {
      case "Allow" -> false;
      case "Deny" -> true;
      default ->
          throw new MalformedPolicyException(
              "Effect must be \"Allow\" or \"Deny\", not " + quote(text) + ".");
    };
  }

  private @Nullable PrincipalElement principals(Map<String, Object> members, boolean denies) {
    if (kind == PolicyKind.IDENTITY) {
      prohibit(members, "Principal", "an identity-based policy");
      return null;
    }
    var principal = required(members, "Principal");
    if (principal.negated() && (kind == PolicyKind.TRUST || !denies)) {
      throw new MalformedPolicyException(
          "NotPrincipal is allowed only with \"Effect\": \"Deny\" in a resource-based policy.");
    }
    return PrincipalElement.parse(principal.value(), principal.negated(), denies);
  }

  private @Nullable Element resource(Map<String, Object> members) {
    if (kind == PolicyKind.TRUST) {
      prohibit(members, "Resource", "a trust policy");
      return null;
    }
    return required(members, "Resource");
  }

  private List<PolicyCondition> conditions(Object block, boolean relevant) {
    return conditions(block, relevant, _ -> false);
  }

  private List<PolicyCondition> conditions(
      Object block, boolean relevant, Predicate<String> isClaim) {
    var conditions = new ArrayList<PolicyCondition>();
    PolicyJson.object(block, "Condition")
        .forEach((operatorName, keys) -> {
          var operator = ConditionOperator.parse(operatorName);
          PolicyJson.object(keys, operatorName)
              .forEach((key, value) -> {
                var values =
                    PolicyJson.oneOrMany(value).stream()
                        .map(each -> conditionValue(each, key))
                        .toList();
                if (relevant) {
                  conditions.add(
                      isClaim.test(key)
                          ? PolicyCondition.onClaim(operator, claimKey(key), values, variables)
                          : PolicyCondition.parse(operator, key, values, variables));
                }
              });
        });
    return List.copyOf(conditions);
  }

  private static String claimKey(String key) {
    int colon = key.lastIndexOf(':');
    return ProviderNames.claimKey(key.substring(0, colon), key.substring(colon + 1));
  }

  private static String conditionValue(Object value, String key) {
    return value instanceof PolicyJson.Literal(var text)
        ? text
        : PolicyJson.string(value, "Each value of " + quote(key));
  }

  private static Element required(Map<String, Object> members, String name) {
    var plain = members.get(name);
    var negated = members.get("Not" + name);
    if (plain != null && negated != null) {
      throw new MalformedPolicyException("Use either %s or Not%s, not both.".formatted(name, name));
    }
    if (plain != null) {
      return new Element(name, plain);
    }
    if (negated != null) {
      return new Element("Not" + name, negated);
    }
    throw new MalformedPolicyException("Missing required field " + name + ".");
  }

  private static void prohibit(Map<String, Object> members, String name, String where) {
    for (var each : List.of(name, "Not" + name)) {
      if (members.containsKey(each)) {
        throw new MalformedPolicyException(each + " is not allowed in " + where + ".");
      }
    }
  }

  private static void checkElements(Map<String, Object> members, List<String> known) {
    for (var name : members.keySet()) {
      if (!known.contains(name)) {
        throw new MalformedPolicyException(
            "The element %s is not supported here. Use %s."
                .formatted(quote(name), String.join(", ", known)));
      }
    }
  }
}
