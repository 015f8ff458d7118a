package dev.stator.router.security.iam.operation;

import static dev.stator.router.security.iam.operation.Operation.iam;
import static dev.stator.router.security.iam.operation.Parameters.POLICY_DOCUMENT;
import static dev.stator.router.security.iam.operation.PermissionRule.global;
import static dev.stator.router.security.identity.entity.EntityKind.GROUP;
import static dev.stator.router.security.identity.entity.EntityKind.USER;

import dev.stator.router.security.iam.query.Form;
import dev.stator.router.security.iam.query.ListPage;
import dev.stator.router.security.iam.query.Parameter;
import dev.stator.router.security.iam.query.Xml;
import dev.stator.router.security.identity.IdentityResolver;
import dev.stator.router.security.identity.entity.Entity;
import dev.stator.router.security.identity.entity.IamError;
import dev.stator.router.security.identity.entity.PolicyDocument;
import dev.stator.router.security.policy.AccessDecision;
import dev.stator.router.security.policy.AccessRequest;
import dev.stator.router.security.policy.NamedPolicy;
import dev.stator.router.security.policy.PolicyEvaluator;
import dev.stator.router.security.policy.PolicyKind;
import dev.stator.router.security.policy.PolicyPrincipal;
import dev.stator.router.security.policy.PolicySet;
import dev.stator.router.security.policy.condition.ConditionContext;
import dev.stator.router.security.policy.condition.ConditionKey;
import dev.stator.router.security.policy.condition.EvaluationBudget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Evaluates identity-based policies for given actions, resources and condition keys. */
final class Simulations {
  private static final int CASES_MAX = 1000;

  /**
   * Ends a page early. Each case has the budget of a real request, so that its result is the same.
   */
  private static final long STEPS_MAX = 50_000_000;

  private static final Parameter SOURCE_ARN =
      Parameter.text("PolicySourceArn", 20, 2048, "[!-~]+").asRequired();
  private static final String[] KEY_TYPES =
      Stream.of("string", "numeric", "boolean", "ip", "binary", "date")
          .flatMap(type -> Stream.of(type, type + "List"))
          .toArray(String[]::new);

  private record Case(int index, String action, String resource) {}

  private Simulations() {}

  static List<Operation> all() {
    return Stream.of(
            iam("SimulateCustomPolicy", global(), Simulations::custom),
            iam(
                "SimulatePrincipalPolicy",
                Simulations::onSource,
                Simulations::principal,
                SOURCE_ARN))
        .map(operation ->
            operation
                .paged()
                .with(
                    POLICY_DOCUMENT.named("PolicyInputList[]"),
                    Parameter.text("ActionNames[]", 3, 128, "[\\w-]+:\\w+"),
                    Parameter.text("ResourceArns[]", 1, 2048, "[!-~]+"),
                    Parameter.text("ContextEntries[].ContextKeyName", 5, 256, ".+"),
                    Parameter.text("ContextEntries[].ContextKeyValues[]", 0, 2048, ".*"),
                    Parameter.oneOf("ContextEntries[].ContextKeyType", KEY_TYPES)))
        .toList();
  }

  private static @Nullable Entity findSource(IamCall call) {
    var arn = call.form().text(SOURCE_ARN.name());
    var group = call.image().find(GROUP, arn.substring(arn.lastIndexOf('/') + 1));
    return group != null && group.arn().equals(arn) ? group : call.image().findPrincipal(arn);
  }

  private static List<PermissionRule.Permission> onSource(IamCall call, String action) {
    var source = findSource(call);
    var keys = PermissionRule.resourceKeys(source == null ? Map.of() : source.tags());
    return List.of(
        new PermissionRule.Permission(action, call.form().text(SOURCE_ARN.name()), keys, null));
  }

  private static void custom(IamCall call) {
    if (call.form().members("PolicyInputList").isEmpty()) {
      throw Parameter.violation("PolicyInputList", "not be null");
    }
    simulate(call, List.of(), Map.of());
  }

  private static void principal(IamCall call) {
    var source = findSource(call);
    if (source == null) {
      throw IamError.NO_SUCH_ENTITY.because(
          "No user, group or role has the ARN " + call.form().text(SOURCE_ARN.name()) + ".");
    }
    var keys = new HashMap<String, List<String>>();
    keys.put("aws:PrincipalAccount", List.of(source.account()));
    keys.put("aws:PrincipalArn", List.of(source.arn()));
    source.tags().forEach((key, value) -> keys.put("aws:PrincipalTag/" + key, List.of(value)));
    if (source.kind() == USER) {
      keys.put("aws:username", List.of(source.name()));
      keys.put("aws:userid", List.of(source.id()));
    }
    simulate(call, IdentityResolver.policies(call.image(), source), keys);
  }

  private static void simulate(
      IamCall call, List<NamedPolicy> stored, Map<String, List<String>> defaultKeys) {
    var form = call.form();
    var policies = new ArrayList<>(stored);
    var inputs = form.strings("PolicyInputList");
    for (String json : inputs) {
      var source = "PolicyInputList." + (policies.size() - stored.size() + 1);
      policies.add(
          new NamedPolicy(source, PolicyDocument.checked(json, PolicyKind.IDENTITY).policy()));
    }
    var set = new PolicySet(policies, List.of(), null);
    var context = context(form).orElse(ConditionContext.of(defaultKeys));
    // Identity-based policies have no Principal element, so the caller does not matter.
    var caller = new PolicyPrincipal(call.image().account(), "", null, "");
    long inputChars = inputs.stream().mapToLong(String::length).sum();
    var page = ListPage.of(form, cases(form), Simulations::sortKey);
    var results = new LinkedHashMap<Case, AccessDecision>();
    long steps = 0;
    for (var each : page.items()) {
      if (steps > STEPS_MAX) {
        page = new ListPage<>(List.copyOf(results.keySet()), sortKey(each));
        break;
      }
      var request = new AccessRequest(each.action(), each.resource(), caller, context);
      var budget = new EvaluationBudget();
      results.put(each, PolicyEvaluator.decide(request, set, budget));
      // The budget omits actions, because real ones are short.
      steps += budget.usedSteps() + inputChars * each.action().length() / 8;
    }
    page.write(
        call.out(),
        "EvaluationResults",
        (out, each) -> write(out, each, Objects.requireNonNull(results.get(each))));
  }

  private static String sortKey(Case simulated) {
    return String.format(Locale.ROOT, "%04d", simulated.index());
  }

  private static ConditionContext context(Form form) {
    var keys = new HashMap<String, List<String>>();
    for (var entry : form.members("ContextEntries")) {
      var name = entry.text("ContextKeyName");
      if (ConditionKey.find(name) == null) {
        throw IamError.INVALID_INPUT.because("Stator does not support the condition key " + name);
      }
      keys.put(name, entry.strings("ContextKeyValues"));
    }
    return ConditionContext.of(keys);
  }

  private static List<Case> cases(Form form) {
    var actions = form.strings("ActionNames");
    var given = form.strings("ResourceArns");
    var resources = given.isEmpty() ? List.of("*") : given;
    if (actions.isEmpty() || actions.size() * resources.size() > CASES_MAX) {
      throw IamError.INVALID_INPUT.because(
          "A simulation needs 1 to " + CASES_MAX + " combinations of action and resource.");
    }
    var cases = new ArrayList<Case>();
    for (String action : actions) {
      resources.forEach(resource -> cases.add(new Case(cases.size(), action, resource)));
    }
    return cases;
  }

  private static void write(Xml out, Case simulated, AccessDecision decision) {
    var outcome =
        switch (decision.outcome()) {
          case ALLOWED -> "allowed";
          case EXPLICIT_DENY -> "explicitDeny";
          case IMPLICIT_DENY -> "implicitDeny";
        };
    var source = decision.source();
    List<String> sources = source == null ? List.of() : List.of(source);
    out.value("EvalActionName", simulated.action())
        .value("EvalResourceName", simulated.resource())
        .value("EvalDecision", outcome)
        .list("MatchedStatements", sources, (xml, each) -> xml.value("SourcePolicyId", each));
  }
}
