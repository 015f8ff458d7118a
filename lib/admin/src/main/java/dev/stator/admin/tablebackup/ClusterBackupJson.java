package dev.stator.admin.tablebackup;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.model.clusterbackup.ChosenTable;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.clusterbackup.RestoreReport;
import dev.stator.model.datajob.DataJob;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.io.IOException;
import java.util.List;

/** Formats cluster backups and restores as JSON. The field names are a public interface. */
public final class ClusterBackupJson {
  private ClusterBackupJson() {}

  public static String backup(ClusterBackup backup) {
    return BackupJson.object(backup, ClusterBackupJson::members);
  }

  public static String backups(List<ClusterBackup> backups) {
    return BackupJson.array("backups", backups, ClusterBackupJson::members);
  }

  static void members(JsonGenerator json, ClusterBackup backup) throws IOException {
    json.writeStringField("id", backup.id());
    json.writeStringField("clusterId", backup.clusterId());
    json.writeStringField("schedule", backup.schedule().isEmpty() ? null : backup.scheduleName());
    BackupJson.time(json, "created", backup.createdMillis());
    json.writeNumberField("tables", backup.tables());
    json.writeNumberField("items", backup.items());
    json.writeNumberField("bytes", backup.bytes());
    json.writeNumberField("failedTables", backup.failedTables());
    json.writeStringField("firstFailure", backup.complete() ? null : backup.firstFailure());
    BackupJson.time(json, "verified", backup.check().verifiedMillis());
    json.writeStringField("problem", backup.damaged() ? backup.check().problem() : null);
  }

  /** Returns the job's fields, and its plan once it has one. */
  public static String restore(DataJob restore) {
    return BackupJson.object(
        restore,
        (json, job) -> {
          BackupJson.jobMembers(json, job);
          var request = ClusterBackupRecords.request(job);
          json.writeBooleanField("drill", request.drill());
          json.writeBooleanField("dryRun", request.dryRun());
          json.writeBooleanField("enablesTtl", request.enablesTtl());
          BackupJson.texts(
              json, "chosenTables", request.tables().stream().map(ChosenTable::newName).toList());
          var report = ClusterBackupRecords.report(job);
          json.writeFieldName("plan");
          if (report == null) {
            json.writeNull();
          } else {
            plan(json, report);
          }
        });
  }

  private static void plan(JsonGenerator json, RestoreReport report) throws IOException {
    json.writeStartObject();
    json.writeStringField("clusterId", report.clusterId());
    json.writeStringField("backupId", report.backupId().isEmpty() ? null : report.backupId());
    BackupJson.time(json, "time", report.millis());
    BackupJson.texts(json, "locations", report.locations());
    var counts = report.counts();
    json.writeNumberField("tables", counts.tables());
    json.writeNumberField("users", counts.users());
    json.writeNumberField("roles", counts.roles());
    json.writeNumberField("accessKeys", counts.accessKeys());
    json.writeNumberField("triggers", counts.triggers());
    json.writeNumberField("schedules", counts.schedules());
    json.writeNumberField("settings", counts.settings());
    json.writeNumberField("problemCount", report.problemCount());
    BackupJson.texts(json, "problems", report.problems());
    BackupJson.texts(json, "notes", report.notes());
    json.writeEndObject();
  }
}
