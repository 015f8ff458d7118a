package dev.stator.api.compatibility;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.api.harness.StoreDirectory;
import dev.stator.client.HostPort;
import dev.stator.proto.upgrade.MemberVersion;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.TestServers;
import dev.stator.testing.cluster.TestAdmin;
import dev.stator.testing.cluster.TestClient;
import dev.stator.testing.cluster.Timeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster of separate processes, each of which can be restarted with another release. */
final class MixedCluster implements AutoCloseable {
  static final List<String> NODES = List.of("n1", "n2", "n3");
  static final List<String> ROUTERS = List.of("r1", "r2");

  private final List<String> controlPlane;
  private final Path directory;
  private final Map<String, String> addresses = new HashMap<>();
  private final Map<String, List<String>> arguments = new HashMap<>();
  private final TestServers running = new TestServers();
  private final AdminClient admin;

  MixedCluster(Path directory, int controlPlaneMembers, String... controlPlaneFlags)
      throws IOException {
    this.directory = directory;
    this.controlPlane =
        IntStream.rangeClosed(1, controlPlaneMembers).mapToObj(n -> "c" + n).toList();
    var members = new ArrayList<String>();
    for (String name : controlPlane) {
      int raftPort = TestPorts.reserve();
      int port = reserve(name);
      members.add("%s=127.0.0.1:%d:%d".formatted(name, raftPort, port));
      define(
          name,
          "control-plane --id %s --raft-port %d --service-port %d".formatted(name, raftPort, port));
    }
    controlPlane.forEach(name -> arguments.get(name).add("--members=" + String.join(",", members)));
    controlPlane.forEach(name -> arguments.get(name).addAll(List.of(controlPlaneFlags)));
    for (String name : NODES) {
      defineNode(name, name);
    }
    for (String name : ROUTERS) {
      define(name, "router --port %d %s".formatted(reserve(name), controlPlaneFlag()));
    }
    this.admin = TestAdmin.connect(controlPlane.stream().map(this::address).toList());
  }

  /** Adds the settings of a storage node, without starting it. */
  void defineNode(String name, String zone) throws IOException {
    define(
        name,
        "storage-node --az %s --raft-port %d --service-port %d %s"
            .formatted(zone, TestPorts.reserve(), reserve(name), controlPlaneFlag()));
  }

  /** Node IDs are assigned in order of registration, so they can differ from the names. */
  String nodeId(String name) {
    return admin.image().nodes().values().stream()
        .filter(node -> node.replacedBy() == null && node.serviceAddress().equals(address(name)))
        .findFirst()
        .orElseThrow()
        .nodeId();
  }

  private int reserve(String name) throws IOException {
    int port = TestPorts.reserve();
    addresses.put(name, "127.0.0.1:" + port);
    return port;
  }

  private void define(String name, String commandLine) {
    var words = new ArrayList<>(List.of(commandLine.split(" ")));
    words.add("--data=" + directory.resolve(name));
    if (!ROUTERS.contains(name)) {
      words.add("--object-store=" + objectStore().root());
    }
    arguments.put(name, words);
  }

  private String controlPlaneFlag() {
    return "--control-plane="
        + controlPlane.stream().map(this::address).collect(Collectors.joining(","));
  }

  List<String> controlPlane() {
    return controlPlane;
  }

  String address(String name) {
    return addresses.get(name);
  }

  AdminClient admin() {
    return admin;
  }

  StoreDirectory objectStore() {
    return new StoreDirectory(directory.resolve("object-store"));
  }

  TestClient client(String router) {
    return TestClient.ofLocal(HostPort.parse(address(router)), admin, address("c1"), null);
  }

  /** Starts every process and waits until the cluster is healthy. */
  void startAll(Release release) {
    arguments.keySet().forEach(name -> start(name, release));
    awaitHealthy("after the start");
  }

  /** Prepares the command of a server. */
  ProcessBuilder server(String name, Release release) {
    return release.command(arguments.get(name));
  }

  TestProcess start(String name, Release release) {
    return start(name, server(name, release));
  }

  TestProcess start(String name, ProcessBuilder command) {
    return running.start(name, command);
  }

  void kill(String name) {
    running.kill(name);
  }

  void stop(String name) {
    running.stop(name);
  }

  /** Restarts a process as an operator would: the cluster is healthy again when this returns. */
  void restart(String name, Release release) {
    stop(name);
    start(name, release).awaitOutput("metrics http");
    awaitHealthy("after the restart of " + name);
  }

  void awaitHealthy(String when) {
    Await.until(
        "the cluster is healthy " + when,
        Await.TIMEOUT,
        Timeouts.DEFAULT.pollInterval(),
        this::healthy);
  }

  /** Whether all running processes take part, and every replica has its leader. */
  private boolean healthy() {
    try {
      var snapshot = admin.snapshot();
      var partitions = snapshot.image().partitions().values();
      return !partitions.isEmpty()
          && partitions.stream().allMatch(each -> each.active() && snapshot.whole(each))
          && snapshot.reports().values().stream()
              .flatMap(node -> node.replicas().stream())
              .allMatch(replica -> replica.leader() != null)
          && reachableMembers() == running.size();
    } catch (AdminException e) {
      return false;
    }
  }

  private long reachableMembers() {
    return admin.ask(ControlPlaneClient::upgradeStatus).members().stream()
        .map(MemberVersion::supported)
        .filter(Objects::nonNull)
        .count();
  }

  /** Prepares a command that reaches this cluster. */
  ProcessBuilder stator(Release release, String... command) {
    var words = new ArrayList<>(List.of(command));
    words.add(controlPlaneFlag());
    return release.command(words);
  }

  @Override
  public void close() {
    admin.close();
    running.close();
  }
}
