package dev.stator.router.console.backups;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.admin.tablebackup.ScheduleLimits;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.router.console.backups.ScheduleRuns.Run;
import dev.stator.router.console.backups.ScheduleRuns.State;
import java.util.List;
import java.util.UUID;

/**
 * A schedule in the console's list.
 *
 * @param revision a change sends it back, so that it cannot overwrite another change
 * @param tables empty for all tables
 * @param state the worst state of the last runs
 * @param fits whether the cluster has room for the backups that the schedule keeps
 */
record ScheduleView(
    String name,
    String revision,
    boolean cluster,
    List<String> tables,
    long periodMillis,
    int keepCount,
    long keepMillis,
    long nextRunMillis,
    long lastRunMillis,
    State state,
    boolean fits) {

  static ScheduleView of(
      ClusterImage image, BackupSchedule schedule, TableLabels labels, long nowMillis) {
    var runs = ScheduleRuns.lastRuns(image, schedule, labels, nowMillis);
    return new ScheduleView(
        schedule.name(),
        revision(schedule),
        schedule.cluster(),
        schedule.tables().stream().map(labels::label).toList(),
        schedule.periodMillis(),
        schedule.keepCount(),
        schedule.keepMillis(),
        schedule.asOf(nowMillis).runAfter(nowMillis),
        runs.stream().mapToLong(Run::startedMillis).max().orElse(0),
        runs.isEmpty() ? State.NOT_STARTED : runs.getFirst().state(),
        ScheduleLimits.fits(schedule, runs.size()));
  }

  /** Is the same on every router, unlike the hash code of a record. */
  static String revision(BackupSchedule schedule) {
    return UUID.nameUUIDFromBytes(BackupSchedules.encode(schedule).getBytes(UTF_8)).toString();
  }
}
