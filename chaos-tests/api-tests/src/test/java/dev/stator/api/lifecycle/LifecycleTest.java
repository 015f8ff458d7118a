package dev.stator.api.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.compatibility.ContinuousWriter;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Readiness, liveness, failed starts and SIGTERM, as a supervisor sees them. */
@Soak
class LifecycleTest {
  @TempDir Path directory;
  private final Closing servers = new Closing();

  @AfterEach
  void stop() {
    servers.close();
  }

  @Test
  void aClusterStartsAndShutsDownGracefully() throws Exception {
    int controlPort = TestPorts.reserve();
    int apiPort = TestPorts.reserve();
    String control = "--control-plane=127.0.0.1:" + controlPort;
    var member =
        server(
            "c1",
            "control-plane --service-port=%d --raft-port=%d"
                .formatted(controlPort, TestPorts.reserve()));
    var n1 = servers.add(Server.storageNode(directory, "n1", control));
    var n2 = servers.add(Server.storageNode(directory, "n2", control));
    var n3 = servers.add(Server.storageNode(directory, "n3", control + " --shutdown-delay=1h"));
    var router =
        server("r1", "router --az=A --shutdown-timeout=1h --port=" + apiPort + " " + control);

    List.of(n1, router).forEach(Server::start);
    n1.awaitNotReady("not registered");
    router.awaitNotReady("no map");
    assertContains("200 OK", n1.get("/health"));
    assertContains("stator_ready 0.0", n1.get("/metrics"));
    var notReady = health("--ready", "127.0.0.1:" + apiPort);
    assertEquals(1, notReady.exitCode());
    assertContains("is not ready: router: no map", notReady.output());

    List.of(member, n2, n3).forEach(Server::start);
    List.of(member, router, n1, n2, n3).forEach(Server::awaitReady);
    assertContains("X-Stator-Az: A", Server.get(apiPort, "/ready"));
    assertContains("stator_ready 1.0", n1.get("/metrics"));

    try (var writer = new ContinuousWriter(List.of("127.0.0.1:" + apiPort))) {
      n3.terminate();
      n3.awaitNotReady("shutting down");
      assertContains("200 OK", n3.get("/health"));
      // From here on, every write needs n3, which serves during its delay.
      var leads = n1.get("/metrics").matches("(?s).*\\nstator_raft_serving\\{[^}]*} 1\\.0.*");
      n1.terminate();
      String log = n1.awaitExit();
      assertContains(leads ? "Transferred the leadership" : "Stopped", log);
      writer.awaitWrites();
      writer.assertNothingLost();
    }

    member.close();
    assertContains("200 OK", Server.get(apiPort, "/ready"));
    assertTrue(n2.isReady(), "a node that has caught up does not need the control plane");
    assertFinishesRequestAfterSigterm(router, apiPort);
  }

  private static void assertFinishesRequestAfterSigterm(Server router, int apiPort)
      throws IOException {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), apiPort)) {
      var headers =
          """
          POST / HTTP/1.1
          Host: localhost
          Content-Type: application/x-amz-json-1.0
          X-Amz-Target: DynamoDB_20120810.ListTables
          X-Amz-Date: 20260101T000000Z
          Authorization: AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=0
          Expect: 100-continue
          Content-Length: 2

          """;
      socket.getOutputStream().write(headers.replace("\n", "\r\n").getBytes(UTF_8));
      assertEquals("HTTP/1.1 100", new String(socket.getInputStream().readNBytes(12), UTF_8));
      router.terminate();
      router.awaitNotReady("shutting down");
      Await.until("the API port is closed", () -> Server.get(apiPort, "/").isEmpty());
      socket.getOutputStream().write("{}".getBytes(UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
      assertContains("Connection: close", response);
      assertContains("{\"TableNames\":[\"Numbers\"]}", response);
    }
    assertFalse(router.awaitExit().contains("Aborted"));
  }

  @Test
  void aNodeWithoutATemporaryDirectoryExits() throws Exception {
    var command =
        Server.storageNode(directory, "n1", "--control-plane=127.0.0.1:" + TestPorts.reserve())
            .command();
    var file = Files.createFile(directory.resolve("file")); // A missing directory may be created.
    command.environment().put("STATOR_JAVA_OPTS", "-Djava.io.tmpdir=" + file);
    var result = TestProcess.run(command);
    assertEquals(1, result.exitCode(), result.output());
    assertContains("must be writable and not mounted noexec", result.output());
  }

  @Test
  void theHealthCommandChecksBothPortsOfASecureServer() throws Exception {
    int apiPort = TestPorts.reserve();
    var local = server("local", "local --secure --port=" + apiPort);
    local.start();
    for (int port : List.of(apiPort, local.metricsPort())) {
      assertEquals(
          new TestProcess.Result(0, "127.0.0.1:" + port + " is ready"),
          lastLine(health("--ready", "--wait=2m", "127.0.0.1:" + port)));
    }
    var withoutAddress = TestProcess.stator("health");
    withoutAddress.environment().put("STATOR_METRICS_PORT", "" + local.metricsPort());
    assertContains(local.metricsPort() + " is alive", TestProcess.run(withoutAddress).output());
    local.terminate();
    assertContains("Stopped", local.awaitExit());
    assertEquals(1, health("127.0.0.1:" + apiPort).exitCode());
  }

  private Server server(String name, String commandLine) throws IOException {
    return servers.add(new Server(directory, name, commandLine));
  }

  private static TestProcess.Result health(String... arguments) {
    var command = TestProcess.stator("health");
    command.command().addAll(List.of(arguments));
    return TestProcess.run(command);
  }

  private static TestProcess.Result lastLine(TestProcess.Result result) {
    return new TestProcess.Result(result.exitCode(), result.output().lines().toList().getLast());
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), () -> "Expected '" + expected + "' in:\n" + text);
  }
}
