package dev.stator.api.monitoring;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.kinesis.Kinesalite;
import dev.stator.api.monitoring.HealthOutputs.Expected;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.key.Keyspace;
import dev.stator.rpc.control.PropertiesClient;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.net.SimulatedLink;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Seeds;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import dev.stator.testing.cluster.TestCluster;
import dev.stator.testing.cluster.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Injects faults into real processes. Each finding must appear and clear in every output. */
@Soak
@Isolated("other load could cause findings about latency")
class HealthFaultsTest {
  private static final Expected STORE_GONE =
      new Expected("OBJECT_STORE", "FAILURE", "object store is unavailable");

  /** A server that binds this address cannot be reached at the address that it advertises. */
  private static final String OTHER_LOOPBACK = "127.0.0.2";

  private static final long SMALL_DISK_MINIMUM_BYTES = 16 << 20;

  @TempDir Path temp;
  private final Closing closing = new Closing();
  private TestCluster cluster;
  private HealthOutputs outputs;

  private void start(List<String> routerFlags) {
    var spec =
        new ClusterSpec(3, 3, 1, temp.resolve("cluster"))
            .withRouterFlags(routerFlags)
            .withObjectStoreFlags(List.of("--object-store=" + temp.resolve("store")));
    cluster = closing.add(new TestCluster(spec));
    outputs = closing.add(new HealthOutputs(cluster));
    cluster.client.call(
        "CreateTable",
        """
        {"TableName": "Orders", "BillingMode": "PAY_PER_REQUEST",
         "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
         "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}],
         "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "KEYS_ONLY"}}\
        """);
    cluster.client.awaitActive("Orders");
    cluster.client.call(
        "UpdateContinuousBackups",
        """
        {"TableName": "Orders", "PointInTimeRecoverySpecification": {"PointInTimeRecoveryEnabled": true}}\
        """);
    awaitReply("DescribeContinuousBackups", "LatestRestorableDateTime");
  }

  private void awaitReply(String operation, String text) {
    Await.until(
        operation + " has " + text,
        () -> cluster.client.call(operation, "{\"TableName\": \"Orders\"}").contains(text));
  }

  @AfterEach
  void stop() {
    closing.close();
  }

  private String endpoint() {
    return "--endpoint=" + cluster.processes.endpoints().getFirst();
  }

  private ServerProcess follower() {
    Await.until("a leader", () -> cluster.processes.controlPlaneLeader() != null);
    boolean leads = cluster.processes.process("c3").equals(cluster.processes.controlPlaneLeader());
    return cluster.processes.process(leads ? "c2" : "c3");
  }

  @Test
  void aDeadMemberFailsTheStatusAndALostObjectStoreOnlyWarns() throws IOException {
    start(List.of());
    var member = follower();
    var dead = new Expected("REACHABILITY", "FAILURE", member.name() + ": No response");
    Files.move(temp.resolve("store"), temp.resolve("unmounted"));
    member.kill();
    outputs.awaitShown(List.of(dead, STORE_GONE));
    String status = TestClient.expect(TestProcess.stator("cluster", "status", endpoint()), 1);
    assertTrue(status.contains(member.name() + " (UNREACHABLE)"), status);
    assertTrue(Pattern.compile("WARN +object_store").matcher(status).find(), status);

    Files.move(temp.resolve("unmounted"), temp.resolve("store"));
    member.start();
    outputs.awaitCleared(List.of(dead, STORE_GONE));
  }

  @Test
  void everyFaultAppearsAndClears() throws IOException {
    var kinesis = closing.add(new Kinesalite());
    var flags = new ArrayList<>(kinesis.flags(temp));
    flags.add("--region-port=" + TestPorts.reserve());
    start(flags);

    var outside = new Closing();
    var outsideFindings = breakOutsideServices(kinesis, outside);
    outputs.awaitShown(outsideFindings);
    cluster.client.command(0, "cluster", "status");
    cluster.client.command(1, "doctor");
    outside.close();

    var servers = new Closing();
    var serverFindings = breakServers(servers);
    outputs.awaitShown(serverFindings);
    cluster.client.command(1, "cluster", "status");
    servers.close();
    outputs.awaitCleared(Stream.concat(outsideFindings.stream(), serverFindings.stream()).toList());

    Stream.of("c2", "c3", "n3").forEach(name -> cluster.processes.process(name).kill());
    Await.until(
        "no member hears from a leader",
        () ->
            cluster.admin().memberReport().members().stream()
                .noneMatch(MemberReport.Member::inTouch));
    TestClient.expect(
        TestProcess.stator("cluster", "status", endpoint()),
        1,
        "The control plane has no leader",
        "c2: No response",
        "n3: No response",
        "PARTITION");
  }

  /** The table's partition is on n2, n3 and n4, and its index on n1, n2 and n3. */
  @Test
  void aStalledIndexAndALargeStreamAppearAndClear() throws IOException {
    Prerequisites.program("unshare");
    Prerequisites.require("root".equals(System.getProperty("user.name")), "this test needs root");
    var processes =
        ThrowawayCluster.start(new ClusterSpec(1, 4, 1, temp.resolve("cluster")), 3, _ -> {});
    cluster = closing.add(new TestCluster(processes, Timeouts.DEFAULT));
    outputs = closing.add(new HealthOutputs(cluster));
    Path smallDisk = startOnSmallDisk(processes.process("n4"));
    createIndexedTableOn("n4");
    var stopped = List.of(processes.process("n1"), processes.process("n2"));
    var findings =
        List.of(
            new Expected("TABLES", "FAILURE", "table Events: A global index is stalled"),
            new Expected("TABLES", "FAILURE", "table Events on n4: The stream is about to fill"));

    var random = new Random(Seeds.get());
    var value = new byte[280_000];
    for (int i = 0; i < 30; i++) {
      random.nextBytes(value);
      putEvent("same", value);
    }
    stopped.forEach(ServerProcess::kill);
    putEvent("other", new byte[1]);
    // Leaves room for a fraction of the stream's 8 MB above the minimum.
    long filler =
        Files.getFileStore(smallDisk).getUsableSpace() - SMALL_DISK_MINIMUM_BYTES - (4 << 20);
    TestClient.expect(
        TestProcess.command(
            List.of(
                "fallocate", "-l", Long.toString(filler), smallDisk.resolve("filler").toString())),
        0);
    outputs.awaitShown(findings);

    stopped.forEach(ServerProcess::start);
    cluster.client.command(0, "stream", "trim", "Events", "--accept-data-loss");
    outputs.awaitCleared(findings);
  }

  /** Mounts a tmpfs in the node's own mount namespace, and returns its path from outside. */
  private Path startOnSmallDisk(ServerProcess node) throws IOException {
    String folder = Files.createDirectories(node.dataFolder()).toString();
    var command = command(node, "--min-free-disk-bytes=" + SMALL_DISK_MINIMUM_BYTES);
    command
        .command()
        .addAll(
            0,
            List.of(
                "unshare",
                "--mount",
                "sh",
                "-c",
                "mount -t tmpfs -o size=256m tmpfs \"$0\" && exec \"$@\"",
                folder));
    var process = closing.add(TestProcess.start(command));
    Await.until(
        "the node has registered", () -> cluster.admin().image().nodes().containsKey(node.name()));
    return Path.of("/proc/" + process.pid() + "/root" + folder);
  }

  private void createIndexedTableOn(String nodeId) {
    var client = cluster.client;
    client.call(
        "CreateTable",
        """
        {"TableName": "Events", "BillingMode": "PAY_PER_REQUEST",
         "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
         "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}, {"AttributeName": "g", "AttributeType": "S"}],
         "GlobalSecondaryIndexes": [{"IndexName": "ByGroup", "Projection": {"ProjectionType": "KEYS_ONLY"},
           "KeySchema": [{"AttributeName": "g", "KeyType": "HASH"}]}],
         "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "NEW_IMAGE"}}\
        """);
    client.awaitActive("Events");
    var schema = client.table("Events").schema();
    var items = Keyspace.tableStart(schema.tableId());
    var index = Keyspace.tableStart(schema.globalIndexes().getFirst().id());
    if (client.partitionOf(items).equals(client.partitionOf(index))) {
      client.split(Collections.max(List.of(items, index)));
    }
    client.run(new JobSpec.Move(client.partitionOf(items).partitionId(), "n1", nodeId));
  }

  private void putEvent(String group, byte[] value) {
    cluster.client.call(
        "PutItem",
        "{`TableName`:`Events`,`Item`:{`id`:{`S`:`a`},`g`:{`S`:`%s`},`v`:{`B`:`%s`}}}"
            .formatted(group, Base64.getEncoder().encodeToString(value)));
  }

  private List<Expected> breakOutsideServices(Kinesalite kinesis, Closing repairs)
      throws IOException {
    int peerPort = TestPorts.reserve();
    var region =
        TestProcess.stator(
            "local",
            "--region=eu-west-1",
            "--port=" + peerPort,
            "--region-port=" + TestPorts.reserve(),
            "--data=" + temp.resolve("eu"));
    var peer = closing.add(LocalStator.start(region));
    cluster.client.command(
        0,
        "region",
        "add",
        "--endpoint=" + cluster.processes.endpoints().getFirst(),
        "--peer=127.0.0.1:" + peerPort);
    var broken = Files.createFile(temp.resolve("broken"));
    cluster.client.command(
        0, "trigger", "add", "Orders", "--command", "cat >/dev/null; test ! -e " + broken);
    cluster.client.command(0, "backup", "schedule", "add", "often", "--every=5s", "--keep=1");
    cluster.client.call(
        "EnableKinesisStreamingDestination",
        "{\"TableName\": \"Orders\", \"StreamArn\": \"%s\"}"
            .formatted(kinesis.createStream("orders")));
    awaitReply("DescribeKinesisStreamingDestination", "ACTIVE");

    fillQuota(repairs);
    Files.move(temp.resolve("store"), temp.resolve("unmounted"));
    kinesis.faults("outage");
    peer.process().kill();
    cluster.client.call(
        "PutItem", "{\"TableName\": \"Orders\", \"Item\": {\"id\": {\"S\": \"a\"}}}");
    repairs.add(() -> {
      Files.move(temp.resolve("unmounted"), temp.resolve("store"));
      Files.delete(broken);
      kinesis.faults("none");
      closing.add(TestProcess.start(region));
    });
    return List.of(
        STORE_GONE,
        new Expected("QUOTAS", "WARNING", "of its quota"),
        new Expected("BACKUPS", "WARNING", "table Orders: Point-in-time recovery is behind"),
        new Expected("BACKUPS", "FAILURE", "schedule often: The backup of 1 table is overdue"),
        new Expected("REGIONS", "FAILURE", "region eu-west-1: A router cannot reach"),
        new Expected("CONSUMERS", "FAILURE", "trigger t1: Deliveries fail"),
        new Expected("CONSUMERS", "WARNING", "table Orders: Delivery to Kinesis"));
  }

  private void fillQuota(Closing repairs) {
    var family = PropertyFamily.TRIGGER_CREDENTIALS;
    for (int i = 0;
        cluster.admin().image().propertySet().heapBytes(family) < 0.85 * family.quotaBytes();
        i++) {
      String key = "trigger-authorization/unused-" + i;
      change(PropertyChange.put(key, "x".repeat(30_000)));
      repairs.add(() -> change(PropertyChange.remove(key)));
    }
  }

  private void change(PropertyChange change) {
    var version =
        cluster
            .admin()
            .ask(client -> new PropertiesClient(client).change(List.of(change), Await.TIMEOUT));
    cluster.admin().imageAtLeast(version.orElseThrow());
  }

  /** The replicas on n1 and n2 still form a majority, and n2 can lead. */
  private List<Expected> breakServers(Closing repairs) throws IOException {
    var member = follower();
    isolate(member, repairs);
    isolate(cluster.processes.process("n3"), repairs);
    var full = cluster.processes.process("n2");
    replace(full, command(full, "--min-free-disk-bytes=" + (1L << 60)), repairs);
    var ahead = cluster.processes.process("n1");
    replace(ahead, TestProcess.withClock("+3s", command(ahead)), repairs);
    return List.of(
        new Expected("MEMBERS", "FAILURE", member.name() + ": The member runs but has no contact"),
        new Expected("REPLICAS", "FAILURE", "The replica on n3 has no contact with its leader"),
        new Expected("DISKS", "FAILURE", "n2: Only .* writes need"),
        new Expected("CLOCKS", "FAILURE", "n1: The clock is .* ahead"));
  }

  /** Leaves only the service port of a server reachable, so that it gets no Raft messages. */
  private void isolate(ServerProcess server, Closing repairs) throws IOException {
    replace(server, command(server, "--bind=" + OTHER_LOOPBACK), repairs);
    repairs.add(
        closing.add(
            SimulatedLink.from(server.servicePort(), OTHER_LOOPBACK + ":" + server.servicePort())));
  }

  private static ProcessBuilder command(ServerProcess server, String... flags) {
    return TestProcess.command(
        new ArrayList<>(Stream.concat(server.command().stream(), Stream.of(flags)).toList()));
  }

  private void replace(ServerProcess server, ProcessBuilder command, Closing repairs) {
    server.kill();
    var faulty = closing.add(TestProcess.start(command));
    repairs.add(() -> {
      faulty.kill();
      server.start();
    });
  }
}
