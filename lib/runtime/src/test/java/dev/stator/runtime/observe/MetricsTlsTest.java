package dev.stator.runtime.observe;

import static dev.stator.runtime.security.ProcessRole.ADMIN;
import static dev.stator.runtime.security.ProcessRole.MONITOR;
import static dev.stator.runtime.security.ProcessRole.STORAGE_NODE;
import static dev.stator.runtime.security.TestCertificates.issue;
import static dev.stator.runtime.security.TestCertificates.reload;
import static dev.stator.runtime.security.TestCertificates.trust;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.runtime.audit.AuditEvent;
import dev.stator.runtime.pki.CertificateAuthority;
import dev.stator.runtime.pki.CertificateRequest;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.tls.HandshakeCounts.Port;
import dev.stator.runtime.security.tls.HandshakeCounts.Result;
import dev.stator.testing.Await;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetricsTlsTest {
  @TempDir Path temp;
  private final List<AuditEvent> audit = new CopyOnWriteArrayList<>();
  private SecurityDirectory directory;
  private Security node;
  private ObservabilityServer server;

  @BeforeEach
  void start() throws IOException {
    directory = SecurityDirectory.create(temp.resolve("security"));
    node =
        Security.open(directory.path(), STORAGE_NODE, InstantSource.system()).withAudit(audit::add);
    server =
        ObservabilityServer.start(
            "127.0.0.1", "db", 0, new CollectorRegistry(), new Health(), node);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private int status(HttpClient client, String path) throws Exception {
    var request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + server.port() + path));
    return client.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  private HttpClient client(ProcessRole role) throws IOException {
    return HttpClient.newBuilder().sslContext(directory.open(role).tls().context()).build();
  }

  @Test
  void onlyHealthChecksNeedNoCertificate() throws Exception {
    var anonymous =
        (JdkSslContext)
            SslContextBuilder.forClient().trustManager(directory.caCertificate().toFile()).build();
    try (var client = HttpClient.newBuilder().sslContext(anonymous.context()).build()) {
      assertEquals(200, status(client, "/health"));
      assertEquals(200, status(client, "/ready"));
      assertEquals(403, status(client, "/metrics"));
    }
    assertEquals(
        List.of(AuditEvent.Category.UNAUTHENTICATED),
        audit.stream().map(AuditEvent::category).toList());
  }

  @Test
  void onlyMonitorsAndAdministratorsReadMetrics() throws Exception {
    for (var role : ProcessRole.values()) {
      try (var client = client(role)) {
        assertEquals(
            role == MONITOR || role == ADMIN ? 200 : 403, status(client, "/metrics"), role.id());
      }
    }
  }

  @Test
  void anOpenConnectionLosesAccessWithItsCa() throws Exception {
    try (var client = client(MONITOR)) {
      assertEquals(200, status(client, "/metrics"));
      var newCa = CertificateAuthority.create();
      trust(node.directory(), newCa);
      issue(node.directory(), newCa, CertificateRequest.of(STORAGE_NODE));
      reload(node);

      assertEquals(403, status(client, "/metrics"));
    }
  }

  @Test
  void aResumedSessionKeepsItsRoleUntilItsCaIsRemoved() throws Exception {
    var context = directory.open(MONITOR).tls().clientContext("db:1");
    for (int i = 0; i < 2; i++) {
      try (var client = HttpClient.newBuilder().sslContext(context).build()) {
        assertEquals(200, status(client, "/metrics"));
      }
    }
    var counts = node.tls().handshakes();
    assertEquals(1, counts.count(Port.METRICS, Result.FULL));
    assertEquals(1, counts.count(Port.METRICS, Result.RESUMED));

    var newCa = CertificateAuthority.create();
    trust(node.directory(), newCa);
    issue(node.directory(), newCa, CertificateRequest.of(STORAGE_NODE));
    reload(node);
    try (var client = HttpClient.newBuilder().sslContext(context).build()) {
      assertThrows(IOException.class, () -> status(client, "/metrics"));
    }
    Await.until("the failure is counted", () -> counts.count(Port.METRICS, Result.FAILED) > 0);
  }
}
