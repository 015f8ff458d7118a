package dev.stator.runtime.security.tls;

import static dev.stator.runtime.security.ProcessRole.ADMIN;
import static dev.stator.runtime.security.ProcessRole.MONITOR;
import static dev.stator.runtime.security.ProcessRole.ROUTER;
import static dev.stator.runtime.security.ProcessRole.STORAGE_NODE;
import static dev.stator.runtime.security.TestCertificates.assertContains;
import static dev.stator.runtime.security.TestCertificates.issue;
import static dev.stator.runtime.security.TestCertificates.reload;
import static dev.stator.runtime.security.TestCertificates.trust;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.runtime.pem.Pem;
import dev.stator.runtime.pki.CertificateAuthority;
import dev.stator.runtime.pki.CertificateRequest;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.TlsPair;
import dev.stator.testing.Await;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessTlsTest {
  @TempDir Path temp;
  private Instant now = Instant.now().plusSeconds(60);
  private SecurityDirectory directory;
  private CertificateAuthority ca;
  private Path files;

  @BeforeEach
  void create() throws IOException {
    directory = SecurityDirectory.create(temp.resolve("security"));
    ca = directory.authority();
    files = directory.of(ROUTER);
  }

  private Security open(ProcessRole role) throws IOException {
    return Security.open(directory.path(), role, () -> now);
  }

  private void assertStartFails(String message) {
    assertContains(message, assertThrows(IOException.class, () -> open(ROUTER)).getMessage());
  }

  private static X509Certificate inUse(Security process) {
    return process.tls().certificates().get("tls");
  }

  private static double metric(Security process, String name, String... certificate) {
    var registry = new CollectorRegistry();
    registry.register(ProcessTls.metrics(List.of(process.tls())));
    return registry.getSampleValue(
        name, certificate.length == 0 ? new String[0] : new String[] {"certificate"}, certificate);
  }

  @Test
  void startUpErrorsNameTheProblem() throws IOException {
    var request = CertificateRequest.of(ROUTER);
    issue(files, ca, CertificateRequest.of(STORAGE_NODE));
    assertStartFails("it is for the role storage-node, but this process needs the role router");
    issue(files, ca, request.withUnit("web"));
    assertStartFails("names no role");
    issue(files, ca, request.withValidity(now.minusSeconds(600), now.minusSeconds(5)));
    assertStartFails("expired at");
    issue(files, ca, request.withValidity(now.plusSeconds(5), now.plusSeconds(600)));
    assertStartFails("is not valid before");
    issue(files, ca, request.withHosts(List.of()));
    assertStartFails("lacks the extended key usage serverAuth");
    issue(files, CertificateAuthority.create(), request);
    assertStartFails("does not lead to a CA in " + files.resolve("ca.crt"));
    issue(files, ca, request);
    Files.writeString(files.resolve("api.crt"), Files.readString(files.resolve("tls.crt")));
    assertStartFails("api.key does not exist");
    Files.writeString(files.resolve("tls.key"), Pem.encode(ca.issue(request).key()));
    assertStartFails("tls.key is not the key of");
  }

  @Test
  void aMismatchedOrTruncatedPairKeepsTheOldCertificate() throws IOException {
    var router = open(ROUTER);
    var old = inUse(router);
    var next = ca.issue(CertificateRequest.of(ROUTER));
    String certificate = Pem.encode(next.chain());

    for (String content : List.of("", certificate.substring(0, 200), certificate)) {
      Files.writeString(files.resolve("tls.crt"), content);
      reload(router);
      assertEquals(old, inUse(router));
      assertEquals(1, metric(router, "stator_tls_reload_failing"));
    }

    Files.writeString(files.resolve("tls.key"), Pem.encode(next.key()));
    reload(router);
    assertEquals(
        next.certificate(), TlsPair.connect(router, open(STORAGE_NODE)).getPeerCertificates()[0]);
    assertEquals(0, metric(router, "stator_tls_reload_failing"));
    assertEquals(
        (double) TrustBundle.expiry(next.certificate()).getEpochSecond(),
        metric(router, "stator_tls_certificate_expiry_timestamp_seconds", "tls"));
  }

  @Test
  void aBundleThatIsSeenOnlyOnceIsNotLoaded() throws IOException {
    var other = CertificateAuthority.create();
    trust(files, ca, other);
    trust(directory.of(ADMIN), ca, other);
    issue(directory.of(ADMIN), other, CertificateRequest.of(ADMIN));
    var router = open(ROUTER);
    var session = TlsPair.connect(open(ADMIN), router);

    trust(files, ca);
    router.tls().refresh();
    assertEquals(ADMIN, router.tls().verify(session).role());
    router.tls().refresh();
    assertThrows(SSLException.class, () -> router.tls().verify(session));
  }

  @Test
  void aKubernetesSecretIsReloadedInTheBackground() throws IOException {
    var mount = Files.createDirectory(temp.resolve("mount"));
    for (String version : List.of("..1", "..2")) {
      trust(Files.createDirectory(mount.resolve(version)), ca);
      issue(mount.resolve(version), ca, CertificateRequest.of(MONITOR));
    }
    Files.createSymbolicLink(mount.resolve("..data"), Path.of("..1"));
    for (String name : List.of("ca.crt", "tls.crt", "tls.key")) {
      Files.createSymbolicLink(mount.resolve(name), Path.of("..data", name));
    }
    var monitor = Security.open(mount, MONITOR);
    var next = Pem.readCertificates(mount.resolve("..2/tls.crt")).getFirst();
    assertNotEquals(next, inUse(monitor));

    Files.createSymbolicLink(mount.resolve("..new"), Path.of("..2"));
    Files.move(mount.resolve("..new"), mount.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);

    Await.until("the certificate is reloaded", () -> inUse(monitor).equals(next));
  }

  @Test
  void connectionsAndResumedSessionsEndWhenTheCertificateExpires() throws IOException {
    var request = CertificateRequest.of(ROUTER);
    issue(files, ca, request.withValidity(request.notBefore(), now.plusSeconds(600)));
    var router = open(ROUTER);
    var node = open(STORAGE_NODE);
    var _ = connect(router.tls().context(), node);
    var disconnects = new AtomicInteger();
    var resuming = RoleCertificate.watch(files, ROUTER, () -> now).get().context();
    var _ = node.tls().admit(connect(resuming, node), disconnects::incrementAndGet);
    reload(node);
    assertEquals(0, disconnects.get());

    now = now.plusSeconds(601);
    reload(node);

    assertEquals(1, disconnects.get());
    assertThrows(SSLHandshakeException.class, () -> connect(resuming, node));
    assertThrows(SSLHandshakeException.class, () -> connect(router.tls().context(), node));
  }

  private static SSLSession connect(SSLContext client, Security server) throws IOException {
    var clientEngine = client.createSSLEngine("127.0.0.1", 1);
    clientEngine.setUseClientMode(true);
    var serverEngine = server.tls().serverEngine();
    new TlsPair(clientEngine, serverEngine).close();
    return serverEngine.getSession();
  }

  @Test
  void aClientRoleCannotActAsAServer() throws IOException {
    issue(
        directory.of(MONITOR), ca, CertificateRequest.of(MONITOR).withHosts(List.of("localhost")));
    var refusal =
        assertThrows(SSLException.class, () -> TlsPair.connect(open(ROUTER), open(MONITOR)));
    assertContains("does not have the role of a server", refusal.getMessage());
  }

  @Test
  void namesFromCertificatesStayOnOneLine() {
    assertEquals("'CN=a?b?[2K'", TlsPeer.text(new X500Principal("CN=a\\0Ab\\1B[2K")));
  }
}
