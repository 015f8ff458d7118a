package dev.stator.api.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.tablebackup.BackupAdmin;
import dev.stator.admin.tablebackup.ClusterBackupAdmin;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.testing.Soak;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The choices and failures of a cluster restore, on open clusters that share a directory. */
@Soak
class RestoreSourcesTest {
  @TempDir Path directory;

  @Test
  void anInexactOrAmbiguousSourceIsRefusedAndAFailedRestoreContinues() throws Exception {
    try (var production = start("production");
        var target = start("target")) {
      var client = production.client();
      target.client().command(2, "cluster", "restore", "--backup=latest");
      refused(target, "no cluster backup", "--backup=latest", "--drill");
      for (String table : List.of("archived", "deleted", "plain")) {
        createTable(client, table, !table.equals("plain"));
        put(client, table, "early");
      }
      client.command(
          0, "backup", "schedule", "add", "often", "--cluster", "--every=2s", "--keep=1");
      var seen = new HashSet<String>();
      client.await(
          "retention has deleted a backup",
          () -> {
            ClusterBackupRecords.own(production.image()).forEach(backup -> seen.add(backup.id()));
            return seen.stream()
                .anyMatch(
                    id -> !production.image().properties().containsKey(ClusterBackup.PREFIX + id));
          });
      client.command(0, "backup", "schedule", "remove", "often");
      client.await("no backup runs", () -> DataJob.active(production.image()).isEmpty());
      createTable(client, "unsaved", false);
      production.awaitArchived(); // The metadata's history dates a change up to 50 ms late.
      for (String table : List.of("archived", "deleted", "plain")) {
        put(client, table, "late");
      }
      var time = production.awaitArchived();
      put(client, "archived", "too late");
      client.call("DeleteTable", "{`TableName`:`deleted`}");
      createTable(client, "later", true);
      production.awaitArchived();

      String id = production.image().clusterId();
      try (var staging = start("staging")) {
        staging.client().command(0, "cluster", "backup", "create");
        assertTrue(
            refused(target, id, "--time=" + time, "--drill").contains(staging.image().clusterId()));
      }
      String from = "--from-cluster=" + id;
      refused(target, "is still running", from, "--backup=latest", "--replace");
      refused(target, "The archives end at", from, "--time=2100-01-01T00:00:00Z", "--drill");
      refused(
          target,
          "The archived metadata starts at",
          from,
          "--time=2020-01-01T00:00:00Z",
          "--drill");
      String plan = refused(target, "--allow-partial", from, "--time=" + time, "--drill");
      assertTrue(
          plan.contains("plain has its items of") && plan.contains("unsaved is left out"), plan);
      assertEquals(Map.of(), target.image().tables());

      restoreWithDamage(production, from);
      stopHalfway(production, target, from);
      target
          .client()
          .command(
              0,
              "cluster",
              "restore",
              from,
              "--time=" + time,
              "--drill",
              "--allow-partial",
              "--start-over");
      assertEquals(
          Map.of(
              "archived",
              Set.of("early", "late"),
              "deleted",
              Set.of("early", "late"),
              "plain",
              Set.of("early")),
          items(target));
      refused(target, "only an empty cluster", from, "--backup=latest", "--drill", "--start-over");
    }
  }

  @Test
  void aBackupContinuesAfterAKillAndADeletedTableDoesNotStopIt() throws Exception {
    String id;
    try (var killed = start("source")) {
      var client = killed.client();
      client.admin().settings().set("backup.cpu-percent", "1");
      for (int i = 10; i < 30; i++) {
        createTable(client, "table" + i, false);
        put(client, "table" + i, "before");
      }
      id =
          new ClusterBackupAdmin(
                  new BackupAdmin(client.admin(), InstantSource.system()), InstantSource.system())
              .create()
              .id();
      var copies =
          directory.resolve(
              "store/archive/cluster-backups/data/%s/%s/tables"
                  .formatted(killed.image().clusterId(), id));
      client.await("the copy has begun", () -> Files.exists(copies));
      put(client, "table28", "after");
      client.call("DeleteTable", "{`TableName`:`table29`}");
    }
    try (var source = start("source");
        var target = start("target")) {
      source
          .client()
          .await(
              "the backup has ended",
              () ->
                  DataJob.find(source.image(), id) != null
                      && DataJob.active(source.image()).isEmpty());
      var backup = ClusterBackupAdmin.find(source.image(), id);
      System.out.println(backup);
      target
          .client()
          .command(0, "cluster", "restore", "--backup=" + id, "--drill", "--allow-partial");

      var items = items(target);
      assertEquals(
          backup.complete(),
          items.containsKey("table29"),
          "The copy may have preceded the deletion");
      assertEquals(backup.complete() ? 20 : 19, items.size());
      assertEquals(Set.of(Set.of("before")), Set.copyOf(items.values()));
    }
  }

  @Test
  void damageInArchivesIsRecordedAndAnEarlierSourceCanFollow() throws Exception {
    Instant time;
    Path changes;
    Path state;
    try (var lost = start("lost")) {
      var client = lost.client();
      for (String table : List.of("first", "second")) {
        createTable(client, table, true);
        put(client, table, "early");
      }
      lost.awaitArchived();
      client.command(0, "cluster", "backup", "create");
      time = Instant.now();
      put(client, "second", "late");
      lost.awaitArchived();
      changes = files(archive(lost, "first"), ".changes").getFirst();
      var log = archive(lost, "second").resolve("log");
      var before = files(log, ".json").getLast();
      client.call(
          "UpdateContinuousBackups",
          "{`TableName`:`second`,`PointInTimeRecoverySpecification`:{`PointInTimeRecoveryEnabled`:true,`RecoveryPeriodInDays`:7}}");
      client.await(
          "the archive has a new state", () -> !files(log, ".json").getLast().equals(before));
      state = files(log, ".json").getLast();
    }
    Files.writeString(changes, "corrupt");
    Files.writeString(state, "corrupt");
    var archives = directory.resolve("store/archive/pitr");
    var objects = files(archives, "");

    try (var target = start("target")) {
      refused(target, "first is left out", "--time=" + time, "--drill");
      assertEquals(Map.of("second", Set.of("early")), items(target));
      refused(
          target,
          "first has its items of",
          "--time=" + time,
          "--drill",
          "--start-over",
          "--dry-run");

      target
          .client()
          .command(0, "cluster", "restore", "--backup=latest", "--drill", "--start-over");
      assertEquals(Map.of("first", Set.of("early"), "second", Set.of("early")), items(target));
      assertEquals(objects, files(archives, ""));
    }
  }

  /** A drill finds damage that nobody knows of, and continues after the repair. */
  private void restoreWithDamage(Site production, String from) throws IOException {
    production.client().command(0, "cluster", "backup", "create");
    var backup = ClusterBackupRecords.own(production.image()).getLast();
    var damaged = rowFile(production, backup);
    var aside = Files.move(damaged, directory.resolve("aside"));

    try (var site = start("second")) {
      refused(site, "plain is left out", from, "--backup=latest", "--drill");
      var kept = site.client().table("archived");
      assertTrue(ClusterBackupAdmin.find(site.image(), backup.id()).damaged());
      assertFalse(Files.exists(directory.resolve("store/archive/cluster-backups/damage")));
      refused(site, "add --start-over", from, "--time=latest", "--drill");
      refused(site, "is damaged", "--backup=" + backup.id(), "--drill", "--start-over");

      Files.move(aside, damaged);
      site.client().command(0, "cluster", "restore", from, "--backup=latest", "--drill");
      assertEquals(kept.tableUuid(), site.client().table("archived").tableUuid());
      assertEquals(Set.of("early", "late"), items(site).get("plain"));
    }
  }

  /** The target skips the backup that its owner has found damaged, and fails on the one before. */
  private void stopHalfway(Site production, Site target, String from) throws IOException {
    var backups = ClusterBackupRecords.own(production.image());
    var newest = backups.getLast();
    var earlier = backups.get(backups.size() - 2);
    var deleted = rowFile(production, newest);
    Files.delete(deleted);
    TestClient.expect(
        production.client().stator("cluster", "backup", "verify", "latest"), 1, deleted.toString());
    target.client().admin().settings().set("backup.discovery-interval", "1s");
    target
        .client()
        .await(
            "the target lists the damage",
            () ->
                ClusterBackupRecords.available(target.image()).stream()
                    .anyMatch(ClusterBackup::damaged));

    var damaged = rowFile(production, earlier);
    var aside = Files.move(damaged, directory.resolve("aside"));
    String report =
        refused(target, "A newer backup was skipped", from, "--backup=latest", "--drill");
    assertTrue(
        report.contains("backup " + earlier.id()) && report.contains("plain is left out"), report);
    Files.move(aside, damaged);
    target.client().command(0, "cluster", "backup", "verify", earlier.id());
  }

  private Path rowFile(Site site, ClusterBackup backup) throws IOException {
    var table =
        directory.resolve(
            "store/archive/cluster-backups/data/%s/%s/tables/%s"
                .formatted(
                    backup.clusterId(), backup.id(), site.client().table("plain").tableUuid()));
    return files(table, ".rows").getFirst();
  }

  private Path archive(Site site, String table) {
    var image = site.image();
    return directory.resolve(
        "store/archive/pitr/clusters/%s/%s"
            .formatted(
                image.clusterId(), PitrSettings.of(image, site.client().table(table)).archiveId()));
  }

  private static List<Path> files(Path parent, String suffix) throws IOException {
    try (var files = Files.walk(parent)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  private Site start(String name) throws IOException {
    return Site.open(directory.resolve(name), directory.resolve("store"));
  }

  static String refused(Site site, String message, String... options) {
    var command = site.client().stator("cluster", "restore");
    command.command().addAll(List.of(options));
    return TestClient.expect(command, 1, message);
  }

  static void createTable(TestClient client, String table, boolean archived) {
    client.call(
        "CreateTable",
        "{`TableName`:`%s`,`BillingMode`:`PAY_PER_REQUEST`,`KeySchema`:[{`AttributeName`:`k`,`KeyType`:`HASH`}],`AttributeDefinitions`:[{`AttributeName`:`k`,`AttributeType`:`S`}]}"
            .formatted(table));
    client.awaitActive(table);
    if (archived) {
      client.call(
          "UpdateContinuousBackups",
          "{`TableName`:`%s`,`PointInTimeRecoverySpecification`:{`PointInTimeRecoveryEnabled`:true}}"
              .formatted(table));
    }
  }

  static void put(TestClient client, String table, String key) {
    client.call("PutItem", "{`TableName`:`%s`,`Item`:{`k`:{`S`:`%s`}}}".formatted(table, key));
  }

  static Map<String, Set<String>> items(Site site) {
    return site.image().tables().values().stream()
        .collect(
            Collectors.toMap(
                TableRecord::name,
                table ->
                    Set.copyOf(
                        site.client()
                            .attempt(
                                "Scan",
                                "{`TableName`:`" + table.name() + "`,`ConsistentRead`:true}")
                            .require("Scan")
                            .json()
                            .findValuesAsText("S"))));
  }
}
