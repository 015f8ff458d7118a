package dev.stator.model.clusterbackup;

import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import java.util.List;

/**
 * A backup of all tables at one cut, with the cluster's metadata. The map holds only this summary;
 * everything about single tables is in the object store.
 *
 * @param id the ID of the job that made it
 * @param schedule the {@link BackupSchedule#label} of the schedule that made it, or empty
 * @param createdMillis the time of the cut
 * @param tables the number of tables whose items it has
 * @param failedTables the number of tables that could not be copied
 * @param firstFailure names one of those tables and the reason, or is empty
 * @param failedUuids the UUIDs of the first of those tables
 * @param deleting whether its objects are being deleted
 * @param check what verifications have found
 */
public record ClusterBackup(
    String id,
    String clusterId,
    String schedule,
    long createdMillis,
    int tables,
    long items,
    long bytes,
    int failedTables,
    String firstFailure,
    List<String> failedUuids,
    boolean deleting,
    BackupRecord.Check check) {
  /** Starts the property key of every cluster backup. */
  public static final String PREFIX = "cluster-backup/";

  /** The first cluster version that has cluster backups and restores. */
  public static final int SINCE_VERSION = 3;

  /** The most records that the map holds. */
  public static final int RECORDS_MAX = 1_000;

  private static final int FAILURE_CHARS_MAX = 300;
  private static final int FAILED_UUIDS_MAX = 8;

  public ClusterBackup {
    firstFailure = firstFailure.substring(0, Math.min(firstFailure.length(), FAILURE_CHARS_MAX));
    failedUuids =
        failedUuids == null ? List.of() : failedUuids.stream().limit(FAILED_UUIDS_MAX).toList();
    check = check == null ? BackupRecord.Check.NONE : check;
  }

  /** Whether an object is missing or corrupt. */
  public boolean damaged() {
    return check.hasProblem();
  }

  /** Whether {@link #failedUuids} has every table that could not be copied. */
  public boolean listsAllFailures() {
    return failedUuids.size() == failedTables;
  }

  public ClusterBackup with(BackupRecord.Check result) {
    return with(deleting, result);
  }

  public String scheduleName() {
    return BackupSchedule.nameIn(schedule);
  }

  public String key() {
    return PREFIX + id;
  }

  public boolean complete() {
    return failedTables == 0;
  }

  public ClusterBackup markedDeleting() {
    return with(true, check);
  }

  private ClusterBackup with(boolean deleting, BackupRecord.Check check) {
    return new ClusterBackup(
        id,
        clusterId,
        schedule,
        createdMillis,
        tables,
        items,
        bytes,
        failedTables,
        firstFailure,
        failedUuids,
        deleting,
        check);
  }
}
