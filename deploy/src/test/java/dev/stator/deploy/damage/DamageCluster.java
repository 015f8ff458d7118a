package dev.stator.deploy.damage;

import dev.stator.admin.AdminClient;
import dev.stator.admin.verify.PartitionVerdict;
import dev.stator.admin.verify.Verification;
import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.control.ControlPlane;
import dev.stator.control.ControlPlaneConfig;
import dev.stator.control.MemberSupervisor;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.replication.Peer;
import dev.stator.router.Router;
import dev.stator.router.RouterConfig;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.pki.SecuredData;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.storage.node.StorageNode;
import dev.stator.storage.node.StorageNodeConfig;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * A secure cluster in this process, whose servers stop and start one by one. They are named
 * member-a to member-c, node-a to node-c, and router.
 */
final class DamageCluster implements AutoCloseable {
  static final List<String> MEMBERS = List.of("member-a", "member-b", "member-c");
  static final List<String> NODES = List.of("node-a", "node-b", "node-c");
  static final String ROUTER = "router";
  private static final Logger RATIS_LOG = Logger.getLogger("org.apache.ratis");
  private static final String HOST = "127.0.0.1";

  final SecurityDirectory security;
  final int apiPort = TestPorts.reserve();
  final AdminClient admin;
  private final Path root;
  private final int partitions;
  private final List<Peer> peers = new ArrayList<>();
  private final Map<String, AutoCloseable> running = new ConcurrentHashMap<>();

  /**
   * @param partitions a power of two; each table has a slice in every partition
   */
  DamageCluster(Path root, int partitions) throws IOException {
    RATIS_LOG.setLevel(Level.SEVERE); // as in a server
    this.root = root;
    this.partitions = partitions;
    this.security = SecurityDirectory.create(root.resolve("security"));
    for (String member : MEMBERS) {
      peers.add(
          new Peer(member, HOST + ":" + TestPorts.reserve(), HOST + ":" + TestPorts.reserve()));
    }
    this.admin = new AdminClient(controlPlane(), security.open(ProcessRole.ADMIN));
  }

  Path directory(String server) {
    return root.resolve(server);
  }

  String groupOf(long partitionId) {
    String name = "stator partition " + admin.image().clusterId() + " " + partitionId;
    return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** Starts those of the servers that are not running. */
  void start(List<String> servers) throws IOException {
    for (String server : servers) {
      if (!running.containsKey(server)) {
        running.put(
            server,
            MEMBERS.contains(server)
                ? startMember(server)
                : NODES.contains(server) ? startNode(server) : startRouter());
      }
    }
  }

  /** Stops the servers concurrently. */
  void stop(List<String> servers) {
    try (var executor = Executors.newCachedThreadPool()) {
      for (String name : servers) {
        var closing = new Closing();
        Optional.ofNullable(running.remove(name)).ifPresent(closing::add);
        executor.execute(closing::close);
      }
    }
  }

  private MemberSupervisor startMember(String name) throws IOException {
    var self = peers.get(MEMBERS.indexOf(name));
    var config =
        new ControlPlaneConfig(
            directory(name),
            name,
            /* az= */ "",
            HOST,
            HOST,
            port(self.raftAddress()),
            port(self.serviceAddress()),
            peers,
            List.of(),
            /* rejoins= */ false,
            /* autoRejoins= */ false,
            /* initialNodes= */ 3,
            /* initialZones= */ 3,
            /* initialPartitions= */ partitions,
            /* replicationFactor= */ 3,
            /* splitNewTables= */ partitions,
            ControlPlaneConfig.STREAM_RETENTION,
            Map.of(BalancerSettings.ENABLED.name(), "false"),
            /* unsetSettings= */ Set.of(),
            Duration.ofMillis(500),
            /* durable= */ true,
            new CollectorRegistry(),
            security.open(ProcessRole.CONTROL_PLANE),
            ObjectStoreConfig.NONE,
            /* sharedProcess= */ false);
    return launch(
        name,
        config.security(),
        () -> MemberSupervisor.start(config, () -> ControlPlane.start(config)));
  }

  private StorageNode startNode(String name) throws IOException {
    var config =
        StorageNodeConfig.of(
            directory(name), name, controlPlane(), security.open(ProcessRole.STORAGE_NODE));
    return launch(name, config.security(), () -> StorageNode.start(config));
  }

  private Router startRouter() throws IOException {
    var config =
        RouterConfig.of(directory(ROUTER), HOST, apiPort, controlPlane())
            .withSecurity(security.open(ProcessRole.ROUTER));
    return launch(ROUTER, config.security(), () -> Router.start(config, new CollectorRegistry()));
  }

  /** Makes the launcher's checks of the directory first. */
  private <T> T launch(String name, Security keys, SecuredData.Start<T> start) throws IOException {
    VersionFile.requireSupported(directory(name));
    SecuredData.require(directory(name), keys);
    return SecuredData.start(directory(name), keys, start);
  }

  private List<String> controlPlane() {
    return peers.stream().map(Peer::serviceAddress).toList();
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(HOST.length() + 1));
  }

  ControlPlane member(String name) {
    return ((MemberSupervisor) running.get(name)).member();
  }

  StorageNode node(String name) {
    return (StorageNode) running.get(name);
  }

  /** Starts all servers, and waits until every replica votes and equals the others. */
  void awaitHealthy() throws IOException {
    start(MEMBERS);
    start(NODES);
    start(List.of(ROUTER));
    Await.until(
        "all members vote and agree",
        () ->
            MEMBERS.stream()
                .map(this::member)
                .allMatch(each ->
                    each.notReadyBecause() == null
                        && each.voters().size() == MEMBERS.size()
                        && each.image().equals(member("member-a").image())));
    // Verification reads all SST files now. The scrub would find their damage only later.
    var verification = new Verification(admin, Duration.ofSeconds(5));
    try {
      Await.until(
          "all replicas vote and are equal",
          () -> replicasVote() && PartitionVerdict.allEqual(verification.run()));
    } catch (RuntimeException e) {
      var readiness = NODES.stream().map(name -> node(name).notReadyBecause()).toList();
      var reports = admin.snapshot().reports();
      throw new AssertionError(readiness + "\n" + reports + "\n" + verification.run(), e);
    }
    Await.until(
        "the router is ready", () -> ((Router) running.get(ROUTER)).notReadyBecause() == null);
  }

  private boolean replicasVote() {
    if (NODES.stream().anyMatch(name -> node(name).notReadyBecause() != null)) {
      return false;
    }
    var snapshot = admin.snapshot();
    return snapshot.image().partitions().values().stream().allMatch(snapshot::whole)
        && snapshot.reports().values().stream()
            .flatMap(report -> report.replicas().stream())
            .allMatch(replica -> replica.voters().size() == NODES.size());
  }

  @Override
  public void close() {
    admin.close();
    stop(List.copyOf(running.keySet()));
  }
}
