package dev.stator.admin.tablebackup;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.pitr.ArchiveSummary;
import dev.stator.model.pitr.Damage;
import dev.stator.model.pitr.Window;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.tablebackup.BackupSchedules;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Formats backups, schedules and data jobs as JSON. The field names are a public interface. */
public final class BackupJson {
  interface Members<T> {
    void write(JsonGenerator json, T value) throws IOException;
  }

  private BackupJson() {}

  public static String backup(BackupRecord backup) {
    return object(backup, BackupJson::backupMembers);
  }

  public static String backups(
      List<BackupRecord> backups, List<ClusterBackup> clusterBackups, ArchiveListing listing) {
    return object(
        listing,
        (json, _) -> {
          objects(json, "backups", backups, BackupJson::backupMembers);
          objects(json, "clusterBackups", clusterBackups, ClusterBackupJson::members);
          objects(json, "archives", listing.archives(), BackupJson::archiveMembers);
          json.writeStringField("archivesError", listing.error());
        });
  }

  public static String job(DataJob job) {
    return object(job, BackupJson::jobMembers);
  }

  public static String jobs(List<DataJob> jobs) {
    return array("jobs", jobs, BackupJson::jobMembers);
  }

  public static String schedules(
      ClusterImage image, List<BackupSchedule> schedules, long nowMillis) {
    return array(
        "schedules",
        schedules,
        (json, schedule) -> {
          var health = BackupSchedules.health(image, schedule, nowMillis);
          json.writeStringField("name", schedule.name());
          json.writeBooleanField("cluster", schedule.cluster());
          texts(json, "tables", schedule.tables());
          json.writeNumberField("periodMillis", schedule.periodMillis());
          time(json, "nextRun", schedule.asOf(nowMillis).runAfter(nowMillis));
          json.writeNumberField("keepCount", schedule.keepCount());
          json.writeNumberField("keepMillis", schedule.keepMillis());
          texts(json, "overdueTables", health.overdue());
          json.writeObjectFieldStart("failures");
          for (var failure : health.failures().entrySet()) {
            json.writeStringField(failure.getKey(), failure.getValue());
          }
          json.writeEndObject();
        });
  }

  private static void backupMembers(JsonGenerator json, BackupRecord backup) throws IOException {
    json.writeStringField("arn", backup.arn().toString());
    json.writeStringField("id", backup.id());
    json.writeStringField("name", backup.name());
    json.writeStringField("status", backup.apiStatus());
    json.writeStringField("type", backup.type().name());
    json.writeStringField("table", backup.table().name());
    json.writeStringField("tableId", backup.table().tableUuid());
    json.writeStringField("account", backup.table().account());
    json.writeStringField("region", backup.table().region());
    time(json, "created", backup.createdMillis());
    time(json, "expires", backup.expiryMillis());
    json.writeNumberField("items", backup.size().items());
    json.writeNumberField("bytes", backup.size().bytes());
    json.writeBooleanField("counted", backup.hasSize());
    json.writeStringField("clusterId", backup.clusterId());
    json.writeStringField("schedule", backup.schedule().isEmpty() ? null : backup.scheduleName());
    var check = backup.check();
    time(json, "verified", check.verifiedMillis());
    json.writeStringField("problem", check.problem().isEmpty() ? null : check.problem());
  }

  private static void archiveMembers(JsonGenerator json, ArchiveSummary archive)
      throws IOException {
    json.writeStringField("id", archive.id());
    json.writeStringField("sourceArn", archive.sourceArn());
    json.writeStringField("status", archive.status().name());
    json.writeStringField("table", archive.tableName());
    json.writeStringField("tableId", archive.tableUuid());
    json.writeStringField("account", archive.account());
    json.writeStringField("region", archive.region());
    json.writeStringField("clusterId", archive.clusterId());
    objects(json, "windows", archive.windows(), BackupJson::windowMembers);
    time(json, "verified", archive.integrity().verifiedMillis());
    objects(
        json,
        "damage",
        archive.integrity().damage(),
        (_, damage) -> {
          windowMembers(json, damage.period());
          time(json, "found", damage.foundMillis());
          json.writeStringField("problem", damage.problem());
        });
  }

  private static void windowMembers(JsonGenerator json, Window window) throws IOException {
    time(json, "from", window.fromMillis());
    time(json, "to", window.toMillis() == Damage.OPEN ? 0 : window.toMillis());
  }

  static void jobMembers(JsonGenerator json, DataJob job) throws IOException {
    json.writeStringField("id", job.id());
    json.writeStringField("kind", job.kind().name());
    json.writeStringField("state", job.state().name());
    json.writeStringField("table", job.tableName());
    json.writeStringField("account", job.account());
    json.writeStringField("region", job.region());
    time(json, "started", job.startedMillis());
    time(json, "ended", job.endedMillis());
    var progress = job.progress();
    json.writeStringField("stage", progress.stage());
    json.writeNumberField("done", progress.done());
    json.writeNumberField("total", progress.total());
    json.writeNumberField("items", progress.items());
    json.writeNumberField("bytes", progress.bytes());
    json.writeStringField(
        "waitingFor", progress.waitingFor().isEmpty() ? null : progress.waitingFor());
    var failure = job.failure();
    json.writeStringField("failureCode", failure == null ? null : failure.code());
    json.writeStringField("failureMessage", failure == null ? null : failure.message());
  }

  static void time(JsonGenerator json, String name, long millis) throws IOException {
    json.writeStringField(name, millis == 0 ? null : Instant.ofEpochMilli(millis).toString());
  }

  static void texts(JsonGenerator json, String name, List<String> texts) throws IOException {
    json.writeArrayFieldStart(name);
    for (String text : texts) {
      json.writeString(text);
    }
    json.writeEndArray();
  }

  static <T> String object(T value, Members<T> members) {
    return JsonText.indented(json -> {
      json.writeStartObject();
      members.write(json, value);
      json.writeEndObject();
    });
  }

  static <T> String array(String name, List<T> values, Members<T> members) {
    return object(values, (json, all) -> objects(json, name, all, members));
  }

  private static <T> void objects(
      JsonGenerator json, String name, List<T> values, Members<T> members) throws IOException {
    json.writeArrayFieldStart(name);
    for (T value : values) {
      json.writeStartObject();
      members.write(json, value);
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
