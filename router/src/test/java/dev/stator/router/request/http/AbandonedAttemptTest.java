package dev.stator.router.request.http;

import static dev.stator.runtime.security.ProcessRole.ROUTER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.request.operation.TestRouter;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.tls.ProcessTls;
import dev.stator.testing.Await;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes that wait in a router while their client closes the connection, or keeps it open. */
class AbandonedAttemptTest {
  private static final String KEY = "{\"p\":{\"S\":\"a\"},\"s\":{\"N\":\"1\"}}";
  private static final String PUT = "{\"TableName\":\"Music\",\"Item\":" + KEY + "}";
  private static final Map<String, String> BODIES =
      Map.of(
          "PutItem",
          PUT,
          "GetItem",
          "{\"TableName\":\"Music\",\"Key\":" + KEY + "}",
          "BatchWriteItem",
          "{\"RequestItems\":{\"Music\":[{\"PutRequest\":{\"Item\":" + KEY + "}}]}}",
          "TransactWriteItems",
          "{\"TransactItems\":[{\"Put\":" + PUT + "}]}",
          "DeleteTable",
          "{\"TableName\":\"Music\"}");

  @TempDir Path temp;
  private final TestRouter router = new TestRouter().withMusic();
  private final Closing closing = new Closing();
  private final CompletableFuture<Boolean> paused = new CompletableFuture<>();
  private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
  private Socket socket;

  @AfterEach
  void stop() {
    resumed.complete(true);
    closing.close();
  }

  @ParameterizedTest
  @CsvSource({
    "PutItem, false",
    "PutItem, true",
    "BatchWriteItem, false",
    "TransactWriteItems, false",
    "DeleteTable, false"
  })
  void aLateAttemptOnAClosedConnectionHasNoEffect(String operation, boolean https)
      throws Exception {
    connect(https);
    send(operation, 60, invocationId());
    socket.shutdownOutput();

    String response = resume();

    assertTrue(response.contains("closed the connection"), response);
    assertEquals("{}", router.call("GetItem", BODIES.get("GetItem")));
  }

  @ParameterizedTest
  @CsvSource({"600, false", "-600, false", "600, true"})
  void aConnectedClientMayHaveASkewedClockAndPipelineRequests(long ageSeconds, boolean https)
      throws Exception {
    connect(https);
    send("PutItem", ageSeconds, invocationId());
    send("GetItem", ageSeconds, "Connection: close\r\nX-Padding: " + "x".repeat(5_000) + "\r\n");

    String responses = resume();

    assertTrue(responses.contains("\"Item\""), responses);
  }

  @ParameterizedTest
  @CsvSource({"-9, true", "60, false", "30000000, true"})
  void aClientMayHalfCloseWithACurrentOrFixedDateOrWithoutAnId(long ageSeconds, boolean hasId)
      throws Exception {
    connect(false);
    send("PutItem", ageSeconds, hasId ? invocationId() : "");
    socket.shutdownOutput();

    String response = resume();

    assertTrue(response.startsWith("HTTP/1.1 200"), response);
  }

  /** A proxy can keep its connection open after its client has left. */
  @ParameterizedTest
  @CsvSource({
    "PutItem, 45, true, 500",
    "PutItem, 45, false, 500",
    "BatchWriteItem, 45, true, 500",
    "TransactWriteItems, 45, true, 500",
    "DeleteTable, 45, true, 500",
    "GetItem, 45, true, 200",
    "PutItem, -9, true, 200"
  })
  void afterALongPauseAnOldWriteHasNoEffectOnAnOpenConnection(
      String operation, long ageSeconds, boolean hasId, int status) throws Exception {
    connect(false);
    router.runner.watchPauses(resumed::isDone);
    send(operation, ageSeconds, "Connection: close\r\n" + (hasId ? invocationId() : ""));

    String response = resume();
    assertTrue(response.startsWith("HTTP/1.1 " + status), response);
    assertEquals(ageSeconds > 0, router.call("GetItem", BODIES.get("GetItem")).equals("{}"));
  }

  private void connect(boolean https) throws IOException {
    router.runner.blockWhile(() -> {
      paused.complete(true);
      resumed.join();
      return null;
    });
    var directory = https ? SecurityDirectory.create(temp.resolve("security")) : null;
    var endpoint =
        HttpEndpoint.start(
            "127.0.0.1",
            0,
            directory == null
                ? null
                : new ProcessTls(directory.of(ROUTER), ROUTER, InstantSource.system()),
            router.runner,
            Map.of(),
            HttpAccess.OPEN,
            new HttpLimits(10, Await.TIMEOUT, Await.TIMEOUT, 1_000, Duration.ZERO),
            router.memory,
            new CollectorRegistry());
    int port = closing.add(endpoint).port();
    socket = closing.add(new Socket(InetAddress.getLoopbackAddress(), port));
    socket.setTcpNoDelay(true);
    socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
    if (directory != null) {
      var trust = SslContextBuilder.forClient().trustManager(directory.authority().certificate());
      var factory = ((JdkSslContext) trust.build()).context().getSocketFactory();
      socket = factory.createSocket(socket, "localhost", port, true);
    }
  }

  private static String invocationId() {
    return "amz-sdk-invocation-id: " + UUID.randomUUID() + "\r\namz-sdk-request: attempt=1\r\n";
  }

  private void send(String operation, long ageSeconds, String headers) throws Exception {
    var signed = Instant.now().minusSeconds(ageSeconds).truncatedTo(ChronoUnit.SECONDS);
    String date = signed.toString().replaceAll("[-:]", "");
    String body = BODIES.get(operation);
    String request =
        "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-amz-json-1.0\r\nX-Amz-Date: %s\r\nX-Amz-Target: DynamoDB_20120810.%s\r\nAuthorization: %s\r\nContent-Length: %d\r\n%s\r\n%s"
            .formatted(date, operation, TestRouter.AUTHORIZATION, body.length(), headers, body);
    socket.getOutputStream().write(request.getBytes(UTF_8));
    paused.get(Await.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private String resume() throws IOException {
    resumed.complete(true);
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }
}
