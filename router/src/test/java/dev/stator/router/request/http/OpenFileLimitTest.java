package dev.stator.router.request.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.request.operation.TestRouter;
import dev.stator.runtime.diagnostics.MachineFacts;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.observe.Health;
import dev.stator.runtime.observe.ObservabilityServer;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import io.prometheus.client.CollectorRegistry;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Runs the API and metrics ports in a process that uses up its open files. */
@Slow
class OpenFileLimitTest {
  @Test
  void thePortsServeAgainAndReadinessFailsMeanwhile(@TempDir Path directory) throws Exception {
    var output = directory.resolve("output");
    var process =
        new ProcessBuilder(
                "sh",
                "-c",
                "ulimit -n 512 && exec \"$@\"",
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Child.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean ended = process.waitFor(Await.TIMEOUT.multipliedBy(2));
      assertTrue(ended && process.exitValue() == 0, Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }

  static final class Child {
    private Child() {}

    public static void main(String[] arguments) throws IOException {
      var health = new Health();
      Map<String, HttpEndpoint.Page> pages =
          Map.of("/health", new HttpEndpoint.Page.Probe(health::notAliveBecause, null));
      try (var api =
              HttpEndpoint.start(
                  "127.0.0.1",
                  0,
                  null,
                  new TestRouter().runner,
                  pages,
                  HttpAccess.OPEN,
                  HttpLimits.forHeap(384 << 20),
                  new MemoryAccount(148 << 20),
                  new CollectorRegistry());
          var metrics =
              ObservabilityServer.start("127.0.0.1", 0, new CollectorRegistry(), health)) {
        api.reportTo(health);
        var ports = List.of(api.port(), metrics.port());
        assertServing(ports, health); // This also loads the classes, which needs files.
        connectWithoutFiles(ports, health);
        assertServing(ports, health);
      }
    }

    private static void assertServing(List<Integer> ports, Health health) throws IOException {
      assertTrue(MachineFacts.measure().openFiles() < 512);
      for (int port : ports) {
        try (var body = URI.create("http://127.0.0.1:" + port + "/health").toURL().openStream()) {
          assertEquals("ok\n", new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
      }
      LoggerFactory.getLogger(Child.class).warn("Ports {} serve", ports);
      Await.until("the process is ready", () -> health.notReadyBecause().isEmpty());
    }

    private static void connectWithoutFiles(List<Integer> ports, Health health) throws IOException {
      try (var open = new Closing()) {
        var clients = new ArrayList<SocketChannel>();
        for (int i = 0; i < 16; i++) {
          clients.add(open.add(SocketChannel.open()));
        }
        useAllFiles(open);
        for (int i = 0; i < clients.size(); i++) {
          clients
              .get(i)
              .connect(
                  new InetSocketAddress(
                      InetAddress.ofLiteral("127.0.0.1"), ports.get(i % ports.size())));
        }
        Await.until(
            "readiness fails",
            () -> {
              useAllFiles(open);
              return MachineFacts.measure().openFiles() >= 500
                  && !health.notReadyBecause().isEmpty();
            });
      }
    }

    private static void useAllFiles(Closing open) {
      try {
        while (true) {
          open.add(new FileInputStream("/dev/null"));
        }
      } catch (FileNotFoundException expected) {
        // The limit is reached.
      }
    }
  }
}
