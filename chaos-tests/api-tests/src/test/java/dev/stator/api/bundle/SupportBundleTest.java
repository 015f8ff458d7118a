package dev.stator.api.bundle;

import static dev.stator.api.bundle.MarkedWorkload.MARKER;
import static dev.stator.api.bundle.MarkedWorkload.MARKERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.HostPort;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.VaultServer;
import dev.stator.testing.cluster.TestAdmin;
import dev.stator.testing.cluster.TestClient;
import dev.stator.testing.cluster.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Collects bundles from healthy and failing clusters, and searches them for markers. */
@Slow
class SupportBundleTest {
  @TempDir Path temp;

  @Test
  void aLocalServerIsCollectedOnceAndNoMarkerIsInTheBundle() throws Exception {
    try (var workload = new MarkedWorkload();
        var local = startLocal(workload);
        var http = HttpClient.newHttpClient()) {
      String controlPlane = controlPlaneOf(http, local.endpoint());
      try (var admin = TestAdmin.connect(List.of(controlPlane))) {
        var client =
            TestClient.ofLocal(HostPort.parse("" + local.endpoint()), admin, controlPlane, null);
        workload.run(client);
        MarkedWorkload.sendMarkedHeaders(http, local.endpoint());

        var bundle = Bundle.collect(client, temp.resolve("local.zip"));

        assertFalse(Bundle.find(local.process().output(), MARKERS).isEmpty());
        bundle.assertLacks(MARKERS);
        assertEquals(Set.of(), bundle.paths("missing"));
        assertEquals(Set.of("members/c1/", "nodes/n1/"), bundle.paths("sameProcess"));
        String router = "routers/127.0.0.1_" + local.endpoint().getPort() + "/";
        bundle.assertHas(
            router + "log.txt",
            "node n1 of cluster",
            "Starting trigger",
            "of table Orders",
            "jvm: JDK");
        bundle.assertHas(router + "metrics.txt", "stator_build_info");
        bundle.assertHas(router + "threads.txt", "\" virtual ");
        bundle.assertHas(router + "settings.txt", "single-node = true  # flag");
        bundle.assertHas(router + "process.txt", "ready: true", "-Dpassword=[withheld]");
        bundle.assertHas("cluster/jobs.json", "split partition");
        bundle.assertHas("cluster/events.json", "events");
        bundle.assertHas("cluster/slow-requests.json", "thresholdMillis");
        bundle.assertHas("cluster/tables.json", "Orders");
        assertEquals(
            "rw-------",
            PosixFilePermissions.toString(
                Files.getPosixFilePermissions(temp.resolve("local.zip"))));
      }
    }
  }

  /** Has markers in a system property, and in place of the name of a credentials file. */
  private static LocalStator startLocal(MarkedWorkload workload) {
    var command =
        TestProcess.stator(
            "local",
            "--port=0",
            "--in-memory",
            "--single-node",
            "--kinesis-endpoint=http://" + workload.echoAddress(),
            "--kinesis-credentials=" + MARKER);
    command.environment().merge("STATOR_JAVA_OPTS", " -Dpassword=" + MARKER, String::concat);
    return LocalStator.start(command);
  }

  private static String controlPlaneOf(HttpClient http, URI router) throws Exception {
    var request = HttpRequest.newBuilder(router.resolve("/console/status.json")).build();
    var address =
        Pattern.compile("\"controlPlaneAddresses\"\\W+([\\d.:]+)")
            .matcher(http.send(request, BodyHandlers.ofString()).body());
    assertTrue(address.find());
    return address.group(1);
  }

  @Test
  @Soak
  void mistakesGetAdviceAndLeaveNoFile() throws IOException {
    var existing = Files.writeString(temp.resolve("existing"), "kept");
    refuses(1, "name one with --node", "--output=" + temp.resolve("new.zip"));
    refuses(1, "Cannot write", "--output=" + temp.resolve("missing/new.zip"));
    refuses(2, "already exists", "--output=" + existing);
    refuses(2, "--max-size", "--max-size=lots");
    refuses(2, "--timeout", "--timeout=0");
    try (var files = Files.list(temp)) {
      assertEquals(List.of(existing), files.toList());
    }
    assertEquals("kept", Files.readString(existing));
  }

  private static void refuses(int exitCode, String message, String flag) throws IOException {
    String nobody = "--control-plane=127.0.0.1:" + TestPorts.reserve();
    TestClient.expect(TestProcess.stator("support-bundle", nobody, flag), exitCode, message);
  }

  @Test
  @Soak
  void aSecureClusterIsCollectedWithoutItsSecretsWhileItsServersFail() throws Exception {
    var credentials =
        Files.writeString(
            temp.resolve("credentials"),
            "[default]\naws_access_key_id=%sId\naws_secret_access_key=%sKey\naws_session_token=%s\n"
                .formatted(MARKER, MARKER, MARKER));
    try (var workload = new MarkedWorkload();
        var vault = VaultServer.start(temp.resolve("vault"));
        var cluster =
            new TestCluster(
                new ClusterSpec(3, 3, 1, null)
                    .withSecurity(SecurityChoice.GENERATED)
                    .withObjectStoreFlags(
                        List.of(
                            "--object-store=s3://backups/stator",
                            "--object-store-endpoint=http://" + workload.echoAddress(),
                            "--object-store-credentials=" + credentials)))) {
      var keys = Objects.requireNonNull(cluster.processes.securityDirectory()).path();
      var secrets = new ArrayList<>(MARKERS);
      secrets.addAll(secretsIn(keys));
      secrets.add(addVaultKey(cluster.client, vault));
      vault.seal();
      workload.run(cluster.client);
      cluster.client.attempt("CreateBackup", "{`TableName`:`Orders`,`BackupName`:`nightly`}");
      var tls = SSLContext.getInstance("TLS");
      tls.init(null, LocalStator.trustManagers(keys.resolve("admin/ca.crt")), null);
      var router = cluster.processes.endpoints().getFirst();
      try (var http = HttpClient.newBuilder().sslContext(tls).build()) {
        MarkedWorkload.sendMarkedHeaders(http, URI.create("https://127.0.0.1:" + router.port()));
      }

      var whole = Bundle.collect(cluster.client, temp.resolve("whole.zip"));
      whole.assertLacks(secrets);
      assertEquals(Set.of(), whole.paths("missing"));
      assertEquals(Set.of(), whole.paths("sameProcess"));
      whole.assertHasServer("routers/127.0.0.1_" + router.port() + "/");
      for (int i = 1; i <= 3; i++) {
        whole.assertHasServer("members/c" + i + "/");
        whole.assertHasServer("nodes/n" + i + "/");
      }
      collectWhileServersFail(cluster, secrets);
    }
  }

  private void collectWhileServersFail(TestCluster cluster, List<String> secrets)
      throws IOException {
    var processes = cluster.processes;
    var nodes = cluster.nodes();
    var directories =
        nodes.stream().map(node -> "nodes/" + node.nodeId().orElseThrow() + "/").toList();
    nodes.get(0).kill();
    nodes.get(1).pause();
    processes.process("c1").pause();
    processes.process("c2").kill();
    processes.processes(ServerRole.ROUTER).getFirst().kill();
    Await.until(
        "no member hears from a leader",
        () ->
            cluster.admin().memberReport().members().stream()
                .noneMatch(MemberReport.Member::inTouch));

    var partial = Bundle.collect(cluster.client, temp.resolve("partial.zip"));
    partial.assertLacks(secrets);
    partial.assertMissing(directories.get(0), "Connection refused");
    partial.assertMissing(directories.get(1), "may be paused");
    partial.assertMissing("members/c1/", "may be paused");
    partial.assertMissing("members/c2/", "Connection refused");
    partial.assertMissing("routers/", "No router");
    partial.assertMissing("cluster/jobs.json", "no leader");
    partial.assertMissing("cluster/slow-requests.json", "does not respond");
    partial.assertHasServer(directories.get(2));
    partial.assertHasServer("members/c3/");
    partial.assertHas("cluster/status.json", "The control plane has no leader.");
    partial.assertHas("cluster/doctor.json", "The control plane has no leader.");

    nodes.get(1).kill();
    processes.process("c1").kill();
    processes.process("c3").kill();
    String node = "--node=" + nodes.get(2).serviceAddress();
    var small = Bundle.collect(cluster.client, temp.resolve("small.zip"), node, "--max-size=1");
    small.assertLacks(secrets);
    small.assertMissing("members/", "No control plane member responds");
    small.assertMissing(directories.get(2) + "threads.txt", "--max-size");
    small.assertHas(directories.get(2) + "facts.json", "certificateExpiries");
    small.assertHas("cluster/status.json", "\"alive\" : true");
  }

  /** Returns the administrator's access key, and the lines of all private keys. */
  private static List<String> secretsIn(Path directory) throws IOException {
    var secrets = new ArrayList<String>();
    try (var files = Files.walk(directory)) {
      for (var file :
          files.filter(each -> each.toString().matches(".*(\\.key|credentials)")).toList()) {
        Files.readAllLines(file).stream()
            .filter(line -> !line.matches("[-#\\[].*"))
            .flatMap(line -> Pattern.compile("[A-Za-z0-9+/]{20,}").matcher(line).results())
            .forEach(match -> secrets.add(match.group()));
      }
    }
    assertTrue(secrets.size() > 5, "secrets in " + directory);
    return secrets;
  }

  /** Returns the token. */
  private String addVaultKey(TestClient client, VaultServer vault) throws IOException {
    vault.createKey("payments");
    String token = vault.createToken("payments");
    client.command(
        0,
        "keys",
        "add",
        "payments",
        "--vault=" + vault.address(),
        "--vault-token-file=" + Files.writeString(temp.resolve("token"), token),
        "--vault-ca-file=" + vault.caFile());
    return token;
  }
}
