package dev.stator.api.metadata;

import static dev.stator.testing.cluster.TestClient.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.runtime.file.DurableFile;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import dev.stator.testing.cluster.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/operate/recovery/old-copy.md. Machine C is down while A and B acknowledge changes.
 * Then B returns from a snapshot and serves with C, and A returns last.
 */
@Slow
class ConflictingHistoriesTest {
  private static final int A = 0;
  private static final int B = 1;
  private static final int C = 2;

  @TempDir Path directory;
  private final Map<ServerProcess, TestProcess> restored = new HashMap<>();
  private TestCluster cluster;
  private TestClient client;
  private List<String> nodeIds;
  private long partitionId;

  @AfterEach
  void close() {
    for (var process : restored.values()) {
      process.kill();
      System.out.println(process.output());
      process.close();
    }
    cluster.close();
  }

  @Test
  void threeServersStopAndTheOperatorKeepsTheOriginalHistory() throws IOException {
    divide(new ClusterSpec(3, 3, 3, null).withCombinedRoles());
    choose(A);
    assertHistory("original", "other");
  }

  @Soak
  @Test
  void separateRolesStopAndTheOperatorKeepsTheOtherHistory() throws IOException {
    divide(new ClusterSpec(3, 3, 3, null));
    choose(C);
    assertHistory("other", "original");
  }

  private void divide(ClusterSpec spec) throws IOException {
    cluster = new TestCluster(spec);
    client = cluster.client;
    createTable("Orders");
    nodeIds = cluster.nodes().stream().map(this::nodeId).toList();
    partitionId = client.partitionOf(client.segmentStart("Orders", 0, 1)).partitionId();
    machine(C).forEach(ServerProcess::kill);
    machine(B).forEach(ServerProcess::pause);
    for (var process : machine(B)) {
      copy(process.dataFolder(), directory.resolve(process.id()));
    }
    machine(B).forEach(ServerProcess::resume);
    change("original");
    awaitCounterExchanges();

    machine(A).forEach(ServerProcess::kill);
    for (var process : machine(B)) {
      process.kill();
      DurableFile.delete(process.dataFolder());
      copy(directory.resolve(process.id()), process.dataFolder());
      process.start();
    }
    machine(C).forEach(ServerProcess::start);
    change("other");
    awaitCounterExchanges();

    machine(A).forEach(ServerProcess::start);
    for (int machine : List.of(A, B, C)) {
      awaitLog(member(machine), "Stopped the control plane, because");
      awaitLog(node(machine), "Stopped partition " + partitionId + ", because");
    }
    client.await("doctor reports both conflicts", this::doctorReportsConflicts);
  }

  /** Its calls can time out on a slow machine, and it then reports less. */
  private boolean doctorReportsConflicts() {
    var doctor = TestProcess.run(client.stator("doctor"));
    System.out.println(doctor.output());
    return doctor.exitCode() == 1
        && Stream.of("members", "replicas")
            .allMatch(holders -> doctor.output().contains(holders + " have conflicting histories"));
  }

  private void choose(int chosen) throws IOException {
    String nodeId = nodeIds.get(chosen);
    String backup = directory.resolve("chosen.backup").toString();
    cluster.processes.processes().forEach(ServerProcess::kill);
    expect(
        client.stator(
            "metadata", "backup", backup, "--from-data", memberDirectory(chosen).toString()),
        0);
    for (int machine : List.of(A, B, C)) {
      Files.move(memberDirectory(machine), directory.resolve("member" + machine));
      try (var maps = Files.newDirectoryStream(nodeDirectory(machine), "map*")) {
        for (var map : maps) {
          Files.delete(map);
        }
      }
    }
    for (var process : cluster.processes.processes()) {
      if (members().contains(process)) {
        var command = new ArrayList<>(process.command());
        command.add("--await-restore");
        restored.put(process, TestProcess.start(TestProcess.command(command)));
      } else {
        process.start();
      }
    }
    cluster.nodes().forEach(node -> awaitLog(node, "found before this start"));
    restored.values().forEach(process -> process.awaitOutput("restore"));
    expect(client.stator("metadata", "restore", backup, "--yes", "--accept-data-loss"), 0);

    client.await("all nodes report the conflict", this::allNodesReportTheConflict);
    try (var refused =
        TestProcess.start(client.stator("cluster", "recover", "--all", "--accept-data-loss"))) {
      client.await(
          "status reports the conflict",
          () -> TestProcess.run(client.stator("cluster", "status")).output().contains("CONFLICT"));
      var result = refused.awaitExit(Await.TIMEOUT);
      assertEquals(1, result.exitCode(), result.output());
      assertTrue(result.output().contains("--from"), result.output());
    }
    expect(client.stator("cluster", "recover", "--all", "--from", nodeId, "--accept-data-loss"), 0);
  }

  private void assertHistory(String kept, String lost) {
    client.await("the partition has three replicas", () -> replicaCounts().equals(List.of(3)));
    client.assertReplicasEqual();
    for (String content :
        List.of(
            client.call("Scan", "{`TableName`:`Orders`,`ConsistentRead`:true}"),
            client.call("ListTables", "{}"))) {
      assertTrue(content.contains(kept), content);
      assertFalse(content.contains(lost), content);
    }
    put(kept, "after");
  }

  private boolean allNodesReportTheConflict() {
    var snapshot = cluster.admin().snapshot();
    return nodeIds.stream()
        .map(nodeId -> snapshot.replica(nodeId, partitionId))
        .allMatch(replica -> replica != null && replica.role().equals(ReplicaReport.CONFLICT));
  }

  private String nodeId(ServerProcess process) {
    return cluster.admin().image().nodes().values().stream()
        .filter(node -> cluster.processes.processOf(node).equals(process))
        .findFirst()
        .orElseThrow()
        .nodeId();
  }

  private List<Integer> replicaCounts() {
    return cluster.admin().image().partitions().values().stream()
        .map(partition -> partition.replicas().size())
        .distinct()
        .toList();
  }

  /** Changes a partition and the metadata. */
  private void change(String name) {
    put("Orders", name);
    client.await("a member leads", () -> cluster.processes.controlPlaneLeader() != null);
    createTable(name);
  }

  private void put(String table, String key) {
    String body = "{`TableName`:`%s`,`Item`:{`k`:{`S`:`%s`}}}".formatted(table, key);
    client.await("a write to " + table + " succeeds", () -> client.attempt("PutItem", body).ok());
  }

  private void createTable(String name) {
    client.call(
        "CreateTable",
        "{`TableName`:`%s`,`BillingMode`:`PAY_PER_REQUEST`,`KeySchema`:[{`AttributeName`:`k`,`KeyType`:`HASH`}],`AttributeDefinitions`:[{`AttributeName`:`k`,`AttributeType`:`S`}]}"
            .formatted(name));
    client.awaitActive(name);
  }

  /** A copy from the last second or two cannot be detected. */
  private void awaitCounterExchanges() {
    var versions = new HashSet<ByteBuffer>();
    var file = nodeDirectory(B).resolve("counters");
    client.await("B first saves its counters, a second after its start", () -> Files.exists(file));
    client.await(
        "B saves its counters",
        () -> versions.add(ByteBuffer.wrap(Files.readAllBytes(file))) && versions.size() > 3);
  }

  private void awaitLog(ServerProcess process, String text) {
    var own = restored.get(process);
    client.await(
        process + " logs: " + text,
        () -> (own == null ? Files.readString(process.logFile()) : own.output()).contains(text));
  }

  private List<ServerProcess> machine(int index) {
    return Stream.of(
            member(index), node(index), cluster.processes.processes(ServerRole.ROUTER).get(index))
        .distinct()
        .toList();
  }

  private ServerProcess member(int machine) {
    return members().get(machine);
  }

  private ServerProcess node(int machine) {
    return cluster.nodes().get(machine);
  }

  private List<ServerProcess> members() {
    return cluster.processes.processes(ServerRole.CONTROL_PLANE);
  }

  private Path memberDirectory(int machine) {
    return directoryOf(member(machine), ServerRole.CONTROL_PLANE);
  }

  private Path nodeDirectory(int machine) {
    return directoryOf(node(machine), ServerRole.STORAGE_NODE);
  }

  private static Path directoryOf(ServerProcess process, ServerRole role) {
    return process.role() == role
        ? process.dataFolder()
        : process.dataFolder().resolve(role.command());
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var paths = Files.walk(from)) {
      for (var path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
  }
}
