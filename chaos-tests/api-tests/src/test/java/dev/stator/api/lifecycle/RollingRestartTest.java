package dev.stator.api.lifecycle;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.CheckedLoad;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.testing.Await;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restarts every process under load, and waits for nothing but {@code /ready} in between. */
@Soak
@Isolated("no request may time out while servers restart")
@ProductionJvm
class RollingRestartTest {
  @TempDir Path directory;
  private final List<Server> servers = new ArrayList<>();
  private final List<String> controlPlane = new ArrayList<>();
  private final List<String> routers = new ArrayList<>();

  /** With one connection, the longest gap covers a pause of any single partition. */
  @ParameterizedTest
  @CsvSource({"3, --size=1000 --rate=100", "128, --size=300000 --rate=10"})
  void noClientSeesAnErrorAndNothingIsLost(int partitions, String loadFlags) throws Exception {
    try (var closing = new Closing()) {
      define(partitions);
      servers.forEach(server -> closing.add(server).start());
      servers.forEach(Server::awaitReady);
      awaitActivePartitions();
      String bench =
          "bench put --conns=1 --endpoint=%s %s".formatted(String.join(",", routers), loadFlags);
      try (var load = CheckedLoad.start(TestProcess.stator(bench.split(" ", -1)))) {
        var logs = new StringBuilder();
        servers.forEach(server -> logs.append(restart(server)));
        load.assertNoErrorAndNothingLost();
        assertTrue(logs.toString().contains("Transferred the leadership"));
        assertFalse(logs.toString().contains("before all leadership transfers"));
        assertFalse(logs.toString().contains("Aborted"));
      }
      long startNanos = System.nanoTime();
      servers.forEach(Server::terminate);
      for (var server : servers) {
        assertFalse(server.awaitExit().contains("before all leadership transfers"));
      }
      System.out.printf("Timing: all stopped together in %d ms%n", millisSince(startNanos));
      assertColdStartNeedsAQuorum();
    }
  }

  /** A new cluster is ready before it has created all its first partitions. */
  private void awaitActivePartitions() {
    try (var admin = TestAdmin.connect(controlPlane)) {
      Await.until(
          "all partitions are active",
          () -> admin.image().partitions().values().stream().allMatch(PartitionRecord::active));
    }
  }

  private void assertColdStartNeedsAQuorum() {
    var withoutQuorum = servers.subList(0, 4); // the control plane and n1
    withoutQuorum.forEach(Server::start);
    var n1 = withoutQuorum.getLast();
    n1.awaitNotReady("replicas have not caught up: partition \\d+ has no leader");
    assertTrue(n1.get("/health").startsWith("HTTP/1.1 200"));
    servers.subList(4, servers.size()).forEach(Server::start);
    servers.forEach(Server::awaitReady);
  }

  private static String restart(Server server) {
    long startNanos = System.nanoTime();
    server.terminate();
    String log = server.awaitExit();
    long stopMillis = millisSince(startNanos);
    server.start();
    server.awaitReady();
    System.out.printf(
        "Timing: %s exited after %d ms and was ready after %d ms%n",
        server, stopMillis, millisSince(startNanos));
    return log;
  }

  private static long millisSince(long startNanos) {
    return Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
  }

  private void define(int partitions) throws IOException {
    var members = new ArrayList<String>();
    var ownFlags = new ArrayList<String>();
    for (String id : List.of("c1", "c2", "c3")) {
      int raftPort = TestPorts.reserve();
      int port = TestPorts.reserve();
      members.add("%s=127.0.0.1:%d:%d".formatted(id, raftPort, port));
      controlPlane.add("127.0.0.1:" + port);
      ownFlags.add("--id=%s --raft-port=%d --service-port=%d".formatted(id, raftPort, port));
    }
    for (String own : ownFlags) {
      String commandLine =
          "control-plane %s --members=%s --initial-partitions=%d --split-new-tables=64"
              .formatted(own, String.join(",", members), partitions);
      servers.add(new Server(directory, "c" + (servers.size() + 1), commandLine));
    }
    String control = "--control-plane=" + String.join(",", controlPlane);
    for (String name : List.of("n1", "n2", "n3")) {
      servers.add(Server.storageNode(directory, name, control));
    }
    for (String name : List.of("r1", "r2")) {
      int port = TestPorts.reserve();
      routers.add("127.0.0.1:" + port);
      servers.add(new Server(directory, name, "router --port=%d %s".formatted(port, control)));
    }
  }
}
