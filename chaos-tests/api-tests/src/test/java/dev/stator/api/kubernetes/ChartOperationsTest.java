package dev.stator.api.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Follows the procedures of docs/operate/deploy/kubernetes.md under writes. The tests share the
 * release, and each can also run alone.
 */
@Soak
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Isolated("the kubelets and their pods get the CPU share of one thread")
class ChartOperationsTest {
  private static KubernetesCluster cluster;
  private static Namespace namespace;
  private static ChartRelease release;
  private static ClientPod client;

  @BeforeAll
  static void install(@TempDir Path directory) throws IOException {
    cluster = new KubernetesCluster(directory, new Kubelets.Options(4, 5, false));
    namespace = new Namespace(cluster);
    release = new ChartRelease(namespace, cluster);
    release.install("");
    client = ClientPod.inLastZone(namespace, cluster);
  }

  @AfterAll
  static void stop() throws IOException {
    try (var _ = cluster) {
      if (namespace != null) {
        namespace.close();
      }
    }
  }

  @Test
  @Order(1)
  void podsRunInTheirZonesWithOnlyTheirKeys() {
    var zones = cluster.zones().subList(0, 3);
    for (String component : PodWatch.SERVERS) {
      var used = new TreeSet<String>();
      for (var pod : namespace.watch().pods(component)) {
        String zone = cluster.zoneOf(pod.at("/spec/nodeName").asText());
        assertTrue(used.add(zone), component);
        String arguments = pod.at("/spec/containers/0/args").toString();
        assertTrue(
            component.equals("control-plane") || arguments.contains("\"--az=" + zone + "\""),
            arguments);
      }
      assertEquals(zones, List.copyOf(used), component);
    }
    assertEquals(
        "ca.crt\nmaster.key\ntls.crt\ntls.key",
        namespace.shell("kubectl exec " + storagePod(0) + " -- ls /security"));
  }

  @Test
  @Order(2)
  void changesOfPermanentValuesAreRefused() {
    try (var writes = client.startWrites()) {
      assertRefused("--set-string account=111122223333", "account cannot change");
      assertRefused("--set security.enabled=false", "security.enabled cannot change");
      assertRefused("--no-hooks --set-string account=111122223333", "field is immutable");
      writes.assertNoneFailedOrLost();
    }
    String log =
        namespace.shell(
            """
            helm get values stator -o yaml > values.yaml
            helm template stator '%s' -n %s -f values.yaml --set region=eu-west-1 --skip-tests > stator.yaml
            kubectl delete job stator-check --ignore-not-found
            kubectl apply -f stator.yaml -l stator-hook=check
            kubectl wait job/stator-check --for=condition=Failed --timeout=5m
            kubectl logs job/stator-check
            """
                .formatted(ChartRelease.CHART, namespace.name()));
    assertTrue(log.contains("region cannot change"), log);
  }

  @Test
  @Order(3)
  void aBrokenUpgradeStopsAtTheFirstPodAndRollsBack() throws Throwable {
    int first = namespace.watch().eventCount();
    String revision = release.revision();
    try (var writes = client.startWrites()) {
      namespace.expectingFailures(() -> {
        namespace.shellFails(
            release.upgradeCommand("--set storage.settings.reads=typo,rollout.timeoutSeconds=20"));
        String log = namespace.watch().logs("stator-rollout");
        assertTrue(log.contains("The rollout stopped after waiting 20 s"), log);
        writes.awaitSuccesses();
        release.rollBack(revision);
      });
      writes.assertNoneFailedOrLost();
    }
    assertEquals(1, release.restartsOneAtATime("stator-storage", first));
  }

  @Test
  @Order(4)
  void aNodeWithALostVolumeBlocksEvictionsAndCopiesItsReplicas() {
    try (var writes = client.startWrites()) {
      // The finalizer keeps the old claim, so that the zone has no pod until it is removed.
      namespace.shell(
          """
          kubectl patch pvc/data-%1$s -p '{"metadata":{"finalizers":["example.com/test"]}}'
          kubectl delete pvc/data-%1$s --wait=false
          kubectl delete pod %1$s
          kubectl wait pdb/stator-storage --for=jsonpath={.status.expectedPods}=2 --timeout=2m
          """
              .formatted(storagePod(1)));
      String reply = namespace.attempt(tryEviction(storagePod(0))).output();
      namespace.shell(
          "kubectl patch pvc/data-%s --type=merge -p '{\"metadata\":{\"finalizers\":null}}'"
              .formatted(storagePod(1)));
      release.awaitHealthy();
      assertTrue(reply.contains("violate the pod's disruption budget"), reply);
      writes.assertNoneFailedOrLost();
    }
    release.admin("stator cluster verify");
  }

  @Test
  @Order(5)
  void anUpgradeRenewsTheCertificatesAndKeepsTheKeys() {
    namespace.shell("helm test stator");
    String keys = keys();
    String certificates = release.secretFile("tls.crt");
    String revision = release.revision();

    try (var writes = client.startWrites()) {
      release.upgrade(
          "--set 'router.ingress.enabled=true,router.ingress.hosts={db.example.com},router.autoscaling.enabled=true'");
      assertEquals(4, namespace.shell("kubectl get ingress,hpa -o name").lines().count());
      assertNotEquals(certificates, release.secretFile("tls.crt"), "renewed for the new host");
      release.rollBack(revision);
      writes.assertNoneFailedOrLost();
    }
    assertEquals("", namespace.shell("kubectl get ingress,hpa -o name"));
    assertEquals(keys, keys());
  }

  @Test
  @Order(6)
  void aRollingRestartLosesNothingAndFailsNoRequest() {
    var addresses = serverAddresses();
    int first = namespace.watch().eventCount();
    try (var writes = client.startWrites()) {
      release.upgrade("--set settings.log=plain");
      writes.assertNoneFailedOrLost();
    }
    assertEquals(3, release.restartsOneAtATime("stator-control-plane", first));
    assertEquals(3, release.restartsOneAtATime("stator-storage", first));
    namespace.await("only new addresses", () -> Collections.disjoint(addresses, serverAddresses()));
  }

  @Test
  @Order(7)
  void scalingOutAndInLosesNothingAndFailsNoRequest() throws IOException {
    String revision = release.revision();
    try (var writes = client.startWrites()) {
      release.upgrade("--set storage.nodesPerZone=2");
      String invalid = "--set storage.nodesPerZone=1,storage.volume.size=9Gi";
      assertRefused(invalid, "storage.volume.size");
      assertFalse(namespace.watch().logs("stator-scale-in").contains("Draining"));

      // Without the hook, Helm changes the budgets and then fails to change the StatefulSets.
      namespace.shellFails(release.upgradeCommand("--no-hooks " + invalid));
      namespace.await("budgets that let one of six pods stop", () -> budgets().equals("1/3 0/3"));

      moveAllReplicasToTheNewNodes();
      release.rollBack(revision);
      writes.assertNoneFailedOrLost();
    }
    assertEquals(3, nodes().size());
    namespace.await(
        "the deletion of three claims",
        () -> namespace.shell("kubectl get pvc -o name").lines().count() == 6);
    assertTrue(namespace.watch().logs("stator-scale-in").contains("Draining"));
  }

  @Test
  @Order(8)
  void volumesGrowWithoutARestart() {
    Kubelets.skipUnless(
        namespace
            .shell("kubectl get storageclasses -o jsonpath='{..allowVolumeExpansion}'")
            .contains("true"),
        "no storage class allows expansion");
    int first = namespace.watch().eventCount();
    namespace.shell(
        """
        selector=app.kubernetes.io/instance=stator,app.kubernetes.io/component=storage-node
        kubectl get pvc -l $selector -o name |
          xargs -I{} kubectl patch {} -p '{"spec":{"resources":{"requests":{"storage":"8Gi"}}}}'
        kubectl delete statefulset -l $selector --cascade=orphan
        """);
    release.upgrade("--set storage.volume.size=8Gi");
    assertEquals(0, release.restartsOneAtATime("stator-storage", first));
  }

  /** Covers the connections of all earlier tests, including those of the hooks. */
  @Test
  @Order(9)
  void networkPoliciesAllowExactlyTheNeededPorts() throws IOException {
    try (var writes = client.startWrites()) {
      writes.assertNoneFailedOrLost();
    }
    var metricsPorts = List.of(":7102", ":7202", ":7302");
    for (int role = 0; role < metricsPorts.size(); role++) {
      String address = release.pods(PodWatch.SERVERS.get(role), "/status/podIP").getFirst();
      String metrics =
          release.admin(
              "curl -fsS --cacert /security/ca.crt --cert /security/tls.crt --key /security/tls.key --connect-to ::%s https://stator/metrics"
                  .formatted(address + metricsPorts.get(role)));
      assertTrue(metrics.contains("stator_"), metrics);
    }
    var policies = new NetworkPolicies(namespace);
    assertFalse(policies.allow(labels("admin"), labels("control-plane"), 7101));
    assertFalse(policies.allow(labels("admin"), labels("storage-node"), 7201));

    var labels = namespace.watch().labelsByAddress();
    var used = new TreeSet<Integer>();
    for (var connection : cluster.kubelets().connections()) {
      var source = labels.get(connection.source());
      var target = labels.get(connection.target());
      if (source != null && target != null) {
        int port = connection.port();
        assertTrue(policies.allow(source, target, port), source + " to " + target + ":" + port);
        used.add(port);
      }
    }
    assertEquals(Set.of(7100, 7101, 7102, 7200, 7201, 7202, 7302, 8000), used);
  }

  @Test
  @Order(10)
  void aReinstallWithSuppliedSecretsAndALostMemberKeepsTheData() {
    try (var writes = client.startWrites()) {
      writes.assertNoneFailedOrLost();
    }
    String keys = keys();
    namespace.shell("helm uninstall stator");
    assertEquals("", namespace.shell("kubectl get statefulsets,roles,jobs -o name"));
    assertEquals(keys, keys());
    namespace.shell(
        """
        kubectl get secrets -l stator-release=stator -o yaml > secrets.yaml
        kubectl delete secrets -l stator-release=stator
        kubectl delete pvc data-stator-control-plane-1
        kubectl wait --for=delete pods -l 'app.kubernetes.io/component in (control-plane,storage-node,router,admin)' --timeout=2m
        """);
    namespace.shellFails(release.installCommand(""));
    assertTrue(namespace.watch().logs("stator-secrets").contains("No keys were generated"));
    assertEquals("", release.secretFile("master.key"));

    // Restores the backup, and leaves only certificates in the roles' Secrets, as cert-manager
    // does.
    namespace.shell(
        """
        helm uninstall stator
        kubectl create -f secrets.yaml && mkdir keys
        for file in router/master.key router/admin.bootstrap admin/credentials; do
          kubectl get secret stator-${file%/*} > keys/${file#*/} \
            -o go-template='{{index .data "'${file#*/}'" | base64decode}}'
        done
        kubectl create secret generic stator-keys --from-file=keys
        for role in control-plane storage-node router admin; do
          kubectl patch secret stator-$role --type=merge \
            -p '{"data":{"master.key":null,"admin.bootstrap":null,"credentials":null}}'
        done
        """);
    release.install("--set security.generate=false,security.keysSecret=stator-keys");
    try (var writes = client.startWrites()) {
      writes.assertNoneFailedOrLost();
    }
  }

  private static String keys() {
    String masterKeys = release.secretFile("master.key");
    assertEquals(3, masterKeys.split(" ").length, "only the three server roles have it");
    return masterKeys + release.secretFile("tls.key") + release.secretFile("credentials");
  }

  /** Asserts that an upgrade fails with a message, and changes no workload, Service or budget. */
  private static void assertRefused(String options, String message) {
    String objects =
        "kubectl get statefulsets,deployments,services,pdb -o jsonpath='{.items[*].spec}'";
    String before = namespace.shell(objects);
    String output = namespace.shellFails(release.upgradeCommand(options));
    assertTrue(output.contains(message), output);
    assertEquals(before, namespace.shell(objects));
  }

  /** Returns the allowed disruptions and the ready pods of each storage budget. */
  private static String budgets() {
    return namespace.shell(
        "kubectl get pdb stator-storage stator-storage-surplus -o jsonpath='{range .items[*]}{.status.disruptionsAllowed}/{.status.currentHealthy} {end}'");
  }

  private static String storagePod(int zone) {
    return "stator-storage-" + cluster.zones().get(zone) + "-0";
  }

  private static String tryEviction(String pod) {
    return """
    echo '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"%1$s"}}' |
      kubectl create --raw "/api/v1/namespaces/%2$s/pods/%1$s/eviction?dryRun=All" -f -
    """
        .formatted(pod, namespace.name());
  }

  /** The balancer need not move any of a few partitions, but the scale-in must have work to do. */
  private static void moveAllReplicasToTheNewNodes() throws IOException {
    var nodes = nodes();
    assertEquals(6, nodes.size());
    for (var node : nodes) {
      if (node.path("address").asText().contains("-0.stator-storage")) {
        release.admin("stator cluster drain " + node.path("node").asText());
        release.admin("stator cluster drain --undo " + node.path("node").asText());
      }
    }
  }

  private static List<String> serverAddresses() {
    return PodWatch.SERVERS.stream()
        .flatMap(component -> release.pods(component, "/status/podIP").stream())
        .toList();
  }

  private static JsonNode labels(String component) {
    return namespace.watch().pods(component).getFirst().at("/metadata/labels");
  }

  private static List<JsonNode> nodes() throws IOException {
    return release.status().path("nodes").valueStream().toList();
  }
}
