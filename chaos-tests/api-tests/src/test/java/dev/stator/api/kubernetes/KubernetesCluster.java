package dev.stator.api.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Checkout;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster of a test class: new {@link Kubelets}, or the one that the system property {@code
 * stator.test.kubeconfig} names. The user's default kubeconfig is never read.
 */
final class KubernetesCluster implements AutoCloseable {
  static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(16);
  static final String ZONE_LABEL = "topology.kubernetes.io/zone";
  private static final String ZONE_PATH =
      "{.metadata.labels." + ZONE_LABEL.replace(".", "\\.") + "}";

  private final Path directory;
  private final Path kubeconfig;
  private final @Nullable Kubelets kubelets;

  /**
   * @param options for a new cluster. A given cluster must already have the images.
   */
  KubernetesCluster(Path directory, Kubelets.Options options) throws IOException {
    this.directory = directory;
    String given = System.getProperty("stator.test.kubeconfig");
    if (given == null) {
      kubelets = Kubelets.start(directory, options);
      kubeconfig = kubelets.kubeconfig();
    } else {
      Kubelets.requirePrograms("helm kubectl");
      kubeconfig = Checkout.ROOT.resolve(given).toRealPath();
      kubelets = Kubelets.ownerOf(kubeconfig);
    }
  }

  /** Returns the machines, or skips the test if it cannot control them. */
  Kubelets kubelets() {
    Kubelets.skipUnless(kubelets != null, "the test cannot control this cluster's machines");
    return kubelets;
  }

  /** Returns four zones: three for the servers, and the last for their clients. */
  List<String> zones() {
    var zones =
        shell("kubectl get nodes -o jsonpath='{range .items[*]}" + ZONE_PATH + "{\"\\n\"}{end}'")
            .lines()
            .filter(zone -> !zone.isEmpty())
            .distinct()
            .sorted()
            .toList();
    Kubelets.skipUnless(zones.size() >= 4, "the cluster has fewer than four zones");
    return zones.subList(0, 4);
  }

  String zoneOf(String machine) {
    return shell("kubectl get node %s -o jsonpath='%s'".formatted(machine, ZONE_PATH));
  }

  /** Returns the time for which the cluster's DNS servers cache an answer. */
  int dnsTtlSeconds() throws IOException {
    return kubelets == null ? Kubelets.USUAL_DNS_TTL_SECONDS : kubelets.dnsTtlSeconds();
  }

  /** Returns a directory that is deleted after the test class. */
  Path newDirectory(String name) throws IOException {
    return Files.createDirectory(directory.resolve(name));
  }

  /** Prepares a shell script that can reach the API server. */
  ProcessBuilder command(Path kubeconfig, String script) {
    var words = new ArrayList<>(kubelets == null ? List.of() : List.of(kubelets.enter()));
    words.addAll(List.of("env", "KUBECONFIG=" + kubeconfig, "HOME=" + directory));
    words.addAll(List.of("bash", "-euo", "pipefail", "-c", script));
    var builder = TestProcess.command(words);
    builder.environment().keySet().removeIf(name -> name.matches("(?i)HELM_.*|.*_proxy"));
    builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
    return builder;
  }

  /** Runs a shell script that must succeed, and returns its output. */
  String shell(String script) {
    return run(command(kubeconfig, script));
  }

  static String run(ProcessBuilder command) {
    try (var process = TestProcess.start(command)) {
      var result = process.awaitExit(COMMAND_TIMEOUT);
      assertEquals(0, result.exitCode(), () -> command.command() + "\n" + result.output());
      return result.output().strip();
    }
  }

  @Override
  public void close() throws IOException {
    if (kubelets != null) {
      kubelets.close();
    }
  }
}
