package dev.stator.api.webidentity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A kube-apiserver and its etcd on loopback ports. */
final class KubernetesIssuer implements AutoCloseable {
  private final Path directory;
  private final String adminToken = UUID.randomUUID().toString();
  private final int port = TestPorts.reserve();
  private final String etcdUrl = "http://127.0.0.1:" + TestPorts.reserve();
  private final TestProcess etcd;
  private @Nullable TestProcess apiServer;

  KubernetesIssuer(Path directory) throws IOException {
    List.of("etcd", "kube-apiserver", "kubectl", "openssl").forEach(Prerequisites::program);
    this.directory = directory;
    Files.writeString(directory.resolve("tokens.csv"), adminToken + ",admin,1,system:masters\n");
    var line =
        """
        etcd --data-dir=etcd --listen-client-urls=%1$s --advertise-client-urls=%1$s
        --listen-peer-urls=%2$s --initial-advertise-peer-urls=%2$s --initial-cluster=default=%2$s
        """
            .formatted(etcdUrl, "http://127.0.0.1:" + TestPorts.reserve());
    etcd = TestProcess.start(command(line));
  }

  String url() {
    return "https://127.0.0.1:" + port;
  }

  Path caFile() {
    return directory.resolve("certs/apiserver.crt");
  }

  /** Starts or restarts the API server. It publishes all keys, and signs with the first. */
  void start(String... keyFiles) {
    stopApiServer();
    var line =
        """
        kube-apiserver --etcd-servers=%s --bind-address=127.0.0.1 --advertise-address=127.0.0.1
        --secure-port=%d --endpoint-reconciler-type=none --cert-dir=certs --token-auth-file=tokens.csv
        --authorization-mode=RBAC --service-cluster-ip-range=10.0.0.0/24 --service-account-issuer=%s
        --service-account-signing-key-file=%s --service-account-key-file=%s
        """
            .formatted(
                etcdUrl,
                port,
                url(),
                keyFiles[0],
                String.join(" --service-account-key-file=", keyFiles));
    apiServer = TestProcess.start(command(line));
    apiServer.awaitOutput("Serving securely");
    Await.until(
        "the API server is ready",
        Await.TIMEOUT,
        Duration.ofMillis(500),
        () -> TestProcess.run(command(kubectlLine("get --raw /readyz"))).exitCode() == 0);
  }

  void stopApiServer() {
    if (apiServer != null) {
      apiServer.kill();
      apiServer.close();
      apiServer = null;
    }
  }

  String kubectl(String arguments) {
    return run(kubectlLine(arguments));
  }

  private String kubectlLine(String arguments) {
    return "kubectl --server=%s --certificate-authority=certs/apiserver.crt --token=%s --namespace=shop %s"
        .formatted(url(), adminToken, arguments);
  }

  /** Runs a command in the servers' directory, and returns its output. */
  String run(String line) {
    var result = TestProcess.run(command(line));
    assertEquals(0, result.exitCode(), result.output());
    return result.output().strip();
  }

  private ProcessBuilder command(String line) {
    var builder = TestProcess.command(List.of(line.strip().split("\\s+", -1)));
    builder.environment().keySet().removeIf(name -> name.matches("(?i)KUBE.*|ETCD.*|.*_proxy"));
    builder.environment().put("HOME", directory.toString());
    return builder.directory(directory.toFile());
  }

  @Override
  public void close() {
    try (etcd) {
      stopApiServer();
    }
  }
}
