package dev.stator.api.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Checkout;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Follows the guide's instructions for a cluster of one machine. */
@Slow
@Isolated("the kubelets and their pods get the CPU share of one thread")
class ChartTrialTest {
  private static KubernetesCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    cluster =
        new KubernetesCluster(
            directory, new Kubelets.Options(1, Kubelets.USUAL_DNS_TTL_SECONDS, false));
  }

  @AfterAll
  static void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void theUnchangedTrialValuesKeepWritesWhenAPodIsDeleted() throws IOException {
    try (var namespace = new Namespace(cluster)) {
      var release = new ChartRelease(namespace);
      release.install("");
      // On a slow machine, a new cluster can lose its leaders again while it warms up.
      String test = namespace.shellUntilSuccess("helm test stator --logs");
      assertTrue(test.contains("The API answers"), test);
      namespace.shellUntilSuccess("kubectl exec stator-control-plane-0 -- stator health");

      int first = namespace.watch().eventCount();
      try (var writes = new ClientPod(namespace, "https://stator", "").startWrites()) {
        namespace.shell("kubectl delete pod stator-storage-a-0");
        release.awaitHealthy();
        // A request can time out on a slow machine, so only the soak tier requires that none fails.
        writes.assertNoneLost();
      }
      assertEquals(1, release.restartsOneAtATime("stator-storage", first));
    }
  }

  @Test
  @Soak
  void theOnePodManifestServesItsNamespace() throws IOException {
    try (var namespace = new Namespace(cluster)) {
      namespace.shell(
          """
          kubectl apply -f '%s'
          kubectl rollout status deploy/stator-local --timeout=5m
          kubectl exec deploy/stator-local -- stator cluster status
          """
              .formatted(Checkout.ROOT.resolve("deploy/kubernetes/stator-local.yaml")));
      try (var writes = new ClientPod(namespace, "http://stator-local", "").startWrites()) {
        writes.assertNoneFailedOrLost();
      }
    }
  }
}
