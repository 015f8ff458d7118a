package dev.stator.coordination.tablebackup;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.clusterbackup.ClusterRestore;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides requests for cluster backups and restores. Each method returns the changes that must be
 * applied atomically, or throws a {@link RequestException} with a message for the operator.
 */
public final class ClusterBackupRequests {
  private ClusterBackupRequests() {}

  /**
   * @param schedule the name of the schedule that makes the request, or empty
   */
  public static BackupRequests.Submission create(
      ClusterImage image, String schedule, long nowMillis) {
    requireVersion(image);
    var running = runningBackup(image);
    if (running != null) {
      throw refused(
          "The cluster backup " + running.id() + " is still running. See 'stator backup jobs'");
    }
    if (ClusterBackupRecords.isRestoring(image)) {
      throw refused("The restore of this cluster has not finished. Repeat its command first");
    }
    if (!ClusterBackupRecords.hasRoom(image)) {
      throw refused(
          "There is a limit of "
              + ClusterBackup.RECORDS_MAX
              + " cluster backups. Delete old ones with 'stator cluster backup delete'");
    }
    var job =
        job(
            DataJob.Kind.CLUSTER_BACKUP,
            nowMillis,
            Map.of(ClusterBackupRecords.SCHEDULE, schedule));
    return new BackupRequests.Submission(job, List.of(job.creation()));
  }

  /** Returns the job that is making a cluster backup, or null. */
  public static @Nullable DataJob runningBackup(ClusterImage image) {
    return DataJob.active(image).stream()
        .filter(job -> job.kind() == DataJob.Kind.CLUSTER_BACKUP)
        .findFirst()
        .orElse(null);
  }

  public static BackupRequests.Submission verify(
      ClusterImage image, ClusterBackup backup, long nowMillis) {
    var job =
        job(
            DataJob.Kind.CLUSTER_VERIFY,
            nowMillis,
            Map.of(ClusterBackupRecords.BACKUP, backup.id()));
    return new BackupRequests.Submission(
        job, List.of(ClusterBackupRecords.put(image, backup), job.creation()));
  }

  /** Marks a backup as deleted. The control plane then removes its objects and its record. */
  public static PropertyChange delete(ClusterImage image, ClusterBackup backup) {
    requireNotDrillOf(image, backup.clusterId());
    if (isBeingRead(image, backup)) {
      throw refused("The backup " + backup.id() + " may be in use by a restore or verification");
    }
    return ClusterBackupRecords.put(image, backup.markedDeleting());
  }

  /** A restore to a point in time can take single tables from any backup. */
  public static boolean isBeingRead(ClusterImage image, ClusterBackup backup) {
    return ClusterBackupRecords.isRestoring(image)
        || DataJob.active(image).stream()
            .anyMatch(job -> backup.id().equals(job.attributes().get(ClusterBackupRecords.BACKUP)));
  }

  /** Keeps a drill from deleting what another cluster has stored. */
  static void requireNotDrillOf(ClusterImage image, String ownerId) {
    if (!ownerId.equals(image.clusterId()) && ClusterBackupRecords.isDrill(image)) {
      throw RequestException.validation(
          "This cluster is a restore drill, so it does not delete the backups of other clusters");
    }
  }

  /** Starts a restore, or continues the one that has stopped halfway. */
  public static BackupRequests.Submission restore(
      ClusterImage image, RestoreRequest request, long nowMillis) {
    requireVersion(image);
    var job =
        job(DataJob.Kind.CLUSTER_RESTORE, nowMillis, ClusterBackupRecords.attributes(request));
    if (request.dryRun()) {
      return new BackupRequests.Submission(job, List.of(job.creation()));
    }
    var earlier = ClusterBackupRecords.restore(image);
    var running = earlier == null ? null : ClusterBackupRecords.runningJob(image, earlier);
    if (running != null) {
      throw refused(
          "Another restore is running. Wait for it, or stop it with 'stator backup jobs --cancel "
              + running.id()
              + "'");
    }
    var next = ClusterRestore.of(request, job.id());
    if (earlier != null && earlier.isHalfDone(image)) {
      if (request.startOver() ? !earlier.canStartOver() : !request.continues(earlier.request())) {
        throw refused(
            "This cluster holds a part of another restore. Repeat that command"
                + (earlier.canStartOver()
                    ? ", or add --start-over to delete its tables"
                    : " without --start-over, or start again with an empty cluster"));
      }
      // The earlier restore can still be continued until the job has accepted the new source.
      next = earlier.continuedBy(request.startOver() ? earlier.request() : request, job.id());
    } else if (!image.tables().isEmpty()) {
      throw refused(
          "This cluster has tables, and only an empty cluster can be restored. To restore one table, use 'stator backup restore'");
    }
    return new BackupRequests.Submission(
        job, List.of(ClusterBackupRecords.put(image, next), job.creation()));
  }

  public static void requireVersion(ClusterImage image) {
    if (image.clusterVersion() < ClusterBackup.SINCE_VERSION) {
      throw refused(
          "Cluster backups need cluster version "
              + ClusterBackup.SINCE_VERSION
              + ". Upgrade every process, then run 'stator upgrade finalize'");
    }
  }

  private static DataJob job(DataJob.Kind kind, long nowMillis, Map<String, String> attributes) {
    return DataJob.start(kind, "", "", "", nowMillis, attributes);
  }

  private static RequestException refused(String message) {
    return new RequestException(ErrorCode.BACKUP_IN_USE, message);
  }
}
