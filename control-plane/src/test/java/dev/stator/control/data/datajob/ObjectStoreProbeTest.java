package dev.stator.control.data.datajob;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.archive.store.ObjectStores;
import dev.stator.runtime.health.Finding;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObjectStoreProbeTest {
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicBoolean leads = new AtomicBoolean(true);

  @Test
  void aMissingOrSilentStoreIsReportedUntilItReturns(@TempDir Path temp) throws IOException {
    var directory = temp.resolve("store");
    try (var stores = new ObjectStores(ObjectStoreConfig.directory(directory))) {
      var probe = new ObjectStoreProbe(stores, leads::get, nanos::get);
      assertEquals("", round(probe));
      assertFalse(Files.exists(directory), "An unused store is not created");

      stores.storeId();
      Files.move(directory, temp.resolve("away"));
      assertTrue(round(probe).contains("The object store is unavailable"));
      leads.set(false);
      assertEquals("", round(probe));
      leads.set(true);
      Files.move(temp.resolve("away"), directory);
      assertEquals("", round(probe));

      nanos.addAndGet(Duration.ofSeconds(36).toNanos());
      assertTrue(probe.findings().getFirst().message().contains("does not respond"));
    }
  }

  @Test
  void ignoredConditionsAreReportedUntilTheServiceIsUpgraded(@TempDir Path temp)
      throws IOException {
    var enforces = new AtomicBoolean();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", exchange -> respond(exchange, enforces.get()));
    server.start();
    var credentials =
        Files.writeString(
            temp.resolve("credentials"),
            "[default]\naws_access_key_id=test\naws_secret_access_key=test\n");
    String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
    var config =
        new ObjectStoreConfig(
            "s3://backups", endpoint, "us-east-1", credentials.toString(), "", true, List.of());
    try (var stores = new ObjectStores(config)) {
      var probe = new ObjectStoreProbe(stores, leads::get, nanos::get);
      assertTrue(round(probe).contains("ignores conditional writes"));

      enforces.set(true);
      nanos.addAndGet(Duration.ofHours(6).toNanos());
      assertEquals("", round(probe));
    } finally {
      server.stop(0);
    }
  }

  /** A service in which every object exists, and which refuses the test of listings. */
  private static void respond(HttpExchange exchange, boolean enforces) throws IOException {
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      exchange.getResponseHeaders().add("ETag", "\"tag\"");
      if (exchange.getRequestURI().getPath().endsWith("store-id")) {
        exchange.sendResponseHeaders(200, 1);
        exchange.getResponseBody().write('1');
      } else if (exchange.getRequestHeaders().containsKey("If-None-Match")) {
        exchange.sendResponseHeaders(enforces ? 412 : 200, -1);
      } else {
        exchange.sendResponseHeaders(403, -1);
      }
    }
  }

  private static String round(ObjectStoreProbe probe) {
    probe.runRound();
    return probe.findings().stream().map(Finding::text).collect(Collectors.joining());
  }
}
