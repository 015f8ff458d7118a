package dev.stator.control.data;

import static dev.stator.runtime.health.Finding.Check.BACKUPS;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.model.load.TableLoad;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.settings.BackupSettings;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.net.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Names the tables that a restore could not bring back. The rules read only the cluster map. */
final class CoverageRules {
  private static final Duration MANUAL_BACKUP_AGE_MAX = Duration.ofDays(7);

  private CoverageRules() {}

  static List<Finding> check(ClusterImage image, List<BackupSchedule> schedules, long nowMillis) {
    boolean pitrExpected = BackupSettings.PITR_DEFAULT_DAYS.get(image) > 0;
    if (ClusterBackupRecords.isDrill(image) || (!pitrExpected && isForDevelopment(image))) {
      return List.of();
    }
    var withoutPitr =
        image.tables().values().stream()
            .filter(table ->
                table.status() == TableRecord.Status.ACTIVE
                    || table.status() == TableRecord.Status.UPDATING)
            .filter(table -> PitrSettings.of(image, table) == null)
            .toList();
    var unprotected =
        withoutBackup(image, withoutSchedule(image, withoutPitr, schedules), nowMillis);
    String storeAdvice =
        ObjectStoreProperty.isConfigured(image) ? "" : ObjectStoreProperty.MISSING + " ";
    var findings = new ArrayList<Finding>();
    if (!unprotected.isEmpty()) {
      findings.add(
          BACKUPS.warning(
              subjects(unprotected),
              "There is no backup schedule, no point-in-time recovery, and no backup from the last %d days."
                  .formatted(MANUAL_BACKUP_AGE_MAX.toDays()),
              storeAdvice
                  + "Add a schedule with 'stator backup schedule add NAME --cluster', or enable point-in-time recovery."));
    }
    if (pitrExpected && !withoutPitr.isEmpty()) {
      findings.add(
          BACKUPS.warning(
              subjects(withoutPitr),
              "Point-in-time recovery is disabled, so a cluster restore to a time would be incomplete.",
              storeAdvice
                  + "Enable it with 'aws dynamodb update-continuous-backups'. The setting pitr.default-days applies only to new tables."));
    }
    return List.copyOf(findings);
  }

  private static boolean isForDevelopment(ClusterImage image) {
    return image.nodes().values().stream()
        .allMatch(node -> Hosts.isLocalOnly(Hosts.hostOf(node.serviceAddress())));
  }

  private static List<TableRecord> withoutSchedule(
      ClusterImage image, List<TableRecord> tables, List<BackupSchedule> schedules) {
    if (schedules.stream().anyMatch(BackupSchedule::cluster)) {
      return List.of();
    }
    var scheduled =
        schedules.stream()
            .flatMap(schedule -> BackupSchedules.tables(image, schedule).stream())
            .map(TableRecord::tableUuid)
            .collect(Collectors.toSet());
    return tables.stream().filter(table -> !scheduled.contains(table.tableUuid())).toList();
  }

  private static List<TableRecord> withoutBackup(
      ClusterImage image, List<TableRecord> tables, long nowMillis) {
    if (tables.isEmpty()) {
      return tables;
    }
    long oldestMillis = Math.max(0, nowMillis - MANUAL_BACKUP_AGE_MAX.toMillis());
    // A shared object store also lists the backups of other clusters.
    var copied =
        BackupRecords.after(image, BackupArn.id(oldestMillis, 0))
            .filter(backup ->
                backup.status() == BackupRecord.Status.AVAILABLE
                    && backup.clusterId().equals(image.clusterId()))
            .map(backup -> backup.table().tableUuid())
            .collect(Collectors.toSet());
    var clusterBackups =
        ClusterBackupRecords.own(image).reversed().stream()
            .filter(backup -> backup.createdMillis() >= oldestMillis && !backup.damaged())
            .toList();
    return tables.stream()
        .filter(table -> !copied.contains(table.tableUuid()))
        .filter(table -> !isInAny(clusterBackups, table, filledMillis(image, table)))
        .toList();
  }

  /** A record lists only its first failed tables. Another finding reports how many there are. */
  private static boolean isInAny(
      List<ClusterBackup> backups, TableRecord table, long filledMillis) {
    return backups.stream()
        .anyMatch(backup ->
            filledMillis <= backup.createdMillis()
                && !backup.failedUuids().contains(table.tableUuid()));
  }

  /** A cluster backup leaves out a table that is still being restored or imported. */
  private static long filledMillis(ClusterImage image, TableRecord table) {
    String jobId = TableLoad.jobId(image, table);
    var job = jobId == null ? null : DataJob.find(image, jobId);
    return Math.max(table.createdMillis(), job == null ? 0 : job.endedMillis());
  }

  private static List<String> subjects(List<TableRecord> tables) {
    return tables.stream().map(table -> "table " + table.name()).sorted().toList();
  }
}
