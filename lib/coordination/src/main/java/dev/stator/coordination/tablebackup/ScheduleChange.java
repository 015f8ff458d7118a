package dev.stator.coordination.tablebackup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.coordination.tablebackup.ScheduleRetention.Ranked;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.model.tablebackup.BackupSchedule.Identity;
import dev.stator.model.tablebackup.ScheduledRun;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.proto.tablebackup.DeletedTables;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A change of a schedule, and the backups that it deletes earlier than the present settings would.
 *
 * <p>A shorter interval deletes nothing at once, but can replace every backup within minutes. So
 * the times at which each backup expires are compared, on the assumption that all later runs
 * succeed.
 */
public final class ScheduleChange {
  /** Longer than any retention by age. */
  private static final long HORIZON_MILLIS = Duration.ofDays(100_000).toMillis();

  /**
   * A backup, and when a schedule deletes it.
   *
   * @param tableKey empty for a cluster backup
   */
  public record EarlyExpiry(
      String backupId,
      String tableKey,
      boolean tableDeleted,
      long createdMillis,
      long expiryMillis) {}

  private final ClusterImage image;
  private final BackupSchedule before;
  private final BackupSchedule after;
  private final long nowMillis;
  private final List<EarlyExpiry> earlyExpiries;

  /**
   * @param before the schedule as the author of the change has seen it
   * @throws RequestException if it is no longer so
   */
  public ScheduleChange(
      ClusterImage image, BackupSchedule before, BackupSchedule after, long nowMillis) {
    if (!BackupSchedules.all(image).contains(before)) {
      throw new RequestException(
          ErrorCode.BACKUP_IN_USE,
          "Someone else has changed or removed the schedule "
              + before.name()
              + ". Look at it again");
    }
    requireOwnName(image, before);
    this.image = image;
    this.before = before;
    this.after = after.with(before.identity());
    this.nowMillis = nowMillis;
    var present = new HashMap<String, Long>();
    expiries(before).forEach(each -> present.put(each.backupId(), each.expiryMillis()));
    earlyExpiries =
        expiries(this.after)
            .filter(
                each -> each.expiryMillis() < present.getOrDefault(each.backupId(), Long.MAX_VALUE))
            .sorted(
                Comparator.comparingLong(EarlyExpiry::expiryMillis)
                    .thenComparing(EarlyExpiry::backupId))
            .toList();
  }

  /** Returns a new schedule as it must be stored. It owns no existing backup. */
  public static BackupSchedule added(ClusterImage image, BackupSchedule schedule) {
    var added = schedule.withExpiresDeletedTables(!schedule.cluster()).with(Identity.unique());
    requireOwnName(image, added);
    return image.clusterVersion() >= BackupSchedule.ID_SINCE_VERSION
        ? added
        : added.with(Identity.ofFirstRun(added.firstMillis()));
  }

  /** Until finalization, the leader can be of a release that deletes backups by the name alone. */
  private static void requireOwnName(ClusterImage image, BackupSchedule schedule) {
    if (image.clusterVersion() >= BackupSchedule.ID_SINCE_VERSION) {
      return;
    }
    String name = schedule.name();
    boolean shared =
        schedule.cluster()
            ? ClusterBackupRecords.own(image).stream()
                .anyMatch(each ->
                    each.schedule().equals(name)
                        && !schedule.made(name, each.id(), each.createdMillis()))
            : BackupRecords.all(image)
                .filter(each ->
                    each.status() != BackupRecord.Status.DELETING
                        && each.clusterId().equals(image.clusterId()))
                .anyMatch(each ->
                    each.schedule().equals(name) && !schedule.owns(each, image.clusterId()));
    if (shared) {
      throw new RequestException(
          ErrorCode.BACKUP_IN_USE,
          "An earlier schedule with the name "
              + name
              + " has left backups, which this one could delete. Use another name, or run 'stator upgrade finalize' first");
    }
  }

  /** Returns the changed schedule. */
  public BackupSchedule schedule() {
    return after;
  }

  /** Returns the backups that the change deletes earlier, in the order of their deletion. */
  public List<EarlyExpiry> earlyExpiries() {
    return earlyExpiries;
  }

  /**
   * Returns the text that confirms {@link #earlyExpiries}. It stays valid while the schedule keeps
   * running, but not for other settings, or after another table is affected or deleted.
   */
  public String confirmation() {
    var tables =
        earlyExpiries.stream()
            .map(each -> each.tableKey() + " " + each.tableDeleted())
            .distinct()
            .sorted()
            .toList();
    var confirmed =
        List.of(
            before.identity().id(),
            after.periodMillis(),
            after.keepCount(),
            after.keepMillis(),
            tables);
    return UUID.nameUUIDFromBytes(confirmed.toString().getBytes(UTF_8)).toString();
  }

  /**
   * Returns the conditional change that stores the schedule.
   *
   * @throws RequestException if it deletes backups that have not been confirmed
   */
  public PropertyChange confirmedBy(@Nullable String confirmation) {
    if (!earlyExpiries.isEmpty() && !confirmation().equals(confirmation)) {
      throw new RequestException(
          ErrorCode.BACKUP_IN_USE,
          "The change deletes backups that you have not confirmed. Repeat it to see them");
    }
    return BackupSchedules.replace(image, after);
  }

  private Stream<EarlyExpiry> expiries(BackupSchedule schedule) {
    return schedule.cluster() ? clusterExpiries(schedule) : tableExpiries(schedule);
  }

  private Stream<EarlyExpiry> clusterExpiries(BackupSchedule schedule) {
    var run = BackupSchedules.clusterRun(image, schedule);
    return new ScheduleRetention(schedule)
            .clusterBackups(
                image, millis -> millis > nowMillis + BackupSchedule.CLOCK_TOLERANCE_MILLIS)
            .stream()
            .map(each ->
                new EarlyExpiry(
                    each.backup().id(),
                    "",
                    false,
                    each.backup().createdMillis(),
                    expiryMillis(schedule, each, run)));
  }

  private Stream<EarlyExpiry> tableExpiries(BackupSchedule schedule) {
    var backups = BackupRecords.all(image).toList();
    var deleted = deletedMillis(backups);
    var runs = new HashMap<String, ScheduledRun>();
    for (var table : BackupSchedules.tables(image, schedule)) {
      runs.put(table.tableUuid(), BackupSchedules.run(image, schedule, table));
    }
    return new ScheduleRetention(schedule)
        .tableBackups(backups, image.clusterId(), deleted, nowMillis).stream()
            .map(each -> {
              var table = each.backup().table();
              return new EarlyExpiry(
                  each.backup().id(),
                  ClusterImage.tableKey(table.account(), table.region(), table.name()),
                  deleted.containsKey(table.tableUuid()),
                  each.backup().createdMillis(),
                  expiryMillis(schedule, each, runs.get(table.tableUuid())));
            });
  }

  /** The scheduler records the present time for a deleted table that has no time yet. */
  private Map<String, Long> deletedMillis(List<BackupRecord> backups) {
    var recorded = DeletedTables.all(image);
    var deleted = new HashMap<String, Long>();
    for (var backup : DeletedTables.backupsOf(image, backups)) {
      String table = backup.table().tableUuid();
      deleted.put(table, recorded.getOrDefault(table, nowMillis));
    }
    return deleted;
  }

  /**
   * Returns the first time from now on at which a backup is expired, or {@link Long#MAX_VALUE}.
   *
   * @param lastRun null if the schedule makes no more backups of the table
   */
  private long expiryMillis(
      BackupSchedule schedule, Ranked<?> backup, @Nullable ScheduledRun lastRun) {
    var retention = new ScheduleRetention(schedule);
    var timing = schedule.asOf(nowMillis);
    long next = timing.runAfter(nowMillis);
    long dueRuns =
        lastRun != null && lastRun.needsBackup(timing.runAtOrBefore(nowMillis), nowMillis) ? 1 : 0;
    long kept = nowMillis - 1;
    long expired = nowMillis + HORIZON_MILLIS;
    while (kept + 1 < expired) {
      long millis = kept + (expired - kept) / 2;
      long runs =
          lastRun == null || millis < next
              ? dueRuns
              : dueRuns + 1 + (millis - next) / timing.periodMillis();
      if (retention.isExpired(backup, millis, runs)) {
        expired = millis;
      } else {
        kept = millis;
      }
    }
    return expired == nowMillis + HORIZON_MILLIS ? Long.MAX_VALUE : expired;
  }
}
