package dev.stator.router.request.http;

import static dev.stator.runtime.security.ProcessRole.ROUTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.request.operation.TestRouter;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.pki.CertificateAuthority;
import dev.stator.runtime.pki.CertificateRequest;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.tls.HandshakeCounts.Port;
import dev.stator.runtime.security.tls.HandshakeCounts.Result;
import dev.stator.runtime.security.tls.ProcessTls;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** HTTPS on the API port, with the JDK's own client sockets. */
class HttpsEndpointTest {
  private static final String KEY = "\"p\":{\"S\":\"a\"},\"s\":{\"N\":\"1\"}";

  @TempDir Path temp;
  private final TestRouter router = new TestRouter().withMusic();
  private final CollectorRegistry metrics = new CollectorRegistry();
  private final Closing closing = new Closing();
  private SecurityDirectory directory;
  private ProcessTls tls;
  private HttpEndpoint endpoint;

  private void start(int connectionsMax, Duration stallTimeout) throws IOException {
    directory = SecurityDirectory.create(temp.resolve("security"));
    tls = new ProcessTls(directory.of(ROUTER), ROUTER, InstantSource.system());
    var limits =
        new HttpLimits(connectionsMax, Duration.ofHours(1), stallTimeout, 1_000, Duration.ZERO);
    endpoint =
        closing.add(
            HttpEndpoint.start(
                "127.0.0.1",
                0,
                tls,
                router.runner,
                Map.of(),
                HttpAccess.OPEN,
                limits,
                router.memory,
                metrics));
  }

  @AfterEach
  void stop() {
    closing.close();
  }

  private Socket connect() throws IOException {
    var socket = closing.add(new Socket());
    socket.setReceiveBufferSize(4096);
    socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), endpoint.port()));
    return socket;
  }

  private SSLSocket connect(X509Certificate ca, String protocol) throws IOException {
    return secure(connect(), ca, protocol);
  }

  private static SSLContext trusting(X509Certificate ca) throws IOException {
    return ((JdkSslContext) SslContextBuilder.forClient().trustManager(ca).build()).context();
  }

  private SSLSocket secure(Socket plain, X509Certificate ca, String protocol) throws IOException {
    return secure(plain, trusting(ca), protocol);
  }

  private SSLSocket secure(Socket plain, SSLContext context, String protocol) throws IOException {
    var socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(plain, "localhost", endpoint.port(), true);
    var parameters = socket.getSSLParameters();
    parameters.setProtocols(new String[] {protocol});
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private SSLSocket connect(String protocol) throws IOException {
    return connect(directory.authority().certificate(), protocol);
  }

  private static String request(String version, String operation, String body) {
    return "POST / %s\r\nHost: localhost\r\nContent-Type: application/x-amz-json-1.0\r\nX-Amz-Date: 20260101T000000Z\r\nX-Amz-Target: DynamoDB_20120810.%s\r\nAuthorization: %s\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(version, operation, TestRouter.AUTHORIZATION, body.length(), body);
  }

  private static void send(Socket socket, String version, String operation, String body)
      throws IOException {
    socket
        .getOutputStream()
        .write(request(version, operation, body).getBytes(StandardCharsets.UTF_8));
  }

  private static String call(Socket socket, String operation, String body) throws IOException {
    send(socket, "HTTP/1.0", operation, body);
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static String item(String value) {
    return "{\"TableName\":\"Music\",\"Item\":{%s,\"v\":{\"S\":\"%s\"}}}".formatted(KEY, value);
  }

  private double dropped(String reason) {
    return metrics.getSampleValue(
        "stator_router_connections_dropped_total", new String[] {"reason"}, new String[] {reason});
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
  void laterConnectionsResumeTheSession(String protocol) throws IOException {
    start(100, Duration.ofHours(1));
    var context = trusting(directory.authority().certificate());
    for (int i = 0; i < 3; i++) {
      assertTrue(call(secure(connect(), context, protocol), "ListTables", "{}").contains("Music"));
    }
    assertEquals(1, tls.handshakes().count(Port.API, Result.FULL));
    assertEquals(2, tls.handshakes().count(Port.API, Result.RESUMED));

    var foreign = CertificateAuthority.create().certificate();
    assertThrows(IOException.class, () -> connect(foreign, protocol));
    Await.until(
        "the failure is counted", () -> tls.handshakes().count(Port.API, Result.FAILED) == 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
  void largeItemsPassInBothDirections(String protocol) throws IOException {
    start(100, Await.TIMEOUT);
    String value =
        new Random(Seeds.get())
            .ints(30_000)
            .mapToObj(Integer::toString)
            .collect(Collectors.joining());
    var socket = connect(protocol);

    send(socket, "HTTP/1.1", "PutItem", item(value));
    String responses = call(socket, "GetItem", "{\"TableName\":\"Music\",\"Key\":{" + KEY + "}}");

    assertTrue(responses.startsWith("HTTP/1.1 200"));
    assertTrue(responses.contains(value));
  }

  @Test
  void plainHttpGetsAnErrorThatSdksShow() throws IOException {
    start(100, Await.TIMEOUT);
    var socket = connect();
    send(socket, "HTTP/1.1", "PutItem", item("x".repeat(100_000)));
    socket.shutdownOutput();

    var response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertTrue(response.startsWith("HTTP/1.1 400"), response);
    assertTrue(
        response.contains("#ValidationException\",\"message\":\"This port serves HTTPS."),
        response);
  }

  @Test
  void anInvalidHandshakeGetsAnAlert() throws IOException {
    start(100, Await.TIMEOUT);
    var socket = connect();
    socket.getOutputStream().write(new byte[] {22, 3, 3, 0, 5, 1, 0, 0, 1, 0});

    assertEquals(21, socket.getInputStream().readAllBytes()[0], "the type of an alert record");
  }

  @Test
  void anInvalidRecordAfterTheHandshakeGetsAnAlert() throws IOException {
    start(100, Await.TIMEOUT);
    var plain = connect();
    var socket = secure(plain, directory.authority().certificate(), "TLSv1.3");
    plain.getOutputStream().write(Arrays.copyOf(new byte[] {23, 3, 3, 0, 32}, 5 + 32));

    // Without an alert, this is the end of the stream.
    assertThrows(SSLException.class, () -> socket.getInputStream().read());
  }

  @Test
  void anOversizedRecordIsNotBuffered() throws IOException {
    start(100, Await.TIMEOUT);
    var socket = connect();
    socket.getOutputStream().write(new byte[] {22, 3, 3, -1, -1});

    var _ = socket.getInputStream().readAllBytes();
    assertEquals(0, dropped("timeout"));
  }

  @Test
  void anApiCertificateOfAnotherCaIsLoadedWithoutARestart() throws IOException {
    start(100, Await.TIMEOUT);
    var publicCa = CertificateAuthority.create();
    var earlier = connect("TLSv1.3");
    assertThrows(SSLException.class, () -> connect(publicCa.certificate(), "TLSv1.3"));

    publicCa
        .issue(CertificateRequest.of(ROUTER).withUnit(""))
        .writeTo(directory.of(ROUTER).resolve("api.crt"), directory.of(ROUTER).resolve("api.key"));
    tls.refresh();
    tls.refresh();

    assertTrue(
        call(connect(publicCa.certificate(), "TLSv1.3"), "ListTables", "{}").contains("Music"));
    assertTrue(call(earlier, "ListTables", "{}").contains("Music"));
  }

  @Test
  void aClientThatStopsReadingIsDisconnected() throws IOException {
    start(100, Duration.ofMillis(500));
    var socket = connect("TLSv1.3");
    assertEquals("{}", router.call("PutItem", item("x".repeat(390_000))));
    String get = request("HTTP/1.1", "GetItem", "{\"TableName\":\"Music\",\"Key\":{" + KEY + "}}");
    socket.getOutputStream().write(get.repeat(30).getBytes(StandardCharsets.UTF_8));

    Await.until("the deadline closes it", () -> dropped("timeout") == 1);
    Await.until("its memory is free", () -> router.memory.usedBytes() == 0);
  }

  @Test
  void aStalledHandshakeHasADeadlineAndACompletedOneBecomesIdle() throws IOException {
    start(100, Duration.ofSeconds(2));
    var _ = call(connect("TLSv1.3"), "ListTables", "{}"); // loads the classes
    var completed = connect("TLSv1.3");
    var stalled = connect();
    stalled.getOutputStream().write(new byte[] {22, 3, 1, 2, 0});

    assertEquals(-1, stalled.getInputStream().read());
    assertTrue(call(completed, "ListTables", "{}").contains("Music"));
  }

  @Test
  @Slow
  void aStalledHandshakeIsReplacedAtTheConnectionLimit() throws IOException {
    start(1, Await.TIMEOUT);
    var stalled = connect();
    stalled.getOutputStream().write(new byte[] {22, 3, 1, 2, 0});
    Await.until("it is counted", () -> metrics.getSampleValue("stator_router_connections") == 1);

    Await.until(
        "a new connection replaces it",
        () -> {
          connect().close();
          return dropped("evicted") > 0;
        });

    assertEquals(-1, stalled.getInputStream().read());
  }
}
