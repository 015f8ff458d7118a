package dev.stator.model.tablebackup;

import dev.stator.model.cluster.ClusterImage;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * When to back up which tables, and how long to keep the backups. Stored in the cluster property
 * {@code backup-schedule/NAME}.
 *
 * @param tables keys as in {@link ClusterImage#tableKey}; empty for all tables
 * @param firstMillis the time of the first run; the others follow at multiples of the period
 * @param keepCount how many backups of each table to keep, or 0 for no limit
 * @param keepMillis how long to keep a backup, or 0 for no limit
 * @param cluster whether each run makes one cluster backup instead of a backup of each table
 * @param expiresDeletedTables whether retention also removes the last backups of deleted tables. It
 *     is false for a schedule that a release before 0.5.0 added.
 */
public record BackupSchedule(
    String name,
    List<String> tables,
    long firstMillis,
    long periodMillis,
    int keepCount,
    long keepMillis,
    boolean cluster,
    boolean expiresDeletedTables) {
  /** Starts the property key of every schedule. */
  public static final String PREFIX = "backup-schedule/";

  /** A recorded time that is further in the future came from a wrong clock. */
  public static final long CLOCK_TOLERANCE_MILLIS = 10_000;

  /** A new schedule first runs within a day. */
  private static final long FIRST_DELAY_MILLIS_MAX = Duration.ofHours(25).toMillis();

  private static final long GRACE_MILLIS_MAX = Duration.ofHours(6).toMillis();

  public BackupSchedule {
    tables = List.copyOf(tables);
    if (periodMillis <= 0) {
      throw new IllegalArgumentException("The period must be positive.");
    }
  }

  /** Creates a schedule that keeps the last backups of deleted tables. */
  public BackupSchedule(
      String name,
      List<String> tables,
      long firstMillis,
      long periodMillis,
      int keepCount,
      long keepMillis,
      boolean cluster) {
    this(name, tables, firstMillis, periodMillis, keepCount, keepMillis, cluster, false);
  }

  /** Creates a schedule that backs up each table on its own. */
  public BackupSchedule(
      String name,
      List<String> tables,
      long firstMillis,
      long periodMillis,
      int keepCount,
      long keepMillis) {
    this(name, tables, firstMillis, periodMillis, keepCount, keepMillis, false);
  }

  public BackupSchedule withExpiresDeletedTables(boolean expires) {
    return new BackupSchedule(
        name, tables, firstMillis, periodMillis, keepCount, keepMillis, cluster, expires);
  }

  /** Whether this schedule made a backup in a cluster. */
  public boolean owns(BackupRecord backup, String clusterId) {
    return backup.schedule().equals(name) && backup.clusterId().equals(clusterId);
  }

  /**
   * Whether a backup may expire as the last one of a deleted table. A removed schedule of the same
   * name can have left backups of other tables.
   */
  public boolean expiresAfterDeletion(BackupRecord backup) {
    var table = backup.table();
    return expiresDeletedTables
        && (tables.isEmpty()
            || tables.contains(
                ClusterImage.tableKey(table.account(), table.region(), table.name())));
  }

  /** Returns how many runs the retention keeps. */
  public long keptRuns() {
    long byAge = keepMillis == 0 ? Long.MAX_VALUE : keepMillis / periodMillis + 1;
    return keepCount == 0 ? byAge : Math.min(keepCount, byAge);
  }

  /** Returns the first time at or after {@code nowMillis} that has this time of day in UTC. */
  public static long nextTimeOfDay(LocalTime time, long nowMillis) {
    long day = Duration.ofDays(1).toMillis();
    return nowMillis + Math.floorMod(time.toSecondOfDay() * 1_000L - nowMillis, day);
  }

  public String key() {
    return PREFIX + name;
  }

  /**
   * Returns the schedule whose run times apply now. If this one was added by a clock that was far
   * ahead, its runs are extended back to the present.
   */
  public BackupSchedule asOf(long nowMillis) {
    if (firstMillis - nowMillis <= FIRST_DELAY_MILLIS_MAX) {
      return this;
    }
    return new BackupSchedule(
        name,
        tables,
        firstMillis % periodMillis,
        periodMillis,
        keepCount,
        keepMillis,
        cluster,
        expiresDeletedTables);
  }

  /** Returns the time of the first run after {@code millis}. */
  public long runAfter(long millis) {
    return millis < firstMillis
        ? firstMillis
        : firstMillis + ((millis - firstMillis) / periodMillis + 1) * periodMillis;
  }

  /** Returns the time of the last run that was due by {@code millis}, or 0 if there is none. */
  public long runAtOrBefore(long millis) {
    return millis < firstMillis ? 0 : runAfter(millis) - periodMillis;
  }

  /** Whether the first run after {@code sinceMillis} should have ended by now. */
  public boolean isOverdue(long sinceMillis, long nowMillis) {
    return nowMillis > runAfter(sinceMillis) + Math.min(periodMillis, GRACE_MILLIS_MAX);
  }

  /**
   * Returns the backups that retention removes. Only complete backups that this schedule made in
   * this cluster count, and the newest one of each existing table always stays. A backup with a
   * future date neither expires nor displaces another. A damaged one displaces none, and expires
   * only after a newer intact one exists.
   *
   * <p>For a deleted table, each period since the deletion counts as a newer backup, and the age of
   * the newest backup counts from the deletion. That backup therefore stays for the whole
   * retention, however old it was.
   *
   * @param deletedMillis when each deleted table was found to be gone, by UUID
   */
  public List<BackupRecord> expired(
      List<BackupRecord> backups,
      String clusterId,
      Map<String, Long> deletedMillis,
      long nowMillis) {
    var newestFirst =
        backups.stream()
            .filter(backup -> owns(backup, clusterId))
            .filter(BackupRecord::isStored)
            .filter(backup -> retentionStartMillis(backup) <= nowMillis + CLOCK_TOLERANCE_MILLIS)
            .sorted(Comparator.comparing(BackupRecord::id).reversed())
            .toList();
    var seenByTable = new HashMap<String, Integer>();
    var expired = new ArrayList<BackupRecord>();
    for (var backup : newestFirst) {
      String table = backup.table().tableUuid();
      int rank = seenByTable.getOrDefault(table, 0) + 1;
      if (backup.status() == BackupRecord.Status.AVAILABLE) {
        seenByTable.put(table, rank);
      }
      Long deleted = expiresAfterDeletion(backup) ? deletedMillis.get(table) : null;
      long missedRuns = deleted == null ? 0 : Math.max(0, nowMillis - deleted) / periodMillis;
      long startMillis =
          Math.max(retentionStartMillis(backup), deleted != null && rank == 1 ? deleted : 0);
      boolean tooMany = keepCount > 0 && rank + missedRuns > keepCount;
      boolean tooOld = keepMillis > 0 && nowMillis - startMillis > keepMillis;
      if ((rank > 1 || deleted != null) && (tooMany || tooOld)) {
        expired.add(backup);
      }
    }
    return expired;
  }

  /** The ID has the later time if the backup was made just after the clocks had jumped back. */
  private static long retentionStartMillis(BackupRecord backup) {
    return Math.max(backup.createdMillis(), BackupArn.createdMillis(backup.id()));
  }
}
