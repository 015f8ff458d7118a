package dev.stator.api.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Checkout;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Loses machines, and then the whole release. The tests share it, and each can also run alone. */
@Soak
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Isolated("the kubelets and their pods get the CPU share of one thread")
class ChartRecoveryTest {
  private static final String STORE = "--set objectStore.volumeClaim=store";
  private static final String CREATE_STORE =
      """
      kubectl create -f - <<END
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: store}
      spec: {storageClassName: shared, accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
      END
      """;

  private static KubernetesCluster cluster;
  private static Namespace namespace;
  private static ChartRelease release;
  private static ClientPod client;

  @BeforeAll
  static void install(@TempDir Path directory) throws IOException {
    cluster =
        new KubernetesCluster(
            directory, new Kubelets.Options(4, Kubelets.USUAL_DNS_TTL_SECONDS, false));
    String volumes =
        cluster.shell(
            "kubectl get pv -o jsonpath='{.items[?(@.spec.storageClassName==\"shared\")].status.phase}'");
    Kubelets.skipUnless(
        volumes.matches(".*Available.*Available.*"),
        "the cluster needs the two unused volumes of deploy/helm/test/shared-volumes.yaml");
    namespace = new Namespace(cluster);
    namespace.shell(CREATE_STORE);
    release = new ChartRelease(namespace, cluster);
    release.install(STORE + " --set volumeReplacer.enabled=true,volumeReplacer.delaySeconds=5");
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
  void writesContinueWhileAMachineHasNoPower() throws Throwable {
    var kubelets = cluster.kubelets();
    String machine = machines().getFirst();
    try (var writes = client.startWrites()) {
      namespace.expectingFailures(() -> {
        kubelets.powerOff(machine);
        namespace.await(
            "Kubernetes to notice",
            () -> !namespace.watch().pods("router").stream().allMatch(PodWatch::isReady));
        writes.awaitSuccesses();
        kubelets.powerOn(machine);
        release.awaitHealthy();
      });
      writes.assertNoneLost();
    }
    assertEquals(
        List.of("0", "0", "1"),
        release.pods("storage-node", "/status/containerStatuses/0/restartCount"));
    release.admin("stator cluster verify");
  }

  /** As in a node pool's upgrade, only the disruption budgets delay the next machine. */
  @Test
  @Order(2)
  void allMachinesAreReplacedInTurnWithTheirVolumes() throws IOException {
    var kubelets = cluster.kubelets();
    var old = machines();
    int first = namespace.watch().eventCount();
    try (var writes = client.startWrites()) {
      for (String machine : old) {
        kubelets.add(cluster.zoneOf(machine));
        namespace.shell("kubectl drain --delete-emptydir-data --timeout=6m " + machine);
        kubelets.powerOff(machine);
        namespace.shell("kubectl delete node " + machine);
      }
      release.awaitHealthy();
      writes.assertNoneFailedOrLost();
    }
    assertTrue(Collections.disjoint(old, machines()));
    assertEquals(3, release.restartsOneAtATime("stator-control-plane", first));
    assertEquals(3, release.restartsOneAtATime("stator-storage", first));
    release.admin("stator cluster verify");
  }

  @Test
  @Order(3)
  void aBackupIsRestoredIntoANewNamespace() throws IOException {
    Set<String> beforeBackup;
    try (var writes = client.startWrites()) {
      beforeBackup = writes.acknowledgedSoFar();
      release.admin("stator cluster backup create");
      writes.assertNoneFailedOrLost();
    }
    String masterKey = release.secretFile("master.key").split(" ", -1)[0];
    namespace.shell("helm uninstall stator");

    try (var drill = new Namespace(cluster)) {
      drill.shell(CREATE_STORE);
      drill.shell(
          """
          (umask 077; base64 -d <<<%s > master.key)
          '%s' init --security-dir security --host stator.%s.svc.cluster.local --master-key master.key
          for part in control-plane storage-node router admin monitor; do
            kubectl create secret generic stator-$part --from-file=security/$part
          done
          """
              .formatted(masterKey, Checkout.LAUNCHER, drill.name()));
      var copy = new ChartRelease(drill, cluster);
      copy.install(STORE + " --set security.generate=false");
      copy.admin("stator cluster restore --backup latest --drill");
      var reader = ClientPod.inLastZone(drill, cluster);
      reader.expectAlso(beforeBackup);
      try (var writes = reader.startWrites()) {
        writes.assertNoneFailedOrLost();
      }
    }
  }

  private static List<String> machines() {
    return release.pods("storage-node", "/spec/nodeName");
  }
}
