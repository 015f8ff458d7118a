package dev.stator.api.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.PrivateNetwork;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Wildcards, IPv6 and a process's own name, with real processes in a private network. */
class ListenAddressTest {
  private static final String OTHER_MACHINE = "192.0.2.1";

  @TempDir Path directory;
  private PrivateNetwork network;

  @BeforeEach
  void createNetwork() {
    network = new PrivateNetwork(directory);
  }

  @AfterEach
  void closeNetwork() {
    network.close();
  }

  @Test
  @Soak
  void aRouterWaitsUntilItsNameResolvesToThisMachine() {
    try (var router =
        start(
            "router --host=db --control-plane=db:7100 --metrics-port=7302 --advertised-endpoint=lb")) {
      router.awaitOutput("--host db does not resolve yet");
      assertEquals(200, network.get("127.0.0.1", 7302, "/health").status());
      network.publish("db", OTHER_MACHINE);
      router.awaitOutput("db resolves to 192.0.2.1, which is not on this machine");
      network.publish("db", "127.0.0.7");
      router.awaitOutput("router: http://db:8000");
      assertEndpoint("127.0.0.7", "lb");
    }
  }

  @Test
  @Slow
  void aNewNodeMayNotAdvertiseAWildcardToAnotherMachine() {
    try (var node =
        start(
            "storage-node --az=A --host=0.0.0.0 --insecure --control-plane="
                + OTHER_MACHINE
                + ":7100")) {
      var result = node.awaitExit(Await.TIMEOUT);
      assertEquals(1, result.exitCode(), result.output());
      assertTrue(result.output().contains("add --bind 0.0.0.0"), result.output());
    }
  }

  @Test
  @Soak
  void aClusterRunsOnIpv6Literals() {
    try (var _ = start("control-plane --host=::1 --members=c1=[::1]:7101:7100");
        var _ = start("storage-node --az=A --host=::1 --control-plane=[::1]:7100");
        var _ = start("storage-node --az=B --host=[::1] --control-plane=[::1]:7100");
        var _ =
            start(
                "storage-node --az=C --host=::1 --bind=:: --insecure --control-plane=[::1]:7100");
        var _ =
            start("router --bind=:: --insecure --control-plane=[::1]:7100 --metrics-port=7302")) {
      Await.until("the router is ready", () -> network.get("::1", 7302, "/ready").status() == 200);
      assertEndpoint("::1", "published:80");
      assertEndpoint("127.0.0.1", "published:80");
      var load = TestProcess.stator("load", "--endpoint=[::1]:8000", "--items=20", "--verify");
      var result = TestProcess.run(network.enter(load));
      assertEquals(0, result.exitCode(), result.output());
    }
  }

  private void assertEndpoint(String ip, String expected) {
    String reply = network.call(ip, 8000, "published:80", "DescribeEndpoints", "{}").text();
    assertTrue(reply.contains("\"Address\":\"" + expected + "\""), reply);
  }

  private TestProcess start(String commandLine) {
    var command = TestProcess.stator(commandLine.split(" "));
    command.command().add("--data=" + directory.resolve("data" + commandLine.hashCode()));
    return TestProcess.start(network.enter(command));
  }
}
