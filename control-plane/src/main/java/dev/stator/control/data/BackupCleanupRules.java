package dev.stator.control.data;

import static dev.stator.runtime.health.Finding.Check.BACKUPS;

import dev.stator.coordination.tablebackup.ScheduleRetention;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.proto.tablebackup.DeletedTables;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports backups that should be gone. The rules read only the cluster map. Not thread-safe. */
final class BackupCleanupRules {
  /** A check can decode thousands of records. */
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  private static final Duration DELETION_WARNING = Duration.ofHours(1);

  private List<Finding> findings = List.of();
  private long checkedMillis;

  /** When each backup was first seen to await the deletion of its objects, by ID. */
  private Map<String, Long> deletingMillis = Map.of();

  List<Finding> check(ClusterImage image, List<BackupSchedule> schedules, long nowMillis) {
    if (Math.abs(nowMillis - checkedMillis) >= INTERVAL.toMillis()) {
      checkedMillis = nowMillis;
      findings =
          Stream.concat(
                  slowDeletions(image, nowMillis).stream(),
                  leftovers(image, schedules, nowMillis).stream())
              .toList();
    }
    return findings;
  }

  private List<Finding> slowDeletions(ClusterImage image, long nowMillis) {
    var earlier = deletingMillis;
    var current = new HashMap<String, Long>();
    BackupRecords.withStatus(image, BackupRecord.Status.DELETING)
        .forEach(backup -> current.put(backup.id(), earlier.getOrDefault(backup.id(), nowMillis)));
    ClusterBackupRecords.deleting(image)
        .forEach(backup -> current.put(backup.id(), earlier.getOrDefault(backup.id(), nowMillis)));
    deletingMillis = current;
    var late =
        current.entrySet().stream()
            .filter(each -> nowMillis - each.getValue() > DELETION_WARNING.toMillis())
            .map(each -> "backup " + each.getKey())
            .sorted()
            .toList();
    return late.isEmpty()
        ? List.of()
        : List.of(
            BACKUPS.warning(
                late,
                "The backup was deleted over an hour ago, but the object store still has its data.",
                "Check that the leader may delete objects in the store, and how fast the store answers. The leader's log names any error."));
  }

  /** Names the backups that only the retention of earlier releases keeps. */
  private static List<Finding> leftovers(
      ClusterImage image, List<BackupSchedule> schedules, long nowMillis) {
    var earlier =
        schedules.stream().filter(each -> !each.cluster() && !each.expiresDeletedTables()).toList();
    if (earlier.isEmpty() || image.clusterVersion() < DeletedTables.SINCE_VERSION) {
      return List.of();
    }
    var backups =
        DeletedTables.backupsOf(
            image,
            Stream.of(BackupRecord.Status.AVAILABLE, BackupRecord.Status.DAMAGED)
                .flatMap(status -> BackupRecords.withStatus(image, status).stream())
                .toList());
    // The time of the deletion is unknown, so that of the last backup stands for it.
    var deletedMillis =
        backups.stream()
            .collect(
                Collectors.toMap(
                    backup -> backup.table().tableUuid(), BackupRecord::createdMillis, Math::max));
    var found = new ArrayList<Finding>();
    for (var schedule : earlier) {
      var kept =
          new ScheduleRetention(schedule.withExpiresDeletedTables(true))
              .expired(backups, image.clusterId(), deletedMillis, nowMillis);
      if (!kept.isEmpty()) {
        found.add(
            BACKUPS.warning(
                kept.stream()
                    .map(each -> "table " + each.table().name())
                    .distinct()
                    .sorted()
                    .toList(),
                "Schedule %s is from an earlier release, so it keeps %s of deleted tables past its retention."
                    .formatted(schedule.name(), Figures.count(kept.size(), "backup")),
                "Delete those that you do not need with 'stator backup delete'. To let them all expire, run 'stator backup schedule change NAME --expire-deleted-tables'."));
      }
    }
    return List.copyOf(found);
  }
}
