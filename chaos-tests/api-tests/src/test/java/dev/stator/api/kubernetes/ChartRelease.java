package dev.stator.api.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;

/** The release {@code stator} of the chart, with the trial sizes, in a namespace of its own. */
final class ChartRelease {
  static final Path CHART = Checkout.ROOT.resolve("deploy/helm/stator");
  static final Path EXAMPLES = Checkout.ROOT.resolve("deploy/helm/examples");

  private final Namespace namespace;
  private final String placement;
  private final String pacing;

  /** Uses values-trial.yaml unchanged. */
  ChartRelease(Namespace namespace) {
    this.namespace = namespace;
    placement = "";
    pacing = "";
  }

  /** Puts the servers into three zones, and the admin pod and the hooks into the fourth. */
  ChartRelease(Namespace namespace, KubernetesCluster cluster) throws IOException {
    this.namespace = namespace;
    var zones = cluster.zones();
    placement =
        "--set 'placement=zones,zones={%s}' --set-json 'admin.nodeSelector={\"%s\":\"%s\"}'"
            .formatted(
                String.join(",", zones.subList(0, 3)),
                KubernetesCluster.ZONE_LABEL,
                zones.getLast());
    pacing = "--set rollout.pauseSeconds=0,dnsCacheSeconds=" + cluster.dnsTtlSeconds();
  }

  /** Returns the chart's default image. */
  static String image() throws IOException {
    String chart = Files.readString(CHART.resolve("Chart.yaml"));
    return "stator:" + chart.replaceFirst("(?s).*\nappVersion: (\\S+).*", "$1");
  }

  String installCommand(String options) {
    return installCommand(CHART.toString(), pacing + " " + options);
  }

  private String installCommand(String chart, String options) {
    return "helm install stator '%1$s' -f '%1$s/values-trial.yaml' %2$s %3$s --wait --timeout 15m"
        .formatted(chart, placement, options);
  }

  /** Returns a {@code helm upgrade} that changes only the given values. */
  String upgradeCommand(String options) {
    return "helm upgrade stator '%s' --reuse-values %s %s --wait --timeout 15m"
        .formatted(CHART, pacing, options);
  }

  void install(String options) {
    namespace.shell(installCommand(options));
    awaitHealthy();
  }

  /** Installs the packaged chart of an earlier release, with its own trial values. */
  void installEarlier(Path archive, String options) {
    namespace.shell("tar -xf '%s'; %s".formatted(archive, installCommand("./stator", options)));
    awaitHealthy();
  }

  void upgrade(String options) {
    namespace.shell(upgradeCommand(options));
  }

  /** Returns the revision of the last successful installation, upgrade or rollback. */
  String revision() {
    return namespace.shell(
        "kubectl get secrets -l owner=helm,status=deployed -o jsonpath='{.items[*].metadata.labels.version}'");
  }

  void rollBack(String revision) {
    namespace.shell("helm rollback stator " + revision + " --wait --timeout 15m");
  }

  /** Returns one field of each pod of a component, in sorted order. */
  List<String> pods(String component, String pointer) {
    return namespace.watch().pods(component).stream()
        .map(pod -> pod.at(pointer))
        .map(field -> field.isValueNode() ? field.asText() : field.toString())
        .sorted()
        .toList();
  }

  /** Runs a command line in the admin pod. */
  String admin(String line) {
    return namespace.shell("kubectl exec deploy/stator-admin -- " + line);
  }

  /** Returns the output of {@code stator cluster status --json}, which may be missing. */
  JsonNode status() throws IOException {
    String script = "kubectl exec deploy/stator-admin -- stator cluster status --json 2>/dev/null";
    return new ObjectMapper().readTree(namespace.attempt(script).output());
  }

  void awaitHealthy() {
    namespace.await(
        "a healthy cluster",
        () ->
            PodWatch.SERVERS.stream()
                    .map(namespace.watch()::pods)
                    .allMatch(pods -> pods.size() >= 3 && pods.stream().allMatch(PodWatch::isReady))
                && status().path("healthy").asBoolean());
  }

  /** Returns how many pods were stopped, and asserts that no two were stopped together. */
  int restartsOneAtATime(String prefix, int firstEvent) {
    var down = new HashSet<String>();
    var stopped = new HashSet<String>();
    var events =
        namespace.watch().eventsSince(firstEvent).stream()
            .filter(event -> event.pod().startsWith(prefix))
            .toList();
    for (var event : events) {
      if (event.change() == PodWatch.Change.READY) {
        down.remove(event.pod());
      } else if (event.change() == PodWatch.Change.STOPPING) {
        down.add(event.pod());
        stopped.add(event.pod());
      }
      assertTrue(down.size() <= 1, events::toString);
    }
    assertTrue(down.isEmpty(), events::toString);
    return stopped.size();
  }

  /** Returns the value of one file in each of the generated Secrets that has it. */
  String secretFile(String name) {
    return namespace.shell(
        "kubectl get secrets -l stator-release=stator -o jsonpath='{.items[*].data.%s}'"
            .formatted(name.replace(".", "\\.")));
  }
}
