package dev.stator.client.experiment.application;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import dev.stator.client.HostPort;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.client.experiment.traffic.TrafficLog;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MeasuringProxyTest {
  @Test
  void forwardsAndCountsErrorsAndDroppedConnections() throws IOException {
    var attempts = new AtomicInteger();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            int attempt = attempts.incrementAndGet();
            if (attempt > 1) { // The first gets no response.
              exchange.sendResponseHeaders(attempt == 2 ? 500 : 200, body.length);
              exchange.getResponseBody().write(body);
            }
          }
        });
    server.start();
    var meter = new RequestMeter(new TrafficLog(Set.of()));
    var routers = List.of(new HostPort("127.0.0.1", server.getAddress().getPort()));
    try (var proxy = new MeasuringProxy(() -> routers, meter)) {
      var client = new DynamoClient(List.of(proxy.address()), Await.TIMEOUT, Await.TIMEOUT);
      String large = "{\"Item\":\"" + "x".repeat(100_000) + "\",\"TableName\":\"Orders\"}";

      assertEquals(large, client.call("PutItem", large).body());
      assertEquals("{}", client.call("GetItem", "{}").body());
    } finally {
      server.stop(0);
    }

    var load = meter.finish(1);
    assertEquals(List.of(2L, 2L, 0L), List.of(load.operations(), load.retries(), load.failed()));
    assertEquals(
        new ApiCall("PutItem", List.of("Orders"), ApiCall.Access.WRITE),
        load.results().getLast().call());
  }
}
