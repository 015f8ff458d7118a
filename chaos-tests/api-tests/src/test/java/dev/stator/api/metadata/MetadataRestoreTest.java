package dev.stator.api.metadata;

import static dev.stator.testing.cluster.TestClient.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminClient;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.LastMetadataBackup;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.proto.node.FencingToken;
import dev.stator.rpc.control.GenerationHeader;
import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.ReplicaRecoveryClient;
import dev.stator.runtime.pki.AdminCredentials;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.runtime.security.MasterKey;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.SecurityFiles;
import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/operate/recovery/metadata.md: all members are lost, long after the last backup. */
@Slow
class MetadataRestoreTest {
  @TempDir Path directory;

  @Test
  void anOpenClusterKeepsEverythingThatFollowedTheBackup() throws IOException {
    try (var cluster = new RestoredCluster(1, SecurityChoice.DEFAULT)) {
      String file = backUpAndChange(cluster);
      var before = cluster.admin().image();
      cluster.destroyControlPlane(directory.resolve("lost"));
      cluster.startMembers("--await-restore");
      cluster.write("Late");

      expect(
          cluster.client.stator("metadata", "restore", file),
          1,
          "Late was added",
          "Dropped was removed",
          "indexes ByValue",
          "Node n4 was added",
          "Risks to table data: none",
          "Repeat the command with --yes");
      expect(
          cluster.client.stator("metadata", "restore", file, "--yes"),
          0,
          "The metadata is restored");

      assertRestored(cluster, before);
      assertOldControlPlaneIsFenced(cluster.admin());
    }
  }

  @Soak
  @Test
  void oneScheduleAndThePitrDefaultProtectASecureCluster() throws IOException {
    try (var cluster = new RestoredCluster(1, SecurityChoice.GENERATED)) {
      var client = cluster.client;
      expect(client.stator("cluster", "settings", "set", "pitr.default-days", "7"), 0);
      cluster.createTable("Early");
      expect(
          client.stator(
              "trigger", "add", "Early", "--http", "http://127.0.0.1:" + TestPorts.reserve()),
          0);
      expect(
          client.stator(
              "backup", "schedule", "add", "hourly", "--cluster", "--every", "1h", "--keep", "2"),
          0);
      Await.until(
          "the schedule has run", () -> LastMetadataBackup.millis(cluster.admin().image()) > 0);
      expect(client.stator("cluster", "backup", "verify", "latest"), 0, "is intact");
      cluster.createTable("Late");
      String node = cluster.admin().image().nodes().get("n1").serviceAddress();

      cluster.destroyControlPlane(directory.resolve("lost"));
      cluster.startMembers("--await-restore");
      expect(
          client.stator("metadata", "restore", "--node", node, "--yes"),
          0,
          "Late was added",
          "Trigger t1 of table Early",
          "The metadata is restored");
      expect(client.stator("trigger", "list"), 0, "t1");
      cluster.assertItems();
      Await.until(
          "the new table is restorable",
          () ->
              cluster
                  .call("DescribeContinuousBackups", "{'TableName':'Late'}")
                  .text()
                  .contains("LatestRestorableDateTime"));
    }
  }

  private static void assertOldControlPlaneIsFenced(AdminClient admin) {
    var channel = admin.channel(admin.image().nodes().get("n1").serviceAddress());
    var current = GenerationHeader.attach(channel, RestorePoint.of(admin.image()).generation());
    assertNotNull(new ReplicaRecoveryClient(current, Await.TIMEOUT).inspect("n1"));

    var old = GenerationHeader.attach(channel, 0);
    String rejected = "latest restored metadata";
    Await.until(
        "n1 rejects the old generation",
        () -> new NodeClient(old, Await.TIMEOUT).flushReplica(1).toString().contains(rejected));
    var promotion =
        new ReplicaRecoveryClient(old, Await.TIMEOUT)
            .promoteSurvivor(new FencingToken(1, 1, "n1"), 1, 1);
    assertTrue(promotion.toString().contains(rejected), promotion::toString);
  }

  @Soak
  @Test
  void aSecureClusterAlsoKeepsItsIdentitiesAndKeys() throws IOException {
    try (var cluster = new RestoredCluster(3, SecurityChoice.GENERATED)) {
      var security = cluster.processes.securityDirectory();
      var root = security.adminCredentials();
      var early = createUser(cluster, root, "early");
      String file = backUpAndChange(cluster);
      var late = createUser(cluster, root, "late");
      expect(cluster.client.stator("keys", "rotate", "--table", "Early", "--no-wait"), 0);
      expect(cluster.client.stator("keys", "rotate", "--cluster-key", "--no-wait"), 0);
      cluster.write("Early");
      String content = Files.readString(Path.of(file), StandardCharsets.ISO_8859_1);
      assertTrue(content.contains(early.accessKeyId()));
      assertFalse(content.contains(early.secret()) || content.contains(root.secret()));
      var before = cluster.admin().image();
      cluster.destroyControlPlane(directory.resolve("lost"));

      Path masterKey = security.of(ProcessRole.CONTROL_PLANE).resolve(SecurityFiles.MASTER_KEY);
      Path original = Files.move(masterKey, directory.resolve("master.key"));
      var _ = MasterKey.create(masterKey);
      cluster.startMembers("--await-restore");
      expect(
          cluster.client.stator("metadata", "restore", file, "--yes"),
          1,
          "lacks version",
          "Nothing was changed");
      cluster.destroyControlPlane(directory.resolve("wrong key"));
      Files.delete(masterKey);
      Files.move(original, masterKey);

      cluster.startMembers("--await-restore");
      expect(
          cluster
              .client
              .stator("metadata", "restore", "-", "--yes")
              .redirectInput(Path.of(file).toFile()),
          0,
          "The metadata is restored");
      cluster.restartRouter();

      assertRestored(cluster, before);
      var moved =
          before.partitions().values().stream()
              .filter(each -> each.replicas().contains("n4"))
              .findFirst()
              .orElseThrow();
      cluster.client.run(new JobSpec.Move(moved.partitionId(), "n4", "n1"));
      int lastKeyId = EncryptionState.of(before).lastKeyId();
      var image = cluster.admin().image();
      var created =
          image.tables().values().stream()
              .filter(table -> table.name().equals("After"))
              .findFirst()
              .orElseThrow();
      assertTrue(
          EncryptionState.of(image).tables().get(created.tableUuid()).ring().currentId()
              > lastKeyId + 1_000);
      expect(aws(cluster, late, "sts", "get-caller-identity"), 0, "user/late");
      expect(
          aws(cluster, createUser(cluster, root, "after"), "sts", "get-caller-identity"),
          0,
          "user/after");
      expect(cluster.client.stator("keys", "rotate", "--table", "Late"), 0);
      cluster.assertItems();
    }
  }

  private String backUpAndChange(RestoredCluster cluster) throws IOException {
    cluster.createTable("Early");
    cluster.createTable("Dropped");
    var merged = cluster.split("Early", "key1");
    Path file = directory.resolve("metadata backup");
    expect(cluster.client.stator("metadata", "backup", file.toString()), 0, "Backed up cluster");
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    Await.until(
        "the backup is recorded", () -> LastMetadataBackup.millis(cluster.admin().image()) > 0);

    cluster.processes.addStorageNode(cluster.processes.process("n4"));
    cluster.client.run(new JobSpec.Merge(merged.partitionId(), merged.childId()));
    cluster.createTable("Late");
    cluster.deleteTable("Dropped");
    cluster.addIndex("Early", "ByValue");
    long child = cluster.split("Late", "key2").childId();
    cluster.client.run(new JobSpec.Move(child, "n1", "n4"));
    Await.until(
        "the map shows the move",
        () -> cluster.admin().image().partition(child).replicas().contains("n4"));
    cluster.write("Early");
    return file.toString();
  }

  private static void assertRestored(RestoredCluster cluster, ClusterImage before) {
    var restored = cluster.admin().imageAtLeast(before.version() + 1_000);
    assertEquals(before.tables(), restored.tables());
    assertEquals(before.partitions(), restored.partitions());
    assertEquals(before.nodes(), restored.nodes());
    cluster.assertItems();
    cluster.assertIndex("Early", "ByValue");

    cluster.createTable("After");
    assertTrue(cluster.split("After", "key3").childId() > 10_000);

    cluster.assertItems();
    expect(cluster.client.stator("cluster", "verify"), 0);
  }

  private static AdminCredentials createUser(
      RestoredCluster cluster, AdminCredentials root, String name) {
    expect(aws(cluster, root, "iam", "create-user", "--user-name", name), 0);
    String[] key =
        expect(
                aws(
                    cluster,
                    root,
                    "iam",
                    "create-access-key",
                    "--user-name",
                    name,
                    "--query",
                    "AccessKey.[AccessKeyId,SecretAccessKey]",
                    "--output",
                    "text"),
                0)
            .strip()
            .split("\\s+", -1);
    return new AdminCredentials(key[0], key[1]);
  }

  private static ProcessBuilder aws(
      RestoredCluster cluster, AdminCredentials credentials, String... arguments) {
    var command =
        new ArrayList<>(
            List.of(
                Prerequisites.program("aws").toString(),
                "--endpoint-url",
                cluster.endpoint(),
                "--ca-bundle",
                cluster.processes.securityDirectory().caCertificate().toString()));
    command.addAll(List.of(arguments));
    var builder = TestProcess.command(command);
    builder.environment().put("AWS_ACCESS_KEY_ID", credentials.accessKeyId());
    builder.environment().put("AWS_SECRET_ACCESS_KEY", credentials.secret());
    return builder;
  }
}
