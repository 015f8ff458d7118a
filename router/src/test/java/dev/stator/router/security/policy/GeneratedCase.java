package dev.stator.router.security.policy;

import dev.stator.router.security.policy.condition.ConditionContext;
import dev.stator.router.security.policy.condition.ConditionKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A request and its policies as JSON documents.
 *
 * @param session null if there is no session policy
 * @param resourcePolicy null if there is none; the trust policy for sts:AssumeRole
 */
record GeneratedCase(
    String action,
    String resource,
    PolicyPrincipal principal,
    Map<String, List<String>> keys,
    String identity,
    String session,
    String resourcePolicy) {
  AccessRequest request() {
    return new AccessRequest(action, resource, principal, ConditionContext.of(keys));
  }

  PolicyKind resourceKind() {
    return action.startsWith("sts:") ? PolicyKind.TRUST : PolicyKind.RESOURCE;
  }

  PolicySet policies() {
    return new PolicySet(
        List.of(parse(identity, PolicyKind.IDENTITY)),
        session == null ? List.of() : List.of(parse(session, PolicyKind.IDENTITY)),
        resourcePolicy == null ? null : parse(resourcePolicy, resourceKind()));
  }

  private static NamedPolicy parse(String document, PolicyKind kind) {
    return new NamedPolicy(kind.name(), Policy.parseStored(document, kind));
  }

  /** Returns one line for simulate.mjs. No generated text needs escaping. */
  String json() {
    var context =
        keys.entrySet().stream().map(GeneratedCase::member).collect(Collectors.joining(","));
    return Policies.json(
            "{'action':'%s','resource':'%s','principal':'%s','account':'%s','keys':{%s},'identity':%s,'session':%s,'resourcePolicy':%s}")
        .formatted(
            action,
            resource,
            principal.arn(),
            principal.account(),
            context,
            identity,
            session,
            resourcePolicy);
  }

  private static String member(Map.Entry<String, List<String>> key) {
    var values = key.getValue().stream().collect(Collectors.joining("\",\"", "\"", "\""));
    return "\""
        + key.getKey()
        + "\":"
        + (ConditionKey.find(key.getKey()).multivalued() ? "[" + values + "]" : values);
  }
}
