package dev.stator.client.operate.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.operate.kubernetes.Workloads.State;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The live objects of a release that {@link UpgradeCheck} compares with a new revision.
 *
 * @param values the permanent values by name. A value is absent if no object shows it, and has
 *     several entries if the routers of an earlier chart disagree
 */
record InstalledRelease(
    Map<String, Set<String>> values, List<JsonNode> statefulSets, List<JsonNode> claims) {
  private static final Map<String, Pattern> ROUTER_ARGUMENTS =
      Map.of(
          "account", Pattern.compile("--account=([0-9]+)"),
          "region", Pattern.compile("--region=([a-z0-9-]+)"),
          "fullnameOverride", Pattern.compile("--control-plane=([^.]+)-control-plane-0\\..*"),
          "clusterDomain", Pattern.compile("--control-plane=(?:[^.]+\\.){3}svc\\.([^:]+):.*"));

  static InstalledRelease read(KubernetesApi api, ReleaseOption release)
      throws IOException, InterruptedException {
    String servers = release.selector(Workloads.CONTROL_PLANE, Workloads.STORAGE_NODE);
    return new InstalledRelease(
        readValues(api, release),
        api.list("statefulsets", servers),
        api.list(Workloads.CLAIMS, servers));
  }

  /** Charts before 0.5.0 have no ConfigMap, so their values are read from the routers. */
  private static Map<String, Set<String>> readValues(KubernetesApi api, ReleaseOption release)
      throws IOException, InterruptedException {
    var values = new TreeMap<String, Set<String>>();
    for (var map : api.list("configmaps", release.selector("permanent-values"))) {
      map.path("data").forEachEntry((name, value) -> add(values, name, value.asText()));
    }
    if (values.isEmpty()) {
      for (var spec : routerSpecs(api, release.selector(Workloads.ROUTER))) {
        addRouterValues(values, spec);
      }
    }
    return values;
  }

  /** Prefers ready pods: after a failed upgrade, the Deployments have the wrong values. */
  private static List<JsonNode> routerSpecs(KubernetesApi api, String selector)
      throws IOException, InterruptedException {
    var ready =
        api.list("pods", selector).stream()
            .filter(pod -> Workloads.state(pod) == State.READY)
            .map(pod -> pod.path("spec"))
            .toList();
    return ready.isEmpty()
        ? api.list("deployments", selector).stream()
            .map(deployment -> deployment.at("/spec/template/spec"))
            .toList()
        : ready;
  }

  private static void addRouterValues(Map<String, Set<String>> values, JsonNode podSpec) {
    var arguments =
        podSpec
            .path("containers")
            .valueStream()
            .filter(container -> container.path("name").asText().equals("stator"))
            .flatMap(container -> container.path("args").valueStream())
            .map(JsonNode::asText)
            .toList();
    add(values, "security.enabled", String.valueOf(!arguments.contains("--insecure")));
    for (String argument : arguments) {
      ROUTER_ARGUMENTS.forEach((name, pattern) -> {
        var matcher = pattern.matcher(argument);
        if (matcher.matches()) {
          add(values, name, matcher.group(1));
        }
      });
    }
  }

  private static void add(Map<String, Set<String>> values, String name, String value) {
    values.computeIfAbsent(name, _ -> new TreeSet<>()).add(value);
  }
}
