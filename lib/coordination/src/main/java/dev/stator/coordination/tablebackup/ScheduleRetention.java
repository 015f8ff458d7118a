package dev.stator.coordination.tablebackup;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which backups a schedule deletes. The schedulers ask it about the present, and {@link
 * ScheduleChange} about the future.
 *
 * <p>Only complete backups that the schedule made in this cluster count. A backup with a future
 * date neither expires nor displaces another. A damaged one displaces none, and expires only after
 * a newer intact one exists.
 *
 * <p>For a deleted table, each period since the deletion counts as a newer backup, and the age of
 * the newest backup counts from the deletion. That backup therefore stays for the whole retention,
 * however old it was.
 */
public record ScheduleRetention(BackupSchedule schedule) {
  /**
   * A backup's place among the others of its table, or among the cluster backups.
   *
   * @param startMillis the time from which its age counts
   * @param newer the number of newer backups that are intact
   * @param needed whether it stays until the next run has succeeded
   * @param deletedMillis when its table was found to be gone; null if that does not make it expire
   */
  public record Ranked<B>(
      B backup, long startMillis, int newer, boolean needed, @Nullable Long deletedMillis) {}

  /** Whether a backup is expired at a time, if that many more runs have succeeded by then. */
  public boolean isExpired(Ranked<?> ranked, long millis, long laterRuns) {
    Long deleted = ranked.deletedMillis();
    long missedRuns = deleted == null ? 0 : Math.max(0, millis - deleted) / schedule.periodMillis();
    boolean tooMany =
        schedule.keepCount() > 0 && ranked.newer() + laterRuns + missedRuns >= schedule.keepCount();
    boolean tooOld =
        schedule.keepMillis() > 0 && millis - ranked.startMillis() > schedule.keepMillis();
    return (!ranked.needed() || laterRuns > 0) && (tooMany || tooOld);
  }

  /** Returns the table backups that are expired now, the newest first. */
  public List<BackupRecord> expired(
      List<BackupRecord> backups,
      String clusterId,
      Map<String, Long> deletedMillis,
      long nowMillis) {
    return tableBackups(backups, clusterId, deletedMillis, nowMillis).stream()
        .filter(each -> isExpired(each, nowMillis, 0))
        .map(Ranked::backup)
        .toList();
  }

  /**
   * Ranks the schedule's table backups, the newest first. The newest of an existing table is
   * needed.
   *
   * @param deletedMillis when each deleted table was found to be gone, by UUID
   */
  List<Ranked<BackupRecord>> tableBackups(
      List<BackupRecord> backups,
      String clusterId,
      Map<String, Long> deletedMillis,
      long nowMillis) {
    var newestFirst =
        backups.stream()
            .filter(backup -> schedule.owns(backup, clusterId) && backup.isStored())
            .sorted(Comparator.comparing(BackupRecord::id).reversed())
            .toList();
    var intactByTable = new HashMap<String, Integer>();
    var ranked = new ArrayList<Ranked<BackupRecord>>();
    for (var backup : newestFirst) {
      long start = BackupSchedule.retentionStartMillis(backup.id(), backup.createdMillis());
      if (start > nowMillis + BackupSchedule.CLOCK_TOLERANCE_MILLIS) {
        continue;
      }
      String table = backup.table().tableUuid();
      int newer = intactByTable.getOrDefault(table, 0);
      if (backup.status() == BackupRecord.Status.AVAILABLE) {
        intactByTable.put(table, newer + 1);
      }
      Long deleted = schedule.expiresAfterDeletion(backup) ? deletedMillis.get(table) : null;
      if (deleted != null && newer == 0) {
        start = Math.max(start, deleted);
      }
      ranked.add(new Ranked<>(backup, start, newer, newer == 0 && deleted == null, deleted));
    }
    return ranked;
  }

  /** Returns the available cluster backups that the schedule has made, the oldest first. */
  public List<ClusterBackup> ownClusterBackups(ClusterImage image) {
    return ClusterBackupRecords.own(image).stream()
        .filter(backup -> schedule.made(backup.schedule(), backup.id(), backup.createdMillis()))
        .toList();
  }

  /**
   * Ranks the schedule's cluster backups, the newest first. The newest intact one is needed, and so
   * is the newest that has all tables.
   */
  public List<Ranked<ClusterBackup>> clusterBackups(ClusterImage image, LongPredicate isInFuture) {
    var ranked = new ArrayList<Ranked<ClusterBackup>>();
    int newer = 0;
    boolean hasComplete = false;
    for (var backup : ownClusterBackups(image).reversed()) {
      long start = BackupSchedule.retentionStartMillis(backup.id(), backup.createdMillis());
      if (isInFuture.test(start)) {
        continue;
      }
      boolean complete = backup.complete() && !backup.damaged();
      ranked.add(
          new Ranked<>(backup, start, newer, newer == 0 || (complete && !hasComplete), null));
      hasComplete |= complete;
      newer += backup.damaged() ? 0 : 1;
    }
    return ranked;
  }
}
