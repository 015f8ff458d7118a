package dev.stator.api.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminClient;
import dev.stator.api.compatibility.ContinuousWriter;
import dev.stator.client.HostPort;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestAdmin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;

/**
 * Follows the membership procedures of docs/operate/membership.md with real processes, under
 * writes. Every process and command is configured with the first member's address only.
 */
@Soak
class MembershipSoakTest {
  private final Map<String, List<String>> arguments = new HashMap<>();
  private final Map<String, String> addresses = new HashMap<>();
  private final Map<String, TestProcess> running = new HashMap<>();

  @TempDir Path directory;

  @AfterEach
  void stopAll() {
    running.values().forEach(TestProcess::kill);
    List.copyOf(running.keySet()).forEach(this::kill);
  }

  @Test
  void theFirstMemberAndAStorageNodeAreRemovedUnderWrites() throws IOException {
    startServer("c1", "control-plane", "--balancer=false");
    for (String zone : List.of("A", "B", "C")) {
      startServer(zone, "storage-node", "--az=" + zone, firstMember());
    }
    addresses.put("router", "127.0.0.1:" + TestPorts.reserve());
    define("router", List.of("router", "--port=" + port("router"), firstMember()));
    start("router").awaitOutput("metrics http");
    try (var admin = TestAdmin.connect(List.of(address("c1")));
        var writer = awaitWriter(admin)) {
      for (String id : List.of("c2", "c3")) {
        startServer(
            id, "control-plane", "--id=" + id, "--join=" + address("c1"), "--balancer=false");
      }
      Await.until(
          "three voters",
          () -> admin.memberReport().failuresTolerated() == 1 && admin.memberReport().healthy());
      assertResult(0, "tolerates the failure of 1 member", cluster("members"));
      writer.awaitWrites();

      kill("c1");
      assertResult(1, "UNREACHABLE", cluster("members", "list"));
      assertResult(0, "Member c1 is removed", cluster("members", "remove", "c1"));
      writer.createTable("AfterRemoval");
      assertResult(1, "c1 was removed", start("c1").awaitExit(Await.TIMEOUT));
      writer.awaitWrites();

      removeNode(admin);
      writer.awaitWrites();
      writer.assertNothingLost();
      assertResult(0, "", cluster("verify"));
      assertResult(0, "", cluster("status"));

      // A restarted router finds the remaining members in its saved map.
      kill("router");
      start("router").awaitOutput("metrics http");
      writer.createTable("AfterRestart");
    }
  }

  private ContinuousWriter awaitWriter(AdminClient admin) {
    running.get("c1").awaitOutput("metrics http");
    Await.until("partitions", () -> !admin.image().partitions().isEmpty());
    return new ContinuousWriter(List.of(address("router")));
  }

  private void removeNode(AdminClient admin) throws IOException {
    String nodeId =
        admin.image().nodes().values().stream()
            .filter(node -> node.az().equals("C"))
            .findFirst()
            .orElseThrow()
            .nodeId();
    assertResult(1, "Start another storage node", cluster("remove-node", nodeId));

    startServer("C2", "storage-node", "--az=C", "--control-plane=" + address("c2"));
    running.get("C2").awaitOutput("serves at");
    var result = cluster("remove-node", nodeId, "--json");
    assertResult(0, "", result);
    var json = JsonNode.parser().parse(result.output()).asObject();
    assertTrue(json.get("removed").asBoolean());
    assertEquals("DONE", json.get("drain").asObject().get("state").asString());
    assertResult(1, nodeId + " was removed", running.get("C").awaitExit(Await.TIMEOUT));
    kill("C");
    assertResult(1, nodeId + " was removed", start("C").awaitExit(Await.TIMEOUT));
  }

  private void startServer(String name, String... command) throws IOException {
    addresses.put(name, "127.0.0.1:" + TestPorts.reserve());
    var words = new ArrayList<>(List.of(command));
    words.addAll(List.of("--service-port=" + port(name), "--raft-port=" + TestPorts.reserve()));
    define(name, words);
    start(name);
  }

  private void define(String name, List<String> command) {
    var words = new ArrayList<>(command);
    words.add("--data=" + directory.resolve(name));
    arguments.put(name, words);
  }

  private TestProcess start(String name) {
    var process = TestProcess.start(TestProcess.stator(arguments.get(name).toArray(String[]::new)));
    running.put(name, process);
    return process;
  }

  private void kill(String name) {
    try (var process = running.remove(name)) {
      process.kill();
      System.out.println("Log of " + name + ":\n" + process.output());
    }
  }

  private String address(String name) {
    return addresses.get(name);
  }

  private int port(String name) {
    return HostPort.parse(address(name)).port();
  }

  private String firstMember() {
    return "--control-plane=" + address("c1");
  }

  private TestProcess.Result cluster(String... command) {
    var words = new ArrayList<>(List.of(command));
    words.addFirst("cluster");
    words.add(firstMember());
    var builder = TestProcess.stator(words.toArray(String[]::new));
    builder.environment().put("STATOR_RUN_DIR", directory.resolve("run").toString());
    var result = TestProcess.run(builder);
    System.out.println(words + "\n" + result.output());
    return result;
  }

  private static void assertResult(int exitCode, String text, TestProcess.Result result) {
    assertEquals(exitCode, result.exitCode(), result.output());
    assertTrue(result.output().contains(text), result.output());
  }
}
