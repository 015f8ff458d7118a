package dev.stator.api.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminException;
import dev.stator.admin.tablebackup.BackupAdmin;
import dev.stator.admin.tablebackup.ClusterBackupAdmin;
import dev.stator.api.packaging.Guide;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.router.delivery.kinesis.KinesisDestination;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/** Follows docs/operate/backup/cluster.md in one working directory, and checks the results. */
final class Operator {
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(10);

  private final Guide page = new Guide(Checkout.ROOT.resolve("docs/operate/backup/cluster.md"));
  private final Path directory;
  private final List<String> storeFlags;
  private final Application application;

  Operator(Path directory, List<String> storeFlags, Application application) throws IOException {
    this.directory = directory;
    this.storeFlags = storeFlags;
    this.application = application;
  }

  Path customerKey() throws IOException {
    return Files.writeString(directory.resolve("payments.key"), "ab".repeat(32) + "\n");
  }

  /** Backs up during transfers, and keeps nothing of the cluster's keys but the master key. */
  void backUp(Site site) throws IOException, InterruptedException {
    var command = asAdministrator(site, shell("Back up", 0, Map.of()));
    application.transferDuring(site, () -> assertTrue(run(command).contains("complete")));
    var masterKey =
        Files.copy(
            Objects.requireNonNull(site.keys()).path().resolve("router/master.key"),
            directory.resolve("master.key"));
    run(
        shell(
            "Start an empty cluster",
            0,
            Map.of("MASTER_KEY", masterKey.toString(), "HOSTS", "localhost")));
  }

  SecurityDirectory newKeys() {
    return new SecurityDirectory(directory.resolve("restored-security"));
  }

  Site startLocal() throws IOException {
    DurableFile.delete(directory.resolve("restored"));
    return Site.local(
        shell(
            "Start an empty cluster",
            1,
            Map.of("STORE", String.join(" ", storeFlags), "PORT", "0")),
        directory.resolve("restored"),
        newKeys());
  }

  /**
   * Restores a table with a customer key and one with an index beside their sources, and deletes
   * them.
   */
  void restoreTables(Site live) {
    var client = live.client();
    String output =
        run(
            asAdministrator(
                live,
                shell(
                    "Restore single tables",
                    0,
                    Map.of("TABLES", "--table t000=copy0 --table t001=copy1"))));
    assertTrue(output.contains("copy0 had the TTL attribute 'expires'"), output);
    for (int i = 0; i < 2; i++) {
      String copy = "copy" + i;
      client.await(
          "the map has " + copy,
          () -> live.image().table("000000000000", "us-east-1", copy) != null);
      client.awaitActive(copy);
      var source = TableDefinitionCodec.current(client.table("t00" + i));
      var restored = TableDefinitionCodec.current(client.table(copy));
      assertEquals(source.keyArn(), restored.keyArn());
      assertEquals(source.globalIndexes(), restored.globalIndexes());
      assertNull(restored.timeToLive());
      assertNull(restored.stream());
      assertTrue(
          client
              .call("Scan", "{`TableName`:`" + copy + "`,`ConsistentRead`:true}")
              .contains(Application.MARKER));
      client.call("DeleteTable", "{`TableName`:`" + copy + "`}");
      client.await(
          copy + " is deleted",
          () -> live.image().table("000000000000", "us-east-1", copy) == null);
    }
  }

  /** Restores the backup beside the live cluster. */
  void drill(Site live) throws IOException {
    try (var drill = startLocal()) {
      run(shell("Rehearse with a drill", 0, Map.of("CONTROL_PLANE", drill.controlPlane())));
      application.assertTransfersAreWhole(drill);
      Application.ok(
          drill
              .as(application.credentials())
              .dynamo("PutItem", "{'TableName':'t000','Item':{'k':{'S':'drill'}}}"));

      assertEquals(List.of(), drill.triggers());
      assertNull(TableDefinitionCodec.current(drill.client().table("t000")).timeToLive());
      assertNull(KinesisDestination.of(drill.image(), drill.client().table("t002")));
      assertEquals(List.of(), BackupSchedules.all(drill.image()));
      assertEquals(List.of(), PitrSettings.tables(drill.image()));
      assertEquals(200, drill.as(session(drill)).query("sts:GetCallerIdentity").status());
      assertEquals(403, live.as(session(drill)).query("sts:GetCallerIdentity").status());
      var backups =
          new ClusterBackupAdmin(
              new BackupAdmin(drill.client().admin(), InstantSource.system()),
              InstantSource.system());
      String id = ClusterBackupRecords.own(live.image()).getFirst().id();
      assertTrue(
          String.valueOf(assertThrows(AdminException.class, () -> backups.delete(id)).getMessage())
              .contains("drill"));
    }
  }

  /** The state of a cluster when it was destroyed. */
  record Lost(Map<String, Object> state, List<AwsCredentials> credentials) {}

  /**
   * Changes items and metadata after the backup, and destroys the cluster once they are archived.
   */
  Lost destroy(Site site) {
    site.client().call("PutItem", "{`TableName`:`t001`,`Item`:{`k`:{`S`:`after the backup`}}}");
    site.client()
        .call(
            "TagResource",
            "{`ResourceArn`:`arn:aws:dynamodb:us-east-1:000000000000:table/t001`,`Tags`:[{`Key`:`late`,`Value`:`yes`}]}");
    Application.ok(site.administrator().query("iam:CreateUser", "UserName", "late"));
    site.awaitArchived();
    var lost =
        new Lost(
            application.state(site),
            List.of(
                application.credentials(),
                session(site),
                Objects.requireNonNull(site.administrator().credentials())));
    site.close();
    return lost;
  }

  ProcessBuilder replacement(Site site) {
    return shell("Replace a lost cluster", 0, Map.of("CONTROL_PLANE", site.controlPlane()));
  }

  void assertRestored(Lost lost, Site site) {
    var state = application.state(site);
    assertEquals(lost.state().keySet(), state.keySet());
    lost.state().forEach((subject, value) -> assertEquals(value, state.get(subject), subject));
    lost.credentials()
        .forEach(
            credentials -> Application.ok(site.as(credentials).query("sts:GetCallerIdentity")));

    var user = site.as(application.credentials());
    assertEquals(
        400,
        user.dynamo("DescribeTable", "{'TableName':'t000'}").status(),
        "The resource policy denies it");
    Application.ok(user.dynamo("PutItem", "{'TableName':'t000','Item':{'k':{'S':'restored'}}}"));
    Await.until("the trigger runs", () -> !application.deliveries("restored").isEmpty());
    assertTrue(application.deliveries("restored").getFirst().startsWith(Application.HEADER));
    assertEquals(
        List.of(), application.deliveries(Application.MARKER), "Restored items are no changes");
    assertEquals(List.of(), application.deliveries("drill"));
    assertEquals(List.of(), page.unused(), "These commands of the page were not run");
  }

  private AwsCredentials session(Site site) {
    String xml =
        Application.ok(
            site.as(application.credentials())
                .query(
                    "sts:AssumeRole",
                    "RoleArn",
                    "arn:aws:iam::000000000000:role/reader",
                    "RoleSessionName",
                    "report"));
    return AwsSessionCredentials.create(
        Application.element(xml, "AccessKeyId"),
        Application.element(xml, "SecretAccessKey"),
        Application.element(xml, "SessionToken"));
  }

  private static ProcessBuilder asAdministrator(Site site, ProcessBuilder command) {
    command
        .environment()
        .putAll(
            site.client().stator().environment().entrySet().stream()
                .filter(each -> each.getKey().startsWith("STATOR_"))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    return command;
  }

  private ProcessBuilder shell(String section, int block, Map<String, String> values) {
    var command =
        TestProcess.command(List.of("bash", "-euc", page.section(section).get(block).with(values)))
            .directory(directory.toFile());
    command
        .environment()
        .merge("PATH", Checkout.LAUNCHER.getParent().toString(), (path, bin) -> bin + ":" + path);
    return command;
  }

  static String run(ProcessBuilder command) {
    try (var process = TestProcess.start(command)) {
      var result = process.awaitExit(COMMAND_TIMEOUT);
      System.out.println(Instant.now() + " $ " + command.command().getLast() + result.output());
      assertEquals(0, result.exitCode(), result.output());
      return result.output();
    }
  }
}
