package dev.stator.router.request.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.request.http.HttpEndpoint.Page;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.testing.Await;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shutdown of the API port, and its responses to probes and to errors. */
class HttpDrainTest {
  private final CompletableFuture<Void> slowPageStarted = new CompletableFuture<>();
  private final CompletableFuture<String> slowPage = new CompletableFuture<>();
  private final CollectorRegistry metrics = new CollectorRegistry();
  private HttpEndpoint endpoint;
  private int port;

  @BeforeEach
  void start() throws IOException {
    Map<String, Page> pages =
        Map.of(
            "/slow", new Page.Text("text/plain", this::awaitSlowPage),
            "/broken", new Page.Text("text/plain", HttpDrainTest::throwError),
            "/ready", new Page.Probe(() -> Map.of("process", "starting"), "Zürich 1"));
    endpoint =
        HttpEndpoint.start(
            "127.0.0.1",
            0,
            null,
            new TestRouter().runner,
            pages,
            HttpAccess.OPEN,
            HttpLimits.forHeap(384 << 20),
            new MemoryAccount(148 << 20),
            metrics);
    port = endpoint.port();
  }

  @AfterEach
  void stop() {
    slowPage.complete("");
    endpoint.close();
  }

  private String awaitSlowPage() {
    slowPageStarted.complete(null);
    try {
      return slowPage.get();
    } catch (InterruptedException | ExecutionException e) {
      slowPage.complete("interrupted");
      return "";
    }
  }

  private static String throwError() {
    throw new NoClassDefFoundError("test");
  }

  @Test
  void drainingRefusesNewConnectionsClosesIdleOnesAndFinishesRequests() throws Exception {
    try (var idle = connect();
        var busy = get("/slow")) {
      slowPageStarted.join();
      var drain = Thread.ofPlatform().start(() -> endpoint.drain(Await.TIMEOUT));
      Await.until("the listener is closed", this::refusesConnections);
      assertEquals("", readAll(idle));
      slowPage.complete("finished");
      String response = readAll(busy);
      assertTrue(response.matches("(?s)HTTP/1.1 200.*Connection: close.*finished"), response);
      drain.join();
    }
  }

  @Test
  void theTimeoutAbortsARequestThatDoesNotFinish() throws Exception {
    try (var busy = get("/slow")) {
      slowPageStarted.join();
      endpoint.drain(Duration.ofMillis(1));
      assertEquals("", readAll(busy));
      Await.until("the handler is interrupted", slowPage::isDone);
    }
  }

  @Test
  void aRefusedClientThatStaysConnectedDoesNotDelayADrain() throws Exception {
    try (var refused = get("/%zz")) {
      assertTrue(readAll(refused).startsWith("HTTP/1.1 400"));
      Await.until(
          "the connection counts as idle",
          () -> {
            endpoint.closeConnections();
            return metrics.getSampleValue("stator_router_connections") == 0;
          });
      assertEquals(
          0,
          metrics.getSampleValue(
              "stator_router_connections_dropped_total",
              new String[] {"reason"},
              new String[] {"timeout"}));
    }
  }

  @Test
  void pipelinedRequestsAreAnsweredAfterTheClientHasClosedItsOutput() throws Exception {
    try (var socket = get("/slow")) {
      var request = "GET /ready HTTP/1.1\r\nHost: x\r\n\r\n";
      socket.getOutputStream().write(request.repeat(500).getBytes(UTF_8));
      socket.shutdownOutput();
      slowPage.complete("finished");
      String responses = readAll(socket);
      assertTrue(responses.startsWith("HTTP/1.1 200"), responses);
      assertEquals(501, responses.split("HTTP/1.1 503", -1).length);
    }
  }

  @Test
  void aProbeGivesTheReasonAndTheZone() throws Exception {
    endpoint.disableKeepAlive();
    try (var socket = get("/ready")) {
      String response = readAll(socket);
      assertTrue(
          response.matches("(?s)HTTP/1.1 503.*X-Stator-Az: Z%C3%BCrich%201.*process: starting\n"),
          response);
    }
  }

  @Test
  void anErrorInAHandlerIsAnInternalServerError() throws Exception {
    endpoint.disableKeepAlive();
    try (var socket = get("/broken")) {
      String response = readAll(socket);
      assertTrue(response.matches("(?s)HTTP/1.1 500.*InternalServerError.*"), response);
    }
  }

  private Socket connect() throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
    return socket;
  }

  private Socket get(String path) throws IOException {
    var socket = connect();
    socket
        .getOutputStream()
        .write(("GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(UTF_8));
    return socket;
  }

  private boolean refusesConnections() throws IOException {
    try (var _ = connect()) {
      return false;
    } catch (SocketException e) {
      return true;
    }
  }

  private static String readAll(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }
}
