package dev.stator.coordination.tablebackup;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.clusterbackup.ClusterRestore;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides requests for cluster backups and restores. Each method returns the changes that must be
 * applied atomically, or throws a {@link RequestException} with a message for the operator.
 */
public final class ClusterBackupRequests {
  /** A job's record holds its request and its report, and must fit one property. */
  private static final int CHOSEN_TABLES_MAX = 50;

  private ClusterBackupRequests() {}

  /**
   * @param schedule the label of the schedule that makes the request, or empty
   */
  public static BackupRequests.Submission create(
      ClusterImage image, String schedule, long nowMillis) {
    requireVersion(image);
    var running = runningBackup(image);
    if (running != null) {
      throw refused(
          "The cluster backup " + running.id() + " is still running. See 'stator backup jobs'");
    }
    requireNotRestoring(image);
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
    return ClusterBackupRecords.isRestoring(image) || ClusterBackupRecords.hasReader(image, backup);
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
    if ((request.noTtl() || !request.wholeCluster())
        && image.clusterVersion() < RestoreRequest.CHOICES_SINCE_VERSION) {
      throw refused(
          "--table and --no-ttl need cluster version "
              + RestoreRequest.CHOICES_SINCE_VERSION
              + ". Upgrade every process, then run 'stator upgrade finalize'");
    }
    return request.wholeCluster()
        ? restoreCluster(image, request, nowMillis)
        : restoreTables(image, request, nowMillis);
  }

  private static BackupRequests.Submission restoreCluster(
      ClusterImage image, RestoreRequest request, long nowMillis) {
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
          "This cluster has tables, and only an empty cluster can be restored. To restore some tables, use --backup with --table");
    }
    return new BackupRequests.Submission(
        job, List.of(ClusterBackupRecords.put(image, next), job.creation()));
  }

  /** The job names its backup from the start, so that retention keeps it. */
  private static BackupRequests.Submission restoreTables(
      ClusterImage image, RestoreRequest request, long nowMillis) {
    requireNotRestoring(image);
    if (request.tables().size() > CHOSEN_TABLES_MAX) {
      throw RequestException.validation(
          "One command restores at most "
              + CHOSEN_TABLES_MAX
              + " tables. Use several commands with the same backup ID");
    }
    var source = request.source();
    String id =
        source.backupId().equals(RestoreRequest.LATEST_BACKUP)
            ? newestIntact(image, source.clusterId())
            : source.backupId();
    var backup = ClusterBackupRecords.find(image, id);
    // The job looks in the object store for a backup that has no record yet.
    if (backup == null
        && (!BackupArn.isId(id) || image.properties().containsKey(ClusterBackup.PREFIX + id))) {
      throw refused("There is no cluster backup " + id + ". See 'stator cluster backup list'");
    }
    var job =
        job(DataJob.Kind.CLUSTER_RESTORE, nowMillis, ClusterBackupRecords.attributes(request))
            .with(Map.of(ClusterBackupRecords.BACKUP, id));
    return new BackupRequests.Submission(
        job,
        backup == null
            ? List.of(job.creation())
            : List.of(ClusterBackupRecords.put(image, backup), job.creation()));
  }

  private static String newestIntact(ClusterImage image, String clusterId) {
    String owner = clusterId.isEmpty() ? image.clusterId() : clusterId;
    return ClusterBackupRecords.available(image).reversed().stream()
        .filter(backup -> backup.clusterId().equals(owner) && !backup.damaged())
        .findFirst()
        .orElseThrow(() ->
            refused(
                "The cluster "
                    + owner
                    + " has no intact cluster backup. Give an ID from 'stator cluster backup list'"))
        .id();
  }

  private static void requireNotRestoring(ClusterImage image) {
    if (ClusterBackupRecords.isRestoring(image)) {
      throw refused("The restore of this cluster has not finished. Repeat its command first");
    }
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
