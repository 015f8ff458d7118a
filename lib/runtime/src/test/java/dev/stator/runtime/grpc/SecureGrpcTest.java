package dev.stator.runtime.grpc;

import static dev.stator.runtime.security.ProcessRole.ADMIN;
import static dev.stator.runtime.security.ProcessRole.CONTROL_PLANE;
import static dev.stator.runtime.security.ProcessRole.ROUTER;
import static dev.stator.runtime.security.ProcessRole.STORAGE_NODE;
import static dev.stator.runtime.security.TestCertificates.assertContains;
import static dev.stator.runtime.security.TestCertificates.issue;
import static dev.stator.runtime.security.TestCertificates.reload;
import static dev.stator.runtime.security.TestCertificates.trust;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.runtime.audit.AuditEvent;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.pki.CertificateAuthority;
import dev.stator.runtime.pki.CertificateRequest;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.connection.PendingHandshakes;
import dev.stator.runtime.security.tls.HandshakeCounts.Port;
import dev.stator.runtime.security.tls.HandshakeCounts.Result;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real connections to a server whose methods have the names of real RPCs. */
class SecureGrpcTest {
  private static final MethodDescriptor<String, String> SUBMIT = method("SubmitJob");
  private static final MethodDescriptor<String, String> WATCH = method("Watch");

  @TempDir Path temp;
  private final Closing closing = new Closing();
  private final List<AuditEvent> audit = new CopyOnWriteArrayList<>();
  private SecurityDirectory directory;

  private static MethodDescriptor<String, String> method(String name) {
    return MethodDescriptor.newBuilder(new Text(), new Text())
        .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
        .setFullMethodName("stator.v1.ControlPlaneService/" + name)
        .build();
  }

  private static void submit(String request, StreamObserver<String> replies) {
    RpcCaller.auditResource(request);
    replies.onNext("done");
    replies.onCompleted();
  }

  private static void watch(String request, StreamObserver<String> replies) {
    replies.onNext(request);
  }

  private static BindableService service(MethodDescriptor<String, String> first) {
    return () ->
        ServerServiceDefinition.builder("stator.v1.ControlPlaneService")
            .addMethod(first, ServerCalls.asyncServerStreamingCall(SecureGrpcTest::submit))
            .addMethod(WATCH, ServerCalls.asyncServerStreamingCall(SecureGrpcTest::watch))
            .build();
  }

  @BeforeEach
  void create() throws IOException {
    directory = SecurityDirectory.create(temp.resolve("security"));
  }

  @AfterEach
  void close() {
    closing.close();
  }

  private Security open(ProcessRole role) throws IOException {
    return Security.open(directory.path(), role, InstantSource.system()).withAudit(audit::add);
  }

  private int serve(Security security) throws IOException {
    return closing.add(GrpcServer.start("127.0.0.1", 0, security, service(SUBMIT))).port();
  }

  private Iterator<String> call(
      Security caller, int port, MethodDescriptor<String, String> method) {
    return ClientCalls.blockingServerStreamingCall(
        closing.add(new GrpcChannels(caller)).to("127.0.0.1:" + port),
        method,
        CallOptions.DEFAULT.withDeadlineAfter(Await.TIMEOUT),
        "job 1");
  }

  private Status failure(Security caller, int port) {
    return assertThrows(StatusRuntimeException.class, () -> call(caller, port, SUBMIT).next())
        .getStatus();
  }

  private String awaitAudit(AuditEvent.Category category) {
    Await.until("the record", () -> audit.stream().anyMatch(event -> event.category() == category));
    var event =
        audit.stream().filter(each -> each.category() == category).findFirst().orElseThrow();
    return List.of(
            event.operation(),
            String.valueOf(event.principal()),
            event.sourceIp(),
            event.resources())
        .toString();
  }

  @Test
  void aMethodWithoutARuleStopsTheStart() {
    var failure =
        assertThrows(
            IllegalStateException.class,
            () -> GrpcServer.start("127.0.0.1", 0, open(CONTROL_PLANE), service(method("Future"))));
    assertContains("ControlPlaneService/Future has no rule", failure.getMessage());
  }

  @Test
  void changesAndDenialsAreAudited() throws IOException {
    int port = serve(open(CONTROL_PLANE));

    assertEquals("done", call(open(ADMIN), port, SUBMIT).next());
    var denied = failure(open(STORAGE_NODE), port);

    assertEquals(Status.Code.PERMISSION_DENIED, denied.getCode());
    assertEquals(
        "A certificate with the role storage-node may not call SubmitJob. It needs the role router or admin.",
        denied.getDescription());
    assertEquals(
        "[SubmitJob, CN=admin,OU=stator-admin,O=Stator, 127.0.0.1, [job 1]]",
        awaitAudit(AuditEvent.Category.CHANGE));
    assertEquals(
        "[SubmitJob, CN=storage-node,OU=stator-storage-node,O=Stator, 127.0.0.1, []]",
        awaitAudit(AuditEvent.Category.DENIED));
  }

  @Test
  void mismatchesAreExplained() throws IOException {
    int secure = serve(open(CONTROL_PLANE));
    var foreign = SecurityDirectory.create(temp.resolve("foreign")).open(ADMIN);

    assertContains(
        "it uses TLS, but this process does not", failure(Security.NONE, secure).getDescription());
    assertEquals("[Connect, null, 127.0.0.1, []]", awaitAudit(AuditEvent.Category.UNAUTHENTICATED));
    assertContains(
        "it does not use TLS", failure(open(ADMIN), serve(Security.NONE)).getDescription());
    assertContains("does not lead to a CA in", failure(foreign, secure).getDescription());
  }

  @Test
  void laterConnectionsResumeTheSessionAndKeepTheCallersRole() throws IOException {
    var server = open(CONTROL_PLANE);
    int port = serve(server);
    var admin = open(ADMIN);
    var node = open(STORAGE_NODE);
    for (int i = 0; i < 2; i++) {
      assertEquals("done", call(admin, port, SUBMIT).next());
      assertEquals(Status.Code.PERMISSION_DENIED, failure(node, port).getCode());
    }
    var counts = server.tls().handshakes();
    assertEquals(2, counts.count(Port.GRPC, Result.FULL));
    assertEquals(2, counts.count(Port.GRPC, Result.RESUMED));

    var _ = failure(Security.NONE, port);
    Await.until("the failure is counted", () -> counts.count(Port.GRPC, Result.FAILED) > 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aResumedSessionCarriesNoCallOnceACertificateHasExpired(boolean onServer) throws IOException {
    var now = new AtomicReference<>(Instant.now().plusSeconds(60));
    var checking =
        Security.open(directory.path(), onServer ? CONTROL_PLANE : ADMIN, now::get)
            .withAudit(audit::add);
    int port = serve(onServer ? checking : open(CONTROL_PLANE));
    var admin = onServer ? open(ADMIN) : checking;
    assertEquals("job 1", call(admin, port, WATCH).next());

    now.set(now.get().plus(Duration.ofDays(CertificateRequest.DEFAULT_DAYS)));
    assertEquals(Status.Code.UNAVAILABLE, failure(admin, port).getCode());
    assertFalse(audit.stream().anyMatch(event -> event.category() == AuditEvent.Category.CHANGE));
  }

  @Test
  void callsWithinAServerAreAuthorizedAndAuditedByRole() throws IOException {
    int port = TestPorts.reserve();
    // Nothing listens on the advertised address, so a call over a socket would fail.
    var transport = InProcessTransport.forAddresses("::1", List.of(port));
    var admin =
        closing.add(transport.start(() -> new GrpcChannels(open(ADMIN)))).to("[::1]:" + port);
    var node =
        closing
            .add(transport.start(() -> new GrpcChannels(open(STORAGE_NODE))))
            .to("[::1]:" + port);
    closing.add(
        transport.start(
            () -> GrpcServer.start("127.0.0.1", port, open(CONTROL_PLANE), service(SUBMIT))));

    var allowed = ClientCalls.blockingServerStreamingCall(admin, SUBMIT, CallOptions.DEFAULT, "");
    assertEquals("done", allowed.next());
    var denied = ClientCalls.blockingServerStreamingCall(node, SUBMIT, CallOptions.DEFAULT, "");
    assertEquals(
        Status.Code.PERMISSION_DENIED,
        assertThrows(StatusRuntimeException.class, denied::next).getStatus().getCode());
    assertContains("OU=stator-storage-node", awaitAudit(AuditEvent.Category.DENIED));
  }

  /** The kernel accepts connections for a paused process, as it does for this listener. */
  private int silentPort() throws IOException {
    return closing.add(new ServerSocket(0, 8, InetAddress.getLoopbackAddress())).getLocalPort();
  }

  @Test
  void aTimeoutIsDescribedWithoutInternalState() throws IOException {
    var channel = closing.add(new GrpcChannels(open(ADMIN))).to("127.0.0.1:" + silentPort());
    Await.until(
        "a call times out after it has started",
        () -> {
          var options = CallOptions.DEFAULT.withDeadlineAfter(Duration.ofMillis(50));
          var replies = ClientCalls.blockingServerStreamingCall(channel, SUBMIT, options, "");
          String message = assertThrows(StatusRuntimeException.class, replies::next).getMessage();
          assertFalse(message.contains("["), message);
          return message.contains("deadline exceeded after");
        });
  }

  /** Waits 10 seconds for the handshake's timeout. */
  @Test
  @Soak
  void aPausedServerIsExplained() throws IOException {
    assertEquals(
        "no TLS handshake; the process may be paused, overloaded or cut off",
        failure(open(ADMIN), silentPort()).getDescription());
  }

  @Test
  void aRequestIsNotSentToAServerWithAnotherRole() throws IOException {
    var status = failure(open(ADMIN), serve(open(STORAGE_NODE)));

    assertContains("it has the role storage-node, not control-plane", status.getDescription());
    assertEquals(List.of(), audit);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void removingTheOldCaEndsOpenStreams(boolean onServer) throws IOException {
    var oldCa = directory.authority();
    var newCa = CertificateAuthority.create();
    var server = open(CONTROL_PLANE);
    var client = open(ROUTER);
    int port = serve(server);
    var stream = call(client, port, WATCH);
    assertEquals("job 1", stream.next());

    for (var process : List.of(server, client)) {
      trust(process.directory(), oldCa, newCa);
      issue(process.directory(), newCa, CertificateRequest.of(process.role()));
    }
    reload(server, client);
    var newStream = call(client, port, WATCH);
    assertEquals("job 1", newStream.next());
    var first = onServer ? server : client;
    trust(first.directory(), newCa);
    reload(first);

    var ended = assertThrows(StatusRuntimeException.class, stream::next);
    assertEquals(Status.Code.UNAVAILABLE, ended.getStatus().getCode());
    assertEquals("job 1", call(client, port, WATCH).next());
  }

  @Test
  @Slow
  void silentConnectionsDoNotKeepAPeerOut() throws IOException {
    int port = serve(open(CONTROL_PLANE));
    var admin = open(ADMIN);
    var first = closing.add(new Socket(InetAddress.getLoopbackAddress(), port));
    first.setSoTimeout((int) Await.TIMEOUT.toMillis());
    for (int i = 0; i < PendingHandshakes.COUNT_MAX + 16; i++) {
      closing.add(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    var _ = first.getInputStream().readAllBytes(); // returns when the server closes it
    assertEquals("done", call(admin, port, SUBMIT).next());
  }
}
