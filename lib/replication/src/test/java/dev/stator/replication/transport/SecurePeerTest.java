package dev.stator.replication.transport;

import static dev.stator.runtime.security.ProcessRole.CONTROL_PLANE;
import static dev.stator.runtime.security.ProcessRole.STORAGE_NODE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.memory.TestMemory;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.net.HostResolver;
import dev.stator.runtime.pki.CertificateRequest;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.connection.PendingHandshakes;
import dev.stator.runtime.security.tls.HandshakeCounts.Port;
import dev.stator.runtime.security.tls.HandshakeCounts.Result;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Raft transport with mutual TLS. */
class SecurePeerTest {
  private static final byte[] HELLO = {1, 2, 3};

  @TempDir Path temp;
  private final Closing closing = new Closing();
  private final AtomicInteger requests = new AtomicInteger();
  private volatile Instant now = Instant.now().plusSeconds(60);
  private SecurityDirectory directory;

  @BeforeEach
  void create() throws IOException {
    directory = SecurityDirectory.create(temp.resolve("security"));
  }

  @AfterEach
  void close() {
    closing.close();
  }

  private Security open(ProcessRole role) throws IOException {
    return Security.open(directory.path(), role, () -> now);
  }

  private InetSocketAddress serve(Security security) throws IOException {
    PeerServer.Service echo =
        (_, request) -> {
          requests.incrementAndGet();
          return CompletableFuture.completedFuture(request);
        };
    return closing
        .add(PeerServer.start("127.0.0.1:0", echo, TestMemory.ample().receiving(), security))
        .address();
  }

  private static byte[] call(PeerClient client, InetSocketAddress server, byte[] request)
      throws IOException {
    return client.call("127.0.0.1:" + server.getPort(), 1, request, () -> {});
  }

  private PeerClient client(Security security) {
    return closing.add(new PeerClient(Await.TIMEOUT, security));
  }

  private void assertRefused(String reason, Security caller, InetSocketAddress server) {
    var refusal = assertThrows(IOException.class, () -> call(client(caller), server, HELLO));
    assertTrue(refusal.getMessage().contains(reason), refusal.toString());
    assertEquals(0, requests.get());
  }

  @Test
  void requestsOfEverySizeArriveWhole() throws IOException {
    var server = serve(open(STORAGE_NODE));
    var client = client(open(STORAGE_NODE));
    for (int size : new int[] {0, 1, 4_096, 16_384, 16_385, Connection.BODY_BYTES_MAX}) {
      var request = new byte[size];
      new Random(Seeds.get()).nextBytes(request);
      assertArrayEquals(request, call(client, server, request));
    }
  }

  @Test
  void mismatchesAreExplained() throws IOException {
    var server = serve(open(STORAGE_NODE));
    var foreign = SecurityDirectory.create(temp.resolve("foreign"));

    assertRefused("it uses TLS, but this process does not", Security.NONE, server);
    assertRefused("it does not use TLS", open(STORAGE_NODE), serve(Security.NONE));
    assertRefused("it has the role storage-node", open(CONTROL_PLANE), server);
    assertRefused("does not lead to a CA", foreign.open(STORAGE_NODE), server);
    Files.writeString(
        foreign.of(STORAGE_NODE).resolve("ca.crt"),
        Files.readString(foreign.caCertificate()) + Files.readString(directory.caCertificate()));
    assertRefused(
        "it rejected the certificate of this process", foreign.open(STORAGE_NODE), server);
  }

  @Test
  void theClusterCheckAlsoExplainsThatThePeerUsesTls() throws IOException {
    var server = serve(open(CONTROL_PLANE));
    var cluster = new ClusterCheck(() -> "ours");
    try (var client = new PeerClient(Await.TIMEOUT, Security.NONE, cluster, HostResolver.SYSTEM)) {
      var refusal = assertThrows(IOException.class, () -> call(client, server, HELLO));
      assertTrue(String.valueOf(refusal.getMessage()).contains("it uses TLS"), refusal.toString());
    }
  }

  @Test
  void aPooledConnectionEndsWhenTheCertificateExpires() throws IOException {
    var security = open(STORAGE_NODE);
    var server = serve(security);
    var client = client(directory.open(STORAGE_NODE));
    assertArrayEquals(HELLO, call(client, server, HELLO));

    now = now.plus(Duration.ofDays(CertificateRequest.DEFAULT_DAYS));
    security.tls().refresh();

    requests.set(0);
    var refusal = assertThrows(IOException.class, () -> call(client, server, HELLO));
    assertTrue(refusal.getMessage().contains("it rejected the certificate"), refusal.toString());
    assertEquals(0, requests.get());
  }

  @Test
  void aLaneEndsWhenTheCertificateExpires() throws IOException {
    var security = open(STORAGE_NODE);
    String address = "127.0.0.1:" + serve(security).getPort();
    var client = client(directory.open(STORAGE_NODE));
    var lane = LaneCall.open(client, address);
    for (int size : new int[] {0, 16_384, Lane.REQUEST_BYTES_MAX}) {
      var request = new byte[size];
      new Random(Seeds.get()).nextBytes(request);
      assertArrayEquals(request, LaneCall.start(lane, 1, request).reply());
    }

    now = now.plus(Duration.ofDays(CertificateRequest.DEFAULT_DAYS));
    security.tls().refresh();
    var late = new LaneCall();
    assertTrue(!lane.call(1, HELLO, late) || late.failure().contains("the lane has ended"));
  }

  @Test
  void laterConnectionsResumeTheSessionUntilTheCertificateExpires() throws IOException {
    var security = open(STORAGE_NODE);
    var server = serve(security);
    var caller = directory.open(STORAGE_NODE);
    for (int i = 0; i < 3; i++) {
      try (var client = new PeerClient(Await.TIMEOUT, caller)) {
        assertArrayEquals(HELLO, call(client, server, HELLO));
      }
    }
    var counts = security.tls().handshakes();
    assertEquals(1, counts.count(Port.RAFT, Result.FULL));
    assertEquals(2, counts.count(Port.RAFT, Result.RESUMED));

    now = now.plus(Duration.ofDays(CertificateRequest.DEFAULT_DAYS));
    requests.set(0);
    assertThrows(IOException.class, () -> call(client(caller), server, HELLO));
    assertRefused("it rejected the certificate", caller, server);
    Await.until("both failures are counted", () -> counts.count(Port.RAFT, Result.FAILED) == 2);
  }

  @Test
  void aResumedSessionWithTheWrongRoleIsRefused() throws IOException {
    var security = open(STORAGE_NODE);
    var server = serve(security);
    var caller = open(CONTROL_PLANE);
    for (int i = 0; i < 2; i++) {
      var socket = closing.add(new Socket(server.getAddress(), server.getPort()));
      var connection = closing.add(Connection.client(socket, "node1:1", caller));
      var _ = connection.handshake(caller.tls(), Runnable::run);
      connection.write(1, HELLO);
      assertEquals(Connection.REFUSAL, connection.read().kind);
    }
    assertEquals(1, security.tls().handshakes().count(Port.RAFT, Result.RESUMED));
    assertEquals(0, requests.get());
  }

  @Test
  void aHandshakeWaitsForAPermitAndHoldsNoneWhileItsPeerIsSilent() throws Exception {
    var security = open(STORAGE_NODE);
    var permits = new Semaphore(0);
    var authenticator = new PeerAuthenticator(security, permits);
    var listener = closing.add(new ServerSocket(0, 2, InetAddress.getLoopbackAddress()));
    Callable<Connection> accept = () -> authenticator.authenticate(listener.accept());
    closing.add(new Socket(listener.getInetAddress(), listener.getLocalPort()));
    var silent = listener.accept();
    Thread.startVirtualThread(new FutureTask<>(() -> authenticator.authenticate(silent)));
    Thread.startVirtualThread(new FutureTask<>(accept));

    var socket = closing.add(new Socket(listener.getInetAddress(), listener.getLocalPort()));
    var connection = closing.add(Connection.client(socket, "node1:1", security));
    var handshake = new FutureTask<>(() -> connection.handshake(security.tls(), Runnable::run));
    Thread.startVirtualThread(handshake);
    Await.until("the server waits for a permit", permits::hasQueuedThreads);
    permits.release();
    assertEquals(STORAGE_NODE, handshake.get().peer().role());
  }

  @Test
  void aConnectionThatSendsNothingIsNoFailedHandshake() throws IOException {
    var security = open(STORAGE_NODE);
    var listener = closing.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    new Socket(listener.getInetAddress(), listener.getLocalPort()).close();

    assertThrows(
        IOException.class, () -> new PeerAuthenticator(security).authenticate(listener.accept()));
    assertEquals(0, security.tls().handshakes().count(Port.RAFT, Result.FAILED));
  }

  @Test
  void aHandshakeThatIsNotAnsweredTimesOut() throws IOException {
    var silent = closing.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    var client = closing.add(new PeerClient(Duration.ofMillis(100), open(STORAGE_NODE)));

    assertThrows(
        SocketTimeoutException.class,
        () -> call(client, (InetSocketAddress) silent.getLocalSocketAddress(), HELLO));
  }

  @Test
  @Slow
  void silentConnectionsDoNotKeepAPeerOut() throws IOException {
    var server = serve(open(STORAGE_NODE));
    var first = closing.add(new Socket(server.getAddress(), server.getPort()));
    first.setSoTimeout((int) Await.TIMEOUT.toMillis());
    for (int i = 0; i < PendingHandshakes.COUNT_MAX; i++) {
      closing.add(new Socket(server.getAddress(), server.getPort()));
    }

    assertEquals(-1, first.getInputStream().read());
    assertArrayEquals(HELLO, call(client(open(STORAGE_NODE)), server, HELLO));
  }
}
