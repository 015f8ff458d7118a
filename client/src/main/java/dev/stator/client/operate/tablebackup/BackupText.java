package dev.stator.client.operate.tablebackup;

import dev.stator.client.Columns;
import dev.stator.client.TerminalText;
import dev.stator.client.operate.admin.datajob.JobFollower;
import dev.stator.coordination.tablebackup.ScheduleChange.EarlyExpiry;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.settings.Quantity;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.runtime.text.Figures;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats backups, schedules and data jobs for a terminal. */
final class BackupText {
  private BackupText() {}

  static String backups(List<BackupRecord> backups) {
    return table(
        "There are no backups.",
        List.of("ID", "TABLE", "NAME", "STATUS", "CREATED", "ITEMS", "SIZE", "ACCOUNT/REGION"),
        backups,
        backup ->
            List.of(
                backup.id(),
                backup.table().name(),
                backup.name(),
                backup.apiStatus(),
                time(backup.createdMillis()),
                itemCount(backup),
                size(backup),
                backup.table().account() + "/" + backup.table().region()));
  }

  static String backup(BackupRecord backup, String clusterId) {
    var rows = new ArrayList<List<String>>();
    rows.add(List.of("ARN", backup.arn().toString()));
    rows.add(List.of("Name", backup.name()));
    rows.add(List.of("Status", backup.apiStatus()));
    var check = backup.check();
    if (!check.problem().isEmpty()) {
      rows.add(List.of("Problem", check.problem()));
    }
    rows.add(
        List.of(
            "Verified", check.verifiedMillis() == 0 ? "not yet" : time(check.verifiedMillis())));
    rows.add(List.of("Type", backup.type().name()));
    rows.add(List.of("Table", backup.table().name() + " (" + backup.table().tableUuid() + ")"));
    rows.add(List.of("Created", time(backup.createdMillis())));
    if (backup.expiryMillis() != 0) {
      rows.add(List.of("Expires", time(backup.expiryMillis())));
    }
    rows.add(List.of("Items", itemCount(backup)));
    rows.add(List.of("Size", size(backup)));
    rows.add(
        List.of(
            "Cluster",
            backup.clusterId() + (backup.clusterId().equals(clusterId) ? " (this one)" : "")));
    if (!backup.schedule().isEmpty()) {
      rows.add(List.of("Schedule", backup.scheduleName()));
    }
    return align(rows);
  }

  private static String itemCount(BackupRecord backup) {
    return backup.hasSize() ? Figures.count(backup.size().items()) : "unknown";
  }

  private static String size(BackupRecord backup) {
    return backup.hasSize() ? Figures.size(backup.size().bytes()) : "unknown";
  }

  static String jobs(List<DataJob> jobs) {
    return table(
        "There are no jobs.",
        List.of("ID", "KIND", "TABLE", "STATE", "STARTED", "PROGRESS"),
        jobs,
        job ->
            List.of(
                job.id(),
                job.kind().name(),
                job.tableName().isEmpty() ? BackupSchedules.WHOLE_CLUSTER : job.tableName(),
                job.state().name(),
                time(job.startedMillis()),
                JobFollower.progress(job)));
  }

  static String schedules(ClusterImage image, List<BackupSchedule> schedules, long nowMillis) {
    return table(
        "There are no schedules.",
        List.of("NAME", "TABLES", "EVERY", "NEXT RUN", "KEEP", "STATE"),
        schedules,
        schedule ->
            List.of(
                schedule.name(),
                schedule.cluster()
                    ? BackupSchedules.WHOLE_CLUSTER
                    : schedule.tables().isEmpty() ? "all" : tableNames(schedule.tables()),
                Quantity.formatMillis(schedule.periodMillis()),
                time(schedule.asOf(nowMillis).runAfter(nowMillis)),
                retention(schedule),
                health(BackupSchedules.health(image, schedule, nowMillis))));
  }

  static String earlyExpiries(List<EarlyExpiry> expiries) {
    return table(
        "",
        List.of("BACKUP", "TABLE", "CREATED", "DELETED AT"),
        expiries,
        each ->
            List.of(
                each.backupId(),
                each.tableKey().isEmpty()
                    ? BackupSchedules.WHOLE_CLUSTER
                    : tableNames(List.of(each.tableKey()))
                        + (each.tableDeleted() ? " (deleted)" : ""),
                time(each.createdMillis()),
                time(each.expiryMillis())));
  }

  private static String retention(BackupSchedule schedule) {
    var limits = new ArrayList<String>();
    if (schedule.keepCount() > 0) {
      limits.add("last " + schedule.keepCount());
    }
    if (schedule.keepMillis() > 0) {
      limits.add("for " + Quantity.formatMillis(schedule.keepMillis()));
    }
    return String.join(", ", limits);
  }

  private static String health(BackupSchedules.Health health) {
    var problems = new ArrayList<String>();
    if (!health.overdue().isEmpty()) {
      problems.add("overdue or missing: " + tableNames(health.overdue()));
    }
    if (!health.failures().isEmpty()) {
      problems.add(
          "failed: %s (%s)"
              .formatted(
                  tableNames(health.failures().keySet()),
                  health.failures().firstEntry().getValue()));
    }
    return problems.isEmpty() ? "ok" : String.join("; ", problems);
  }

  private static String tableNames(Collection<String> tableKeys) {
    return tableKeys.stream()
        .map(key -> key.substring(key.lastIndexOf('/') + 1))
        .collect(Collectors.joining(","));
  }

  static String items(long count) {
    return Figures.count(count) + (count == 1 ? " item" : " items");
  }

  static String time(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static <T> String table(
      String ifEmpty, List<String> header, List<T> values, Function<T, List<String>> row) {
    return values.isEmpty()
        ? ifEmpty + "\n"
        : align(Stream.concat(Stream.of(header), values.stream().map(row)).toList());
  }

  /** Escapes the cells, because other clusters and object stores have written some of them. */
  static String align(List<List<String>> rows) {
    return Columns.align(
        rows.stream().map(row -> row.stream().map(TerminalText::escape).toList()).toList());
  }
}
