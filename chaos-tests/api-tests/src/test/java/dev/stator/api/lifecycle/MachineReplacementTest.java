package dev.stator.api.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.api.harness.CheckedLoad;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Replaces three machines in turn, as a node pool upgrade does. Each holds a member and a storage
 * node, which return with empty directories and unchanged flags. Only {@code /ready} is awaited.
 */
@Soak
@Isolated("no request may time out while servers restart")
class MachineReplacementTest {
  @TempDir Path directory;
  private final List<List<Server>> machines = new ArrayList<>();
  private final List<String> controlPlane = new ArrayList<>();

  @Test
  void noWriteFailsOrIsLost() throws Exception {
    try (var closing = new Closing()) {
      defineMachines();
      int port = TestPorts.reserve();
      var router = new Server(directory, "r1", "router --port=%d %s".formatted(port, link()));
      var servers = new ArrayList<>(List.of(router));
      machines.forEach(servers::addAll);
      servers.forEach(server -> closing.add(server).start());
      servers.forEach(Server::awaitReady);
      var admin = closing.add(TestAdmin.connect(controlPlane));
      Await.until(
          "all partitions are active",
          () -> admin.image().partitions().values().stream().allMatch(PartitionRecord::active));
      String clusterId = admin.image().clusterId();

      var bench = TestProcess.stator("bench", "put", "--rate=20", "--endpoint=127.0.0.1:" + port);
      try (var load = CheckedLoad.start(bench)) {
        for (var machine : machines) {
          replace(machine, /* drains= */ !machine.equals(machines.get(1)));
        }
        load.assertNoErrorAndNothingLost();
      }

      var map = admin.image();
      assertEquals(clusterId, map.clusterId());
      assertFalse(map.partitions().isEmpty());
      for (var partition : map.partitions().values()) {
        assertEquals(3, partition.replicas().size());
        partition.replicas().forEach(id -> assertNull(map.nodes().get(id).replacedBy(), id));
      }
      Await.until("the member record", () -> Files.exists(record("c3")));
    }
  }

  private void replace(List<Server> machine, boolean drains) throws IOException {
    if (drains) {
      machine.forEach(Server::terminate);
      machine.forEach(Server::awaitExit);
    }
    for (var server : machine) {
      server.close();
      DurableFile.delete(directory.resolve(server.toString()));
      DurableFile.delete(record(server.toString()));
    }
    machine.forEach(Server::start);
    machine.forEach(Server::awaitReady);
  }

  private Path record(String memberId) {
    return directory.resolve(memberId + "-record");
  }

  private String link() {
    return "--control-plane=" + String.join(",", controlPlane);
  }

  private void defineMachines() throws IOException {
    var members = new ArrayList<String>();
    var ownFlags = new ArrayList<String>();
    for (String id : List.of("c1", "c2", "c3")) {
      int raftPort = TestPorts.reserve();
      int port = TestPorts.reserve();
      members.add("%s=127.0.0.1:%d:%d".formatted(id, raftPort, port));
      controlPlane.add("127.0.0.1:" + port);
      ownFlags.add(
          "--id=%s --raft-port=%d --service-port=%d --member-record=%s"
              .formatted(id, raftPort, port, record(id)));
    }
    for (int i = 1; i <= 3; i++) {
      String member =
          "control-plane --auto-rejoin %s --members=%s"
              .formatted(ownFlags.get(i - 1), String.join(",", members));
      machines.add(
          List.of(
              new Server(directory, "c" + i, member),
              Server.storageNode(directory, "n" + i, link())));
    }
  }
}
