package dev.stator.api.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;

/** Evaluates a namespace's NetworkPolicies for connections between its pods, given their labels. */
final class NetworkPolicies {
  private final JsonNode policies;

  NetworkPolicies(Namespace namespace) throws IOException {
    String json = namespace.shell("kubectl get networkpolicies -o json");
    policies = new ObjectMapper().readTree(json).path("items");
    policies.forEach(
        policy -> assertEquals("[\"Ingress\"]", policy.at("/spec/policyTypes").toString()));
  }

  boolean allow(JsonNode source, JsonNode target, int port) {
    var selecting =
        policies
            .valueStream()
            .filter(policy -> selects(policy.at("/spec/podSelector"), target))
            .toList();
    return selecting.isEmpty()
        || selecting.stream()
            .flatMap(policy -> policy.at("/spec/ingress").valueStream())
            .anyMatch(rule -> hasPort(rule, port) && hasPeer(rule, source));
  }

  private static boolean hasPort(JsonNode rule, int port) {
    return rule.path("ports").isEmpty()
        || rule.path("ports").valueStream().anyMatch(each -> each.path("port").asInt() == port);
  }

  private static boolean hasPeer(JsonNode rule, JsonNode source) {
    for (var peer : rule.path("from")) {
      assertFalse(peer.has("ipBlock") || !peer.path("namespaceSelector").isEmpty(), "unsupported");
      if (selects(peer.path("podSelector"), source)) {
        return true;
      }
    }
    return rule.path("from").isEmpty();
  }

  private static boolean selects(JsonNode selector, JsonNode labels) {
    assertFalse(selector.has("matchExpressions"), "unsupported");
    return selector
        .path("matchLabels")
        .propertyStream()
        .allMatch(label -> label.getValue().equals(labels.get(label.getKey())));
  }
}
