package dev.stator.model.tablebackup;

import dev.stator.model.cluster.ClusterImage;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.UUID;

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
 * @param identity stays the same when the schedule is changed
 */
public record BackupSchedule(
    String name,
    List<String> tables,
    long firstMillis,
    long periodMillis,
    int keepCount,
    long keepMillis,
    boolean cluster,
    boolean expiresDeletedTables,
    Identity identity) {
  /** The first cluster version in which backups record the ID of their schedule. */
  public static final int ID_SINCE_VERSION = 6;

  /** Starts the property key of every schedule. */
  public static final String PREFIX = "backup-schedule/";

  /** A recorded time that is further in the future came from a wrong clock. */
  public static final long CLOCK_TOLERANCE_MILLIS = 10_000;

  /** A new schedule first runs within a day. */
  private static final long FIRST_DELAY_MILLIS_MAX = Duration.ofHours(25).toMillis();

  private static final long GRACE_MILLIS_MAX = Duration.ofHours(6).toMillis();

  private static final String ID_SEPARATOR = "/";

  /**
   * Tells a schedule from earlier and later ones with the same name.
   *
   * @param namedSinceMillis from this time on, backups that record only the name are also its own
   */
  public record Identity(String id, long namedSinceMillis) {
    /** Returns the identity of a new schedule, whose backups will all record its ID. */
    public static Identity unique() {
      return new Identity(UUID.randomUUID().toString().substring(0, 13), Long.MAX_VALUE);
    }

    /**
     * Returns the identity of a schedule that was stored without one. Backups from before its first
     * run may be those of a removed schedule.
     */
    public static Identity ofFirstRun(long firstMillis) {
      return new Identity(Long.toHexString(firstMillis), firstMillis);
    }
  }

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
    this(
        name,
        tables,
        firstMillis,
        periodMillis,
        keepCount,
        keepMillis,
        cluster,
        false,
        Identity.ofFirstRun(firstMillis));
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
        name, tables, firstMillis, periodMillis, keepCount, keepMillis, cluster, expires, identity);
  }

  public BackupSchedule with(Identity other) {
    return new BackupSchedule(
        name,
        tables,
        firstMillis,
        periodMillis,
        keepCount,
        keepMillis,
        cluster,
        expiresDeletedTables,
        other);
  }

  /** Returns what a new backup records as its schedule: NAME/ID, or NAME before finalization. */
  public String label(int clusterVersion) {
    return clusterVersion >= ID_SINCE_VERSION ? name + ID_SEPARATOR + identity.id() : name;
  }

  /** Returns the schedule's name in a {@link #label}. */
  public static String nameIn(String label) {
    return label.split(ID_SEPARATOR, -1)[0];
  }

  /** Whether this schedule made a backup with this {@link #label}, ID and creation time. */
  public boolean made(String label, String backupId, long createdMillis) {
    return label.equals(name)
        ? retentionStartMillis(backupId, createdMillis) >= identity.namedSinceMillis()
        : label.equals(label(ID_SINCE_VERSION));
  }

  /** Whether this schedule made a backup in a cluster. */
  public boolean owns(BackupRecord backup, String clusterId) {
    return backup.clusterId().equals(clusterId)
        && made(backup.schedule(), backup.id(), backup.createdMillis());
  }

  /**
   * Whether a backup may expire as the last one of a deleted table. It may not if the schedule no
   * longer lists the table.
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
        expiresDeletedTables,
        identity);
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
   * Returns the time from which the age of a backup counts. The ID has the later time if the backup
   * was made just after the clocks had jumped back.
   */
  public static long retentionStartMillis(String backupId, long createdMillis) {
    return Math.max(createdMillis, BackupArn.createdMillis(backupId));
  }
}
