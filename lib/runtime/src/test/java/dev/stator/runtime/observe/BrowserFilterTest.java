package dev.stator.runtime.observe;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.security.Security;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrowserFilterTest {
  @ParameterizedTest
  @CsvSource({
    "403, shop.example:1, Accept-Language: en",
    "403, 127.0.0.1:1, Origin: https://shop.example",
    "403, 127.0.0.1:1, Origin: null",
    "200, shop.example:1, User-Agent: Prometheus/3.5.0",
    "200, 127.0.0.1:1, Origin: http://localhost:3000",
    "200, 192.0.2.1:1, Accept-Language: en",
    "200, localhost:1, Accept-Language: en",
    "200, DB1:1, Accept-Language: en"
  })
  void everyPathRefusesOnlyOtherSites(int status, String host, String header) throws IOException {
    var health = new Health();
    health.requireToBeReady("test", () -> null);
    try (var server =
        ObservabilityServer.start(
            "127.0.0.1", "db1", 0, new CollectorRegistry(), health, Security.NONE)) {
      for (String path : List.of("/", "/health", "/ready", "/metrics")) {
        try (var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), server.port())) {
          String request =
              "GET %s HTTP/1.0\r\nHost: %s\r\n%s\r\n\r\n".formatted(path, host, header);
          socket.getOutputStream().write(request.getBytes(US_ASCII));
          var response = new String(socket.getInputStream().readAllBytes(), US_ASCII);
          assertTrue(response.startsWith("HTTP/1.1 " + status), response);
        }
      }
    }
  }
}
