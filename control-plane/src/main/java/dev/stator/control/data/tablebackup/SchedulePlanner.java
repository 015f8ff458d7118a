package dev.stator.control.data.tablebackup;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.coordination.tablebackup.ScheduleRetention;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.RequestException;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.model.tablebackup.ScheduledRun;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.proto.tablebackup.DeletedTables;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Decides what the schedules do next. Each step is one atomic, conditional change, so that two
 * leaders cannot both take it.
 */
final class SchedulePlanner {
  private static final int RUNNING_MAX = 4;
  private static final DateTimeFormatter NAME_TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** Changes, and what to log once they are applied. */
  record Step(String description, List<PropertyChange> changes) {}

  private final ClusterImage image;
  private final ClusterTime time;
  private final long nowMillis;
  private final List<Step> steps = new ArrayList<>();

  /** The problems of the damaged backups, by ID. */
  private final Map<String, String> damage = new HashMap<>();

  private SchedulePlanner(ClusterImage image, ClusterTime time) {
    this.image = image;
    this.time = time;
    this.nowMillis = time.nowMillis();
  }

  static List<Step> plan(ClusterImage image, ClusterTime time) {
    var planner = new SchedulePlanner(image, time);
    var backups = new ArrayList<>(BackupRecords.withStatus(image, BackupRecord.Status.AVAILABLE));
    for (var backup : BackupRecords.withStatus(image, BackupRecord.Status.DAMAGED)) {
      backups.add(backup);
      planner.damage.put(backup.id(), backup.check().problem());
    }
    var schedules = BackupSchedules.all(image);
    var deleted = planner.deletedTables(schedules, backups);
    var deletedMillis = DeletedTables.all(image);
    deletedMillis.keySet().retainAll(deleted.keySet());
    for (var schedule : schedules) {
      planner.planRuns(schedule);
      planner.planRetention(schedule, backups, deletedMillis);
    }
    planner.planDeletionTimes(deleted);
    return planner.steps;
  }

  /** Returns the names of the deleted tables whose last backups will expire, by UUID. */
  private Map<String, String> deletedTables(
      List<BackupSchedule> schedules, List<BackupRecord> backups) {
    var names = new HashMap<String, String>();
    var expiring = schedules.stream().filter(BackupSchedule::expiresDeletedTables).toList();
    if (!expiring.isEmpty() && image.clusterVersion() >= DeletedTables.SINCE_VERSION) {
      for (var backup : DeletedTables.backupsOf(image, backups)) {
        if (expiring.stream()
            .anyMatch(schedule ->
                schedule.owns(backup, image.clusterId())
                    && schedule.expiresAfterDeletion(backup))) {
          names.put(backup.table().tableUuid(), backup.table().name());
        }
      }
    }
    return names;
  }

  /** A time in the future came from a wrong clock, and is replaced. */
  private void planDeletionTimes(Map<String, String> deleted) {
    var recorded = DeletedTables.all(image);
    long latestMillis = time.latestMillis();
    deleted.forEach((uuid, name) -> {
      Long millis = recorded.remove(uuid);
      if (millis == null || millis > latestMillis + BackupSchedule.CLOCK_TOLERANCE_MILLIS) {
        steps.add(
            new Step(
                "Table " + name + " was deleted, so all its scheduled backups will expire",
                List.of(DeletedTables.put(image, uuid, latestMillis))));
      }
    });
    for (String uuid : recorded.keySet()) {
      steps.add(
          new Step(
              "No schedule expires backups of the deleted table " + uuid + " any more",
              List.of(DeletedTables.remove(image, uuid))));
    }
  }

  private void planRuns(BackupSchedule schedule) {
    long dueMillis = schedule.asOf(nowMillis).runAtOrBefore(nowMillis);
    var waiting = new ArrayList<Map.Entry<TableRecord, ScheduledRun>>();
    int running = 0;
    for (var table : BackupSchedules.tables(image, schedule)) {
      var run = BackupSchedules.run(image, schedule, table);
      if (run.running()) {
        running++;
        finish(schedule, table, run);
      } else if (run.failure().isEmpty() && damage.containsKey(run.backupId())) {
        // A failed run is repeated.
        fail(schedule, table, run, "The backup is damaged. " + damage.get(run.backupId()));
      } else if (run.needsBackup(dueMillis, nowMillis)
          && (run.isInFuture(nowMillis)
              || BackupSchedules.createdMillis(table, nowMillis) <= dueMillis)) {
        waiting.add(Map.entry(table, run));
      }
    }
    // If runs overlap, the table that has waited longest goes first.
    waiting.stream()
        .sorted(Comparator.comparingLong(each -> each.getValue().startedMillis()))
        .limit(Math.max(0, RUNNING_MAX - running))
        .forEach(each ->
            start(
                schedule, each.getKey(), each.getValue(), dueMillis == 0 ? nowMillis : dueMillis));
  }

  private void start(
      BackupSchedule schedule, TableRecord table, ScheduledRun last, long dueMillis) {
    String name = schedule.name() + "-" + NAME_TIME.format(Instant.ofEpochMilli(dueMillis));
    try {
      var submission =
          BackupRequests.create(
              image,
              table,
              name,
              schedule.label(image.clusterVersion()),
              nowMillis,
              time.latestMillis());
      var run = last.started(dueMillis, nowMillis, submission.job().id());
      var changes = new ArrayList<>(submission.changes());
      changes.add(BackupSchedules.putRun(image, schedule, table, run));
      add(
          schedule,
          "started backup "
              + submission.job().id()
              + " of table "
              + table.name()
              + (last.isInFuture(nowMillis) ? ", because its last run has a future date" : ""),
          changes);
    } catch (RequestException e) {
      fail(schedule, table, last.started(dueMillis, nowMillis, ""), String.valueOf(e.getMessage()));
    }
  }

  private void finish(BackupSchedule schedule, TableRecord table, ScheduledRun run) {
    var backup = BackupRecords.find(image, run.backupId());
    var job = DataJob.find(image, run.backupId());
    if ((backup != null && backup.status() == BackupRecord.Status.AVAILABLE)
        || (job != null && job.state() == DataJob.State.SUCCEEDED)) {
      add(
          schedule,
          "completed backup " + run.backupId() + " of table " + table.name(),
          List.of(BackupSchedules.putRun(image, schedule, table, run.succeeded())));
    } else if (job == null || job.state() != DataJob.State.RUNNING) {
      var failure = job == null ? null : job.failure();
      fail(schedule, table, run, failure == null ? "The backup's job is gone." : failure.message());
    }
  }

  private void fail(BackupSchedule schedule, TableRecord table, ScheduledRun run, String why) {
    add(
        schedule,
        "failed to back up table " + table.name() + ": " + why,
        List.of(BackupSchedules.putRun(image, schedule, table, run.failed(why))));
  }

  private void planRetention(
      BackupSchedule schedule, List<BackupRecord> backups, Map<String, Long> deletedMillis) {
    for (var backup :
        new ScheduleRetention(schedule)
            .expired(backups, image.clusterId(), deletedMillis, time.earliestMillis())) {
      if (!BackupRequests.isBeingRead(image, backup, time.earliestMillis())) {
        var changes = new ArrayList<>(List.of(BackupRequests.delete(image, backup, nowMillis)));
        // Someone may be deleting the newest backup, which would make this the last one.
        backups.stream()
            .filter(other -> schedule.owns(other, backup.clusterId()))
            .filter(other -> other.table().tableUuid().equals(backup.table().tableUuid()))
            .filter(other -> other.status() == BackupRecord.Status.AVAILABLE)
            .max(Comparator.comparing(BackupRecord::id))
            .filter(newest -> !newest.equals(backup))
            .ifPresent(newest -> changes.add(BackupRecords.put(image, newest)));
        add(schedule, "deleted the expired backup " + backup.arn(), changes);
      }
    }
  }

  private void add(BackupSchedule schedule, String action, List<PropertyChange> changes) {
    var all = new ArrayList<>(changes);
    all.add(BackupSchedules.unchanged(image, schedule));
    steps.add(new Step("Schedule " + schedule.name() + " " + action, all));
  }
}
