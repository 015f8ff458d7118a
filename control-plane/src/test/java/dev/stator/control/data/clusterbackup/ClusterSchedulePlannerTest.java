package dev.stator.control.data.clusterbackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.data.BackupAgeRules;
import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.coordination.tablebackup.ClusterBackupRequests;
import dev.stator.coordination.tablebackup.ScheduleChange;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.clusterbackup.ChosenTable;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.RequestException;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClusterSchedulePlannerTest {
  private static final long DAY = Duration.ofDays(1).toMillis();

  private ClusterImage image =
      new ClusterImage("cluster", 1, Map.of(), new TreeMap<>(), Map.of()).withClusterVersion(3);

  @Test
  void thirtyDailyBackupsOfTenThousandTablesTakeThirtySmallRecords() {
    schedule(0, 30 * DAY - 1);
    var foreign = backup(BackupArn.id(1, 1), "another", 1, 0);
    change(List.of(ClusterBackupRecords.put(image, foreign)));

    for (int day = 1; day <= 40; day++) {
      run(day * DAY, 0);
    }

    assertEquals(30, ClusterBackupRecords.own(image).size());
    assertEquals(11 * DAY, ClusterBackupRecords.own(image).getFirst().createdMillis());
    assertTrue(ClusterBackupRecords.available(image).contains(foreign));
    assertTrue(image.propertySet().heapBytes(PropertyFamily.CLUSTER_BACKUPS) < 25_000);
  }

  @Test
  void aScheduleWithAReusedNameDeletesAndNamesOnlyItsOwnBackups() {
    schedule(9, 0);
    run(DAY, 0);
    image = image.withClusterVersion(BackupSchedule.ID_SINCE_VERSION);
    run(2 * DAY, 0);
    change(List.of(PropertyChange.remove(BackupSchedule.PREFIX + "nightly")));
    var reused =
        ScheduleChange.added(image, new BackupSchedule("nightly", List.of(), DAY, DAY, 2, 0, true));
    change(List.of(BackupSchedules.add(reused)));
    for (int day = 3; day <= 5; day++) {
      run(day * DAY, 0);
    }
    assertEquals(
        List.of(DAY, 2 * DAY, 4 * DAY, 5 * DAY),
        ClusterBackupRecords.own(image).stream().map(ClusterBackup::createdMillis).toList());

    var lower = new BackupSchedule("nightly", List.of(), DAY, DAY, 1, 0, true);
    assertEquals(
        List.of(List.of(4 * DAY, 5 * DAY), List.of(5 * DAY, 6 * DAY)),
        new ScheduleChange(image, reused, lower, 5 * DAY)
            .earlyExpiries().stream()
                .map(each -> List.of(each.createdMillis(), each.expiryMillis()))
                .toList());
  }

  @Test
  void twoLeadersStartARunOnce() {
    schedule(1, 0);
    assertNull(ClusterSchedulePlanner.next(image, ClusterTime.exact(DAY - 1)));
    var stale = ClusterSchedulePlanner.next(image, ClusterTime.exact(DAY));
    plan(DAY);
    assertFalse(change(stale.changes()));
    assertEquals(1, DataJob.active(image).size());
  }

  @Test
  void incompleteBackupsAreReportedAndDoNotDisplaceTheLastCompleteOne() {
    schedule(1, 0);
    run(DAY, 0);
    run(2 * DAY, 1);
    run(3 * DAY, 1);

    assertEquals(
        List.of(DAY, 3 * DAY),
        ClusterBackupRecords.own(image).stream().map(ClusterBackup::createdMillis).toList());
    assertTrue(ClusterScheduler.findings(image).getFirst().message().contains("lacks 1 table"));
    run(4 * DAY, 0);
    assertEquals(1, ClusterBackupRecords.own(image).size());
    assertEquals(List.of(), ClusterScheduler.findings(image));
  }

  @Test
  void aLateOrFailedRunIsReportedUntilOneSucceeds() {
    schedule(1, 0);
    run(DAY, 0);
    assertEquals(List.of(), new BackupAgeRules().check(image, 2 * DAY));
    assertTrue(
        new BackupAgeRules()
            .check(image, 2 * DAY + DAY / 2)
            .getFirst()
            .message()
            .contains("of the cluster is overdue"));

    plan(3 * DAY);
    change(
        List.of(
            DataJob.active(image)
                .getFirst()
                .end(new DataJob.Failure("Code", "The store is full."), 0)
                .replacing(image)));
    plan(3 * DAY);
    assertTrue(
        new BackupAgeRules().check(image, 3 * DAY).getLast().message().contains("has failed"));
    run(3 * DAY + 600_000, 0);
    assertEquals(List.of(), new BackupAgeRules().check(image, 3 * DAY + 600_000));
  }

  @Test
  void aFailedManualBackupIsReportedUntilOneSucceeds() {
    var first = ClusterBackupRequests.create(image, "", 1).job();
    change(List.of(first.end(new DataJob.Failure("Code", "It has no leader."), 1).creation()));
    assertTrue(ClusterScheduler.findings(image).getFirst().message().contains("no leader"));

    change(List.of(ClusterBackupRequests.create(image, "", 2).job().end(null, 2).creation()));
    assertEquals(List.of(), ClusterScheduler.findings(image));
  }

  @Test
  void aDamagedBackupDisplacesNoneAndIsReplaced() {
    schedule(2, 0);
    run(DAY, 0);
    run(2 * DAY, 0);
    var newest = ClusterBackupRecords.own(image).getLast();
    change(
        List.of(
            ClusterBackupRecords.put(
                image, newest.with(newest.check().after("X is missing.", 2 * DAY)))));

    long retry = 2 * DAY + 600_000;
    run(retry, 0);

    assertEquals(
        List.of(DAY, 2 * DAY, retry),
        ClusterBackupRecords.own(image).stream().map(ClusterBackup::createdMillis).toList());
  }

  @Test
  void noScheduleRunsDuringARestore() {
    schedule(1, 0);
    var request =
        new RestoreRequest(new RestoreRequest.Source("", "latest", 0), false, false, false, false);
    change(ClusterBackupRequests.restore(image, request, 1).changes());
    assertNull(ClusterSchedulePlanner.next(image, ClusterTime.exact(DAY)));
  }

  @Test
  void aRestoreOfTablesKeepsOnlyItsOwnBackupFromRetention() {
    image = image.withClusterVersion(RestoreRequest.CHOICES_SINCE_VERSION);
    schedule(1, 0);
    run(DAY, 0);
    var restore = restoreTable("latest");
    assertTrue(change(restore.changes()));
    run(2 * DAY, 0);
    run(3 * DAY, 0);
    assertEquals(
        List.of(DAY, 3 * DAY),
        ClusterBackupRecords.own(image).stream().map(ClusterBackup::createdMillis).toList());

    change(List.of(restore.job().end(null, 3 * DAY).replacing(image)));
    plan(3 * DAY);
    assertEquals(1, ClusterBackupRecords.own(image).size());
  }

  @Test
  void aDeletionWaitsForAConcurrentRestoreAndRefusesLaterOnes() {
    image = image.withClusterVersion(RestoreRequest.CHOICES_SINCE_VERSION);
    schedule(1, 0);
    run(DAY, 0);
    var backup = ClusterBackupRecords.own(image).getFirst();
    var deletion = ClusterBackupRequests.delete(image, backup);
    var early = restoreTable(backup.id());
    var late = restoreTable(backup.id());

    assertTrue(change(early.changes()));
    assertTrue(change(List.of(deletion)));
    assertFalse(change(late.changes()));
    assertThrows(RequestException.class, () -> restoreTable(backup.id()));
    assertEquals(List.of(), ClusterBackupRecords.deleting(image));

    change(List.of(early.job().end(null, DAY).replacing(image)));
    assertEquals(List.of(backup.markedDeleting()), ClusterBackupRecords.deleting(image));
  }

  @Test
  void aLeaderOfVersion3GetsNoRequestForChosenTables() {
    var refusal = assertThrows(RequestException.class, () -> restoreTable("latest"));
    assertTrue(refusal.getMessage().contains("stator upgrade finalize"));
  }

  private BackupRequests.Submission restoreTable(String backupId) {
    var source = new RestoreRequest.Source("", backupId, 0);
    var tables = List.of(ChosenTable.parse("Orders"));
    return ClusterBackupRequests.restore(
        image, new RestoreRequest(source, false, false, false, false, false, tables), DAY);
  }

  private void schedule(int keepCount, long keepMillis) {
    change(
        List.of(
            BackupSchedules.add(
                new BackupSchedule("nightly", List.of(), DAY, DAY, keepCount, keepMillis, true))));
  }

  private void run(long millis, int failedTables) {
    plan(millis);
    var job = ClusterBackupRequests.runningBackup(image);
    String label = job.attribute(ClusterBackupRecords.SCHEDULE);
    change(
        List.of(
            job.end(null, millis).replacing(image),
            ClusterBackupRecords.put(
                image, backup(job.id(), "cluster", label, millis, failedTables))));
    plan(millis);
  }

  private static ClusterBackup backup(String id, String clusterId, long millis, int failedTables) {
    return backup(id, clusterId, "nightly", millis, failedTables);
  }

  private static ClusterBackup backup(
      String id, String clusterId, String schedule, long millis, int failedTables) {
    return new ClusterBackup(
        id,
        clusterId,
        schedule,
        millis,
        10_000,
        1L << 40,
        1L << 50,
        failedTables,
        "",
        List.of(),
        false,
        BackupRecord.Check.NONE);
  }

  private void plan(long millis) {
    var time = ClusterTime.exact(millis);
    for (var step = ClusterSchedulePlanner.next(image, time);
        step != null;
        step = ClusterSchedulePlanner.next(image, time)) {
      assertTrue(change(step.changes()));
    }
  }

  private boolean change(List<PropertyChange> changes) {
    var properties = image.propertySet();
    for (var change : changes) {
      if (change.conditional()
          && !Objects.equals(change.expected(), properties.values().get(change.key()))) {
        return false;
      }
      properties = properties.with(change.key(), change.value());
    }
    image = image.withProperties(properties);
    return true;
  }
}
