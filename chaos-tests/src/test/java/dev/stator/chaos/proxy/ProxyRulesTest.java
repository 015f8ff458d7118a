package dev.stator.chaos.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The shipped configurations in front of two servers whose failures the test chooses. */
@Slow
class ProxyRulesTest {
  private final Closing closing = new Closing();
  private final HttpClient http =
      closing.add(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
  private final AtomicInteger writes = new AtomicInteger();
  private volatile boolean dropsWrites;
  private volatile boolean ready = true;

  @TempDir Path directory;

  @AfterEach
  void stop() {
    closing.close();
  }

  private URI server() throws IOException {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    closing.add((AutoCloseable) () -> server.stop(0));
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      if (exchange.getRequestURI().getPath().equals("/ready")) {
        exchange.sendResponseHeaders(ready ? 200 : 503, -1);
        return;
      }
      writes.incrementAndGet();
      if (dropsWrites) {
        throw new IOException("The server closes the connection without a response");
      }
      exchange.sendResponseHeaders(200, -1);
    }
  }

  private URI start(ProxyKind kind) throws IOException {
    Prerequisites.program(kind.program());
    return closing
        .add(
            new LoadBalancer(
                kind, TestPorts.reserve(), List.of(server(), server()), null, directory))
        .endpoint();
  }

  private int write(URI proxy) throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(proxy)
            .POST(HttpRequest.BodyPublishers.ofString("{}"))
            .timeout(Await.TIMEOUT)
            .build();
    return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  @ParameterizedTest
  @EnumSource
  void failedWritesAreNotSentAgainAndLeaveNoServerOutOfService(ProxyKind kind) throws Exception {
    var proxy = start(kind);
    dropsWrites = true;
    for (int sent = 1; sent <= 4; sent++) {
      try {
        assertEquals(502, write(proxy));
      } catch (IOException closed) {
        assertEquals(ProxyKind.HAPROXY, kind); // It passes on the close of a reused connection.
      }
      assertEquals(sent, writes.get());
    }
    dropsWrites = false;
    assertEquals(200, write(proxy));
  }

  @Test
  void haproxyUsesAllServersWhenEveryCheckFails() throws Exception {
    ready = false;
    var proxy = start(ProxyKind.HAPROXY);
    Await.until(
        "both servers are down",
        () -> {
          String log = Files.readString(directory.resolve("haproxy.log"));
          return log.contains("stator/db1 is DOWN") && log.contains("stator/db2 is DOWN");
        });
    assertEquals(200, write(proxy));
  }
}
