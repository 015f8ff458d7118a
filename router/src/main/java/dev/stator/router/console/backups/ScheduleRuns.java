package dev.stator.router.console.backups;

import dev.stator.coordination.tablebackup.ScheduleRetention;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.model.tablebackup.ScheduledRun;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * The last run of a schedule for each table, and the backups that it has kept.
 *
 * @param runs the worst first
 * @param backups the newest first
 */
record ScheduleRuns(List<Run> runs, int runCount, List<Backup> backups, int backupCount) {
  private static final int ROWS_MAX = 200;

  /** From the worst to the best. */
  enum State {
    FAILED,
    /** The schedule names a table that does not exist. */
    MISSING,
    /** A cluster backup lacks some tables. */
    INCOMPLETE,
    OVERDUE,
    RUNNING,
    SUCCEEDED,
    NOT_STARTED
  }

  /**
   * @param table empty for a cluster backup
   */
  record Run(
      String table, State state, long startedMillis, long lastSuccessMillis, String problem) {}

  /**
   * @param table empty for a cluster backup
   * @param reference the ARN of a table backup, or the ID of a cluster backup
   */
  record Backup(String table, String reference, String status, long createdMillis, long bytes) {}

  static ScheduleRuns of(
      ClusterImage image, BackupSchedule schedule, TableLabels labels, long nowMillis) {
    var runs = lastRuns(image, schedule, labels, nowMillis);
    var backups =
        (schedule.cluster() ? clusterBackups(image, schedule) : backups(image, schedule, labels))
            .sorted(Comparator.comparingLong(Backup::createdMillis).reversed())
            .toList();
    return new ScheduleRuns(
        runs.stream().limit(ROWS_MAX).toList(),
        runs.size(),
        backups.stream().limit(ROWS_MAX).toList(),
        backups.size());
  }

  /** Returns all last runs, the worst first. */
  static List<Run> lastRuns(
      ClusterImage image, BackupSchedule schedule, TableLabels labels, long nowMillis) {
    var overdue = new HashSet<>(BackupSchedules.health(image, schedule, nowMillis).overdue());
    if (schedule.cluster()) {
      return List.of(clusterRun(image, schedule, !overdue.isEmpty()));
    }
    var runs = new ArrayList<Run>();
    for (var table : BackupSchedules.tables(image, schedule)) {
      String key = ClusterImage.tableKey(table.account(), table.region(), table.name());
      var last = BackupSchedules.run(image, schedule, table);
      runs.add(run(labels.label(key), last, overdue.remove(key)));
    }
    // The remaining keys are those of named tables that do not exist.
    overdue.forEach(key -> runs.add(new Run(labels.label(key), State.MISSING, 0, 0, "")));
    runs.sort(Comparator.comparing(Run::state).thenComparing(Run::table));
    return List.copyOf(runs);
  }

  private static Run clusterRun(ClusterImage image, BackupSchedule schedule, boolean overdue) {
    var last = BackupSchedules.clusterRun(image, schedule);
    var run = run("", last, overdue);
    var backup = ClusterBackupRecords.find(image, last.backupId());
    if (run.state() != State.SUCCEEDED || backup == null || backup.complete()) {
      return run;
    }
    return new Run(
        "", State.INCOMPLETE, run.startedMillis(), run.lastSuccessMillis(), backup.firstFailure());
  }

  private static Run run(String table, ScheduledRun run, boolean overdue) {
    return new Run(
        table, state(run, overdue), run.startedMillis(), run.lastSuccessMillis(), run.failure());
  }

  private static State state(ScheduledRun run, boolean overdue) {
    if (!run.failure().isEmpty()) {
      return State.FAILED;
    }
    if (overdue) {
      return State.OVERDUE;
    }
    if (run.running()) {
      return State.RUNNING;
    }
    return run.startedMillis() == 0 ? State.NOT_STARTED : State.SUCCEEDED;
  }

  private static Stream<Backup> backups(
      ClusterImage image, BackupSchedule schedule, TableLabels labels) {
    return BackupRecords.all(image)
        .filter(backup -> schedule.owns(backup, image.clusterId()))
        .filter(backup -> backup.status() != BackupRecord.Status.DELETING)
        .map(backup -> {
          var table = backup.table();
          return new Backup(
              labels.label(ClusterImage.tableKey(table.account(), table.region(), table.name())),
              backup.arn().toString(),
              backup.apiStatus(),
              backup.createdMillis(),
              backup.size().bytes());
        });
  }

  private static Stream<Backup> clusterBackups(ClusterImage image, BackupSchedule schedule) {
    return new ScheduleRetention(schedule)
        .ownClusterBackups(image).stream()
            .map(each ->
                new Backup(
                    "",
                    each.id(),
                    ClusterBackupView.statusOf(each),
                    each.createdMillis(),
                    each.bytes()));
  }
}
