package dev.stator.client.operate.admin.clusterbackup;

import dev.stator.client.Columns;
import dev.stator.client.TerminalText;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.clusterbackup.RestoreReport;
import dev.stator.model.datajob.DataJob;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.runtime.text.Figures;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Formats cluster backups and restores for a terminal. Text from the object store is escaped. */
public final class ClusterBackupText {
  private ClusterBackupText() {}

  static String created(ClusterBackup backup) {
    String done =
        "Backed up %s with %s as %s.\n"
            .formatted(
                Figures.count(backup.tables(), "table"),
                Figures.count(backup.items(), "item"),
                backup.id());
    return backup.complete()
        ? done
        : done
            + "It lacks "
            + Figures.count(backup.failedTables(), "table")
            + ", such as "
            + TerminalText.escape(backup.firstFailure())
            + "\n";
  }

  public static String backups(List<ClusterBackup> backups, String ownClusterId) {
    var rows = new ArrayList<List<String>>();
    rows.add(List.of("ID", "CREATED", "CLUSTER", "SCHEDULE", "TABLES", "ITEMS", "SIZE", "STATE"));
    for (var backup : backups) {
      rows.add(
          List.of(
              backup.id(),
              Instant.ofEpochSecond(backup.createdMillis() / 1_000).toString(),
              backup.clusterId() + (backup.clusterId().equals(ownClusterId) ? " (this one)" : ""),
              backup.schedule().isEmpty() ? "-" : backup.scheduleName(),
              Figures.count(backup.tables()),
              Figures.count(backup.items()),
              Figures.size(backup.bytes()),
              backup.damaged()
                  ? TerminalText.escape("DAMAGED: " + backup.check().problem())
                  : backup.complete()
                      ? "complete"
                      : "lacks " + Figures.count(backup.failedTables(), "table")));
    }
    return backups.isEmpty() ? "There are no cluster backups.\n" : lines(rows);
  }

  static String restore(DataJob job) {
    var report = ClusterBackupRecords.report(job);
    if (report == null) {
      return "";
    }
    var request = ClusterBackupRecords.request(job);
    var counts = report.counts();
    var rows = new ArrayList<List<String>>();
    rows.add(List.of("Cluster", report.clusterId()));
    rows.add(
        List.of(
            "Source",
            report.backupId().isEmpty()
                ? "point-in-time archives"
                : "backup " + report.backupId()));
    rows.add(List.of("Time", Instant.ofEpochMilli(report.millis()).toString()));
    rows.add(
        List.of(
            "Mode",
            !request.wholeCluster() ? "chosen tables" : request.drill() ? "drill" : "replace"));
    rows.add(
        List.of(
            "Tables",
            Figures.count(counts.tables())
                + (report.locations().isEmpty()
                    ? ""
                    : " in account/region " + String.join(", ", report.locations()))));
    request
        .tables()
        .forEach(table -> rows.add(List.of("Table", table.source() + " as " + table.newName())));
    if (request.wholeCluster()) {
      rows.add(List.of("Also", besidesTables(counts)));
    }
    report.notes().forEach(note -> rows.add(List.of("Note", note)));
    report.problems().forEach(problem -> rows.add(List.of("Problem", problem)));
    if (report.problemCount() > report.problems().size()) {
      rows.add(
          List.of(
              "Problem",
              Figures.count(report.problemCount() - report.problems().size())
                  + " more are in the log of the control plane's leader."));
    }
    String done =
        request.wholeCluster()
            ? "The cluster is restored"
            : "Restored " + Figures.count(counts.tables(), "table");
    String end =
        request.dryRun()
            ? "This was a dry run. Nothing was changed.\n"
            : report.problemCount() > 0
                ? done + ", apart from the listed problems.\n"
                : done + ".\n";
    return lines(rows) + (job.state() == DataJob.State.SUCCEEDED ? end : "");
  }

  private static String besidesTables(RestoreReport.Counts counts) {
    return String.join(
        ", ",
        Figures.count(counts.users(), "user"),
        Figures.count(counts.roles(), "role"),
        Figures.count(counts.accessKeys(), "access key"),
        Figures.count(counts.triggers(), "trigger"),
        Figures.count(counts.schedules(), "schedule"),
        Figures.count(counts.settings(), "setting"));
  }

  private static String lines(List<List<String>> rows) {
    return String.join("\n", Columns.table("", rows)) + "\n";
  }
}
