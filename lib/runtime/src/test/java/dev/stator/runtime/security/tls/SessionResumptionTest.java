package dev.stator.runtime.security.tls;

import static dev.stator.runtime.security.ProcessRole.ROUTER;
import static dev.stator.runtime.security.ProcessRole.STORAGE_NODE;
import static dev.stator.runtime.security.TestCertificates.assertContains;
import static dev.stator.runtime.security.TestCertificates.issue;
import static dev.stator.runtime.security.TestCertificates.reload;
import static dev.stator.runtime.security.TestCertificates.trust;
import static dev.stator.runtime.security.tls.HandshakeCounts.Port.RAFT;
import static dev.stator.runtime.security.tls.HandshakeCounts.Result.FULL;
import static dev.stator.runtime.security.tls.HandshakeCounts.Result.RESUMED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.runtime.pki.CertificateAuthority;
import dev.stator.runtime.pki.CertificateRequest;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.TlsPair;
import dev.stator.runtime.security.connection.TlsFailures;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A resumed session saves the handshake's signatures, but none of the checks of its peer. */
class SessionResumptionTest {
  private static final String ADDRESS = "node1:7200";

  @TempDir Path temp;
  private volatile Instant clientNow = Instant.now().plusSeconds(60);
  private volatile Instant serverNow = clientNow;
  private CertificateAuthority ca;
  private Security client;
  private Security server;

  private record Peers(TlsPeer client, TlsPeer server) {}

  @BeforeEach
  void create() throws IOException {
    var directory = SecurityDirectory.create(temp.resolve("security"));
    ca = directory.authority();
    client = Security.open(directory.path(), STORAGE_NODE, () -> clientNow);
    server = Security.open(directory.path(), ROUTER, () -> serverNow);
  }

  /** Connects as the internal ports do. */
  private Peers connect() throws IOException {
    var clientEngine = client.tls().clientEngine(ADDRESS);
    var serverEngine = server.tls().serverEngine();
    handshake(clientEngine, serverEngine);
    return new Peers(
        server.tls().verify(serverEngine.getSession()),
        client.tls().verify(clientEngine.getSession()));
  }

  private void handshake(SSLEngine clientEngine, SSLEngine serverEngine) throws IOException {
    try (var counted = server.tls().handshakes().begin(RAFT)) {
      new TlsPair(clientEngine, serverEngine).close();
      counted.completed(serverEngine.getSession());
    }
  }

  private void assertHandshakes(long full, long resumed) {
    var counts = server.tls().handshakes();
    assertEquals(
        List.of(full, resumed), List.of(counts.count(RAFT, FULL), counts.count(RAFT, RESUMED)));
  }

  private void connectTwice() throws IOException {
    assertEquals(connect(), connect());
    assertHandshakes(1, 1);
  }

  @Test
  void everyLaterConnectionToAnAddressResumesAndKeepsTheRoles() throws IOException {
    connectTwice();
    var peers = connect();
    assertEquals(List.of(STORAGE_NODE, ROUTER), List.of(peers.client.role(), peers.server.role()));
    handshake(client.tls().clientEngine("node2:7200"), server.tls().serverEngine());
    assertHandshakes(2, 2);

    var registry = new CollectorRegistry();
    registry.register(ProcessTls.metrics(List.of(server.tls())));
    assertEquals(
        2,
        registry.getSampleValue(
            "stator_tls_handshakes_total",
            new String[] {"role", "port", "result"},
            new String[] {"router", "raft", "resumed"}));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anExpiredCertificateIsRefusedAndTheNextHandshakeSaysWhy(boolean ofClient)
      throws IOException {
    var holder = ofClient ? client : server;
    var request = CertificateRequest.of(holder.role());
    var expiry = clientNow.plusSeconds(600);
    issue(holder.directory(), ca, request.withValidity(request.notBefore(), expiry));
    reload(holder);
    connectTwice();

    if (ofClient) {
      serverNow = expiry.plusSeconds(1);
    } else {
      clientNow = expiry.plusSeconds(1);
    }
    assertContains("expired at", assertThrows(SSLException.class, this::connect).getMessage());
    assertHandshakes(1, 2);
    assertContains(
        ofClient ? "it rejected the certificate of this process" : "expired at",
        TlsFailures.explain(assertThrows(SSLException.class, this::connect)));
    assertHandshakes(1, 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRenewedCertificateIsPresentedAtOnce(boolean ofClient) throws IOException {
    connectTwice();
    var holder = ofClient ? client : server;
    issue(holder.directory(), ca, CertificateRequest.of(holder.role()));
    reload(holder);

    assertEquals(new Peers(client.tls().self(), server.tls().self()), connect());
    assertHandshakes(2, 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noSessionOutlivesTheRemovalOfItsCa(boolean onClient) throws IOException {
    var newCa = CertificateAuthority.create();
    var first = onClient ? client : server;
    trust(client.directory(), ca, newCa);
    trust(server.directory(), ca, newCa);
    issue(first.directory(), newCa, CertificateRequest.of(first.role()));
    reload(client, server);
    connectTwice();

    trust(first.directory(), newCa);
    reload(first);
    assertThrows(SSLException.class, this::connect);
    assertHandshakes(1, 1);
  }

  @Test
  void aSessionOfTheApiPortDoesNotReplaceTheCertificateOnAnInternalPort() throws IOException {
    handshake(client.tls().clientEngine(ADDRESS), server.tls().apiEngine());
    handshake(client.tls().clientEngine(ADDRESS), server.tls().apiEngine());
    assertHandshakes(1, 1);

    assertEquals(STORAGE_NODE, connect().client.role());
    assertHandshakes(2, 1);
  }
}
