package dev.stator.control.data;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.key.Keyspace;
import dev.stator.model.load.TableLoad;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.pitr.Window;
import dev.stator.model.settings.BackupSettings;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.runtime.health.Finding;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class BackupAgeRulesTest {
  private static final long HOUR = 3_600_000;
  private static final String UNPROTECTED = "WARNING table Orders: There is no backup schedule";
  private static final TableRecord TABLE =
      new TableRecord(
          "a",
          "r",
          new TableSchema(
              Keyspace.TABLE_ID_MIN, 1, "Orders", new KeyAttribute("k", KeyType.S), null),
          TableRecord.Status.ACTIVE,
          0,
          "u",
          "");

  private final BackupAgeRules rules = new BackupAgeRules();
  private ClusterImage image = cluster("db1");

  private static ClusterImage cluster(String host) {
    var node =
        new NodeRecord("n1", "r", "az", host, host + ":1", host + ":2", host + ":3", null, false);
    return new ClusterImage(
        "c",
        1,
        Map.of("n1", node),
        new TreeMap<>(),
        Map.of(ClusterImage.tableKey("a", "r", "Orders"), TABLE));
  }

  private void apply(PropertyChange change) {
    image = image.withProperties(image.propertySet().with(change.key(), change.value()));
  }

  /** Returns the record of a backup that a cluster has just started. */
  private static BackupRecord backup(ClusterImage cluster) {
    return backup(cluster, "");
  }

  private static BackupRecord backup(ClusterImage cluster, String schedule) {
    var submission = BackupRequests.create(cluster, TABLE, "name", schedule, HOUR);
    var properties = cluster.propertySet();
    for (var change : submission.changes()) {
      properties = properties.with(change.key(), change.value());
    }
    return BackupRecords.find(cluster.withProperties(properties), submission.job().id());
  }

  private void assertFinding(long nowMillis, String start) {
    String text =
        rules.check(image, nowMillis).stream()
            .map(each -> each.level() + " " + each.text())
            .collect(Collectors.joining("\n"));
    assertTrue(start.isEmpty() ? text.isEmpty() : text.startsWith(start), text);
  }

  @Test
  void aClusterWithoutBackupsIsReportedUnlessItIsOnLoopback() {
    assertFinding(HOUR, UNPROTECTED);
    var other = new ClusterImage("other", 1, Map.of(), new TreeMap<>(), Map.of());
    apply(BackupRecords.put(image, backup(other).with(BackupRecord.Status.AVAILABLE)));
    var own = backup(cluster("db1"));
    apply(BackupRecords.put(image, own));
    assertFinding(HOUR, UNPROTECTED);
    apply(BackupRecords.put(image, own.with(BackupRecord.Status.AVAILABLE)));
    assertFinding(169 * HOUR, "");
    assertFinding(170 * HOUR, UNPROTECTED);

    image = cluster("127.0.0.1");
    assertFinding(HOUR, "");
  }

  @Test
  void pitrOfOneTableDoesNotHideAnother() {
    var other =
        new TableDescriptor(
            "Other", "a", "r", "other", 0, new KeyAttribute("k", KeyType.S), null, "");
    var archive = PitrArchive.started(new PitrSettings("id", 1), "c", other);
    apply(PitrProperties.put(image, archive.with(List.of(new Window(0, HOUR)), true)));
    apply(PropertyChange.put(PitrProperties.WATERMARK, Long.toString(HOUR)));
    assertFinding(HOUR, UNPROTECTED);
  }

  @Test
  void anOverdueScheduleFails() {
    apply(BackupSchedules.add(new BackupSchedule("hourly", List.of(), HOUR, HOUR, 1, 0)));
    assertFinding(2 * HOUR, "");
    assertFinding(2 * HOUR + 1, "FAILURE schedule hourly: The backup of 1 table is overdue.");
  }

  @Test
  void pitrThatHasStoppedWarnsAndThenFails() {
    enablePitr();
    var archive = PitrArchive.started(new PitrSettings("id", 1), "c", TableDescriptor.of(TABLE));
    apply(PitrProperties.put(image, archive));
    assertFinding(HOUR, "WARNING table Orders: Point-in-time recovery has no restorable time");

    apply(PitrProperties.put(image, archive.with(List.of(new Window(0, 1_000)), true)));
    apply(PropertyChange.put(PitrProperties.WATERMARK, Long.toString(HOUR)));
    assertFinding(HOUR + 30_000, "");
    assertFinding(
        HOUR + 30_001,
        "WARNING table Orders: Point-in-time recovery is behind: changes after 1970-01-01T01:00:00Z");
    assertFinding(HOUR + 120_001, "FAILURE table Orders");
  }

  @Test
  void aScheduleProtectsOnlyItsOwnTables() {
    apply(BackupSchedules.add(scheduleOf("Other")));
    Predicate<Finding> namesTable = finding -> finding.subjects().contains("table Orders");
    assertTrue(rules.check(image, HOUR).stream().anyMatch(namesTable));
    apply(BackupSchedules.add(scheduleOf("Orders")));
    assertTrue(rules.check(image, HOUR).stream().noneMatch(namesTable));
  }

  @Test
  void aClusterBackupProtectsOnlyTheTablesThatItHas() {
    apply(ClusterBackupRecords.put(image, clusterBackup(List.of(TABLE.tableUuid()))));
    assertFinding(HOUR, UNPROTECTED);
    apply(ClusterBackupRecords.put(image, clusterBackup(List.of())));
    assertFinding(HOUR, "");
    assertFinding(170 * HOUR, UNPROTECTED);
  }

  @Test
  void aClusterBackupDoesNotProtectATableThatWasStillBeingLoaded() {
    apply(ClusterBackupRecords.put(image, clusterBackup(List.of())));
    var job = DataJob.start(DataJob.Kind.IMPORT, "a", "r", "Orders", 0, Map.of());
    apply(PropertyChange.put(ClusterProperties.tableKey(TABLE, TableLoad.JOB), job.id()));
    apply(job.end(null, HOUR - 1).replacing(image));
    assertFinding(2 * HOUR, "");
    apply(job.end(null, HOUR + 1).replacing(image));
    assertFinding(2 * HOUR, UNPROTECTED);
  }

  @Test
  void withAPitrDefaultEveryTableWithoutPitrIsNamedEvenOnLoopback() {
    image = cluster("127.0.0.1");
    apply(BackupSchedules.add(new BackupSchedule("all", List.of(), HOUR, HOUR, 1, 0, true)));
    apply(BackupSettings.PITR_DEFAULT_DAYS.set("7"));
    assertFinding(HOUR, "WARNING table Orders: Point-in-time recovery is disabled");
    enablePitr();
    assertFinding(HOUR, "");
  }

  @Test
  void theLeftoversOfAScheduleOfAnEarlierReleaseAreNamed() {
    var schedule = new BackupSchedule("hourly", List.of(), HOUR, HOUR, 2, 0);
    var backup = backup(image, "hourly").with(BackupRecord.Status.AVAILABLE);
    image = new ClusterImage("c", 1, Map.of(), new TreeMap<>(), Map.of()).withClusterVersion(5);
    apply(BackupRecords.put(image, backup));
    apply(BackupSchedules.add(schedule));
    assertFinding(2 * HOUR, "");
    assertFinding(
        3 * HOUR,
        "WARNING table Orders: Schedule hourly is from an earlier release, so it keeps 1 backup ");

    apply(BackupSchedules.replace(image, schedule.withExpiresDeletedTables(true)));
    assertFinding(4 * HOUR, "");
  }

  @Test
  void aDeletionThatTakesOverAnHourIsReported() {
    image = cluster("127.0.0.1");
    var backup = backup(image).with(BackupRecord.Status.DELETING);
    apply(BackupRecords.put(image, backup));
    assertFinding(5 * HOUR, "");
    assertFinding(6 * HOUR, "");
    assertFinding(
        7 * HOUR, "WARNING backup " + backup.id() + ": The backup was deleted over an hour ago");
    apply(BackupRecords.remove(image, backup));
    assertFinding(8 * HOUR, "");
  }

  private void enablePitr() {
    apply(PropertyChange.put(PitrSettings.key(TABLE), new PitrSettings("id", 1).encode()));
  }

  private static BackupSchedule scheduleOf(String table) {
    return new BackupSchedule(
        table, List.of(ClusterImage.tableKey("a", "r", table)), HOUR, HOUR, 1, 0);
  }

  private static ClusterBackup clusterBackup(List<String> failedUuids) {
    return new ClusterBackup(
        BackupArn.id(HOUR, 0),
        "c",
        "",
        HOUR,
        1,
        0,
        0,
        failedUuids.size(),
        "",
        failedUuids,
        false,
        BackupRecord.Check.NONE);
  }
}
