package dev.stator.api.kubernetes;

import static dev.stator.api.kubernetes.ChartRelease.EXAMPLES;
import static java.util.Collections.nCopies;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.compatibility.Fixtures;
import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Upgrades releases of earlier charts under writes. */
@Soak
@Isolated("the kubelets and their pods get the CPU share of one thread")
class ChartUpgradeTest {
  private static final String OLDEST_CHART = "07c08d4f";

  private static KubernetesCluster cluster;
  private static String lastRelease;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    String script = Checkout.ROOT.resolve(".ci/build-last-release").toString();
    String built = KubernetesCluster.run(TestProcess.command(List.of(script, "--print-directory")));
    Prerequisites.require(
        System.getProperty("stator.test.kubeconfig") != null || Files.exists(Path.of(built)),
        "the last release is not built (run .ci/build-last-release)");
    lastRelease = built.substring(built.lastIndexOf('-') + 1);
    cluster = new KubernetesCluster(directory, new Kubelets.Options(4, 5, true));
  }

  @AfterAll
  static void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void upgradesTheChartAndTheImageOfTheLastRelease() throws IOException {
    try (var namespace = new Namespace(cluster)) {
      var release = new ChartRelease(namespace, cluster);
      release.installEarlier(chart(lastRelease), "");
      assertNotEquals(Set.of(ChartRelease.image()), images(release));
      String before = permanentObjects(namespace);

      int first = namespace.watch().eventCount();
      try (var writes = ClientPod.inLastZone(namespace, cluster).startWrites()) {
        release.upgrade("");
        release.admin("stator upgrade finalize");
        writes.assertNoneFailedOrLost();
      }
      assertEquals(Set.of(ChartRelease.image()), images(release));
      assertEquals(3, release.restartsOneAtATime("stator-control-plane", first));
      assertEquals(3, release.restartsOneAtATime("stator-storage", first));
      assertEquals(before, permanentObjects(namespace));
      namespace.shell("helm test stator");
    }
  }

  /** The pods of both charts run this build. */
  @Test
  void addsNewValuesToTheOldestChart() throws IOException {
    try (var namespace = new Namespace(cluster)) {
      var release = new ChartRelease(namespace, cluster);
      String tag = ChartRelease.image().replace("stator:", "image.tag=");
      release.installEarlier(chart(OLDEST_CHART), "--set router.service.type=LoadBalancer," + tag);
      String before = permanentObjects(namespace);

      try (var writes = ClientPod.inLastZone(namespace, cluster).startWrites()) {
        release.upgrade(
            """
            --values '%s' --set-json 'storage.sidecars=%s' --set router.service.externalTrafficPolicy=Local \
            --set 'router.service.loadBalancerSourceRanges={10.0.0.0/8}'\
            """
                .formatted(EXAMPLES.resolve("vault.yaml"), sidecar()));
        writes.assertNoneFailedOrLost();
      }
      assertEquals(before, permanentObjects(namespace));
      String account = "/spec/serviceAccountName";
      String sidecar = "/spec/containers/1/name";
      assertEquals(nCopies(3, "stator-storage-node"), release.pods("storage-node", account));
      assertEquals(nCopies(3, "agent"), release.pods("storage-node", sidecar));
      assertEquals(nCopies(3, "stator-control-plane"), release.pods("control-plane", account));
      assertEquals(nCopies(3, ""), release.pods("control-plane", sidecar));
      assertEquals(Set.of("default"), Set.copyOf(release.pods("router", account)));
      assertEquals(Set.of(""), Set.copyOf(release.pods("router", sidecar)));
      assertTrue(namespace.watch().logs("stator-storage").contains("cpu: 0.1 of "));

      // The API server also accepts the reverse change. ChartOperationsTest covers the hooks.
      namespace.shell("helm rollback stator --no-hooks");
      assertEquals(
          "", namespace.shell("kubectl get statefulsets -o jsonpath='{..serviceAccountName}'"));
      assertEquals(before, permanentObjects(namespace));
    }
  }

  private static String sidecar() throws IOException {
    return """
    [{"name": "agent", "image": "%s", "command": ["bash", "-c", "trap exit TERM; sleep infinity & wait"],\
      "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}}]\
    """
        .formatted(ChartRelease.image());
  }

  private static Path chart(String commit) {
    return Fixtures.DIRECTORY.resolve(commit).resolve("chart.tgz");
  }

  private static Set<String> images(ChartRelease release) {
    return Set.copyOf(
        PodWatch.SERVERS.stream()
            .flatMap(component -> release.pods(component, "/spec/containers/0/image").stream())
            .toList());
  }

  /** An object that is recreated, as after a change to an immutable field, has a new UID. */
  private static String permanentObjects(Namespace namespace) {
    String objects =
        namespace.shell(
            """
            kubectl get statefulsets,deployments,services,pdb,pvc,secrets -l '!owner' -o jsonpath='{range .items[*]}\
            {.kind} {.metadata.name} {.metadata.uid} {.spec.clusterIP} {.spec.volumeName} {.data}{"\\n"}{end}' |
              grep -v '^PodDisruptionBudget stator-storage-surplus '
            """);
    for (String kind : List.of("Secret ", "PersistentVolumeClaim ")) {
      assertEquals(6, objects.lines().filter(line -> line.startsWith(kind)).count(), kind);
    }
    return objects;
  }
}
