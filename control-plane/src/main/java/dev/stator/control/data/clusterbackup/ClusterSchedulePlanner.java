package dev.stator.control.data.clusterbackup;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.coordination.tablebackup.ClusterBackupRequests;
import dev.stator.coordination.tablebackup.ScheduleRetention;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.RequestException;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.model.tablebackup.ScheduledRun;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the schedules of cluster backups do next. Each step is one atomic, conditional
 * change, so that two leaders cannot both take it.
 */
final class ClusterSchedulePlanner {
  /** Changes, and what to log once they are applied. */
  record Step(String description, List<PropertyChange> changes) {}

  private ClusterSchedulePlanner() {}

  /** Returns null if nothing is due. */
  static @Nullable Step next(ClusterImage image, ClusterTime time) {
    var schedules = BackupSchedules.all(image).stream().filter(BackupSchedule::cluster).toList();
    if (schedules.isEmpty() || !time.isConfirmed() || ClusterBackupRecords.isRestoring(image)) {
      return null;
    }
    // If runs overlap, the schedule that has waited longest goes first.
    return schedules.stream()
        .sorted(
            Comparator.comparingLong(
                each -> BackupSchedules.clusterRun(image, each).startedMillis()))
        .flatMap(each ->
            Stream.concat(
                Stream.ofNullable(retention(image, each, time)),
                Stream.ofNullable(run(image, each, time))))
        .findFirst()
        .orElse(null);
  }

  private static @Nullable Step run(ClusterImage image, BackupSchedule schedule, ClusterTime time) {
    var run = BackupSchedules.clusterRun(image, schedule);
    if (run.running()) {
      return finish(image, schedule, run);
    }
    var last = ClusterBackupRecords.find(image, run.backupId());
    if (last != null && last.damaged() && run.failure().isEmpty()) {
      // A failed run is repeated.
      return fail(image, schedule, run, "The backup is damaged. " + last.check().problem());
    }
    long now = time.nowMillis();
    long due = schedule.asOf(now).runAtOrBefore(now);
    if (!run.needsBackup(due, now) || ClusterBackupRequests.runningBackup(image) != null) {
      return null;
    }
    try {
      var submission =
          ClusterBackupRequests.create(
              image, schedule.label(image.clusterVersion()), time.latestMillis());
      var changes = new ArrayList<>(submission.changes());
      changes.add(
          BackupSchedules.putClusterRun(
              image, schedule, run.started(due, now, submission.job().id())));
      return step(image, schedule, "started the cluster backup " + submission.job().id(), changes);
    } catch (RequestException e) {
      return fail(image, schedule, run.started(due, now, ""), String.valueOf(e.getMessage()));
    }
  }

  /** A backup that lacks some tables counts as a run, because a repetition would lack them too. */
  private static @Nullable Step finish(
      ClusterImage image, BackupSchedule schedule, ScheduledRun run) {
    var job = DataJob.find(image, run.backupId());
    if (job != null && job.state() == DataJob.State.RUNNING) {
      return null;
    }
    var failure = job == null ? null : job.failure();
    return job != null && failure == null
        ? step(
            image,
            schedule,
            "finished the cluster backup " + run.backupId(),
            List.of(BackupSchedules.putClusterRun(image, schedule, run.succeeded())))
        : fail(
            image,
            schedule,
            run,
            failure == null ? "The backup's job is gone." : failure.message());
  }

  private static Step fail(
      ClusterImage image, BackupSchedule schedule, ScheduledRun run, String why) {
    return step(
        image,
        schedule,
        "failed to back up the cluster: " + why,
        List.of(BackupSchedules.putClusterRun(image, schedule, run.failed(why))));
  }

  /** Deletes the oldest expired backup. */
  private static @Nullable Step retention(
      ClusterImage image, BackupSchedule schedule, ClusterTime time) {
    var retention = new ScheduleRetention(schedule);
    var backups = retention.clusterBackups(image, time::isInFuture);
    for (var ranked : backups.reversed()) {
      var backup = ranked.backup();
      if (retention.isExpired(ranked, time.earliestMillis(), 0)
          && !ClusterBackupRequests.isBeingRead(image, backup)) {
        var changes = new ArrayList<>(List.of(ClusterBackupRequests.delete(image, backup)));
        // Someone may be deleting the backups that would make this one unnecessary.
        backups.stream()
            .filter(each -> each.needed() && !each.backup().damaged())
            .forEach(each -> changes.add(ClusterBackupRecords.put(image, each.backup())));
        return step(image, schedule, "deleted the expired cluster backup " + backup.id(), changes);
      }
    }
    return null;
  }

  private static Step step(
      ClusterImage image, BackupSchedule schedule, String action, List<PropertyChange> changes) {
    var all = new ArrayList<>(changes);
    all.add(BackupSchedules.unchanged(image, schedule));
    return new Step("Schedule " + schedule.name() + " " + action, all);
  }
}
