package dev.stator.admin.tablebackup;

import dev.stator.admin.AdminException;
import dev.stator.coordination.tablebackup.ClusterBackupRequests;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.model.datajob.DataJob;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.time.InstantSource;
import java.util.List;

/**
 * Creates, verifies, deletes and restores cluster backups. Calls block, and throw {@link
 * AdminException}.
 */
public record ClusterBackupAdmin(BackupAdmin backups, InstantSource clock) {
  /** Finds a backup by its ID, or this cluster's newest one for {@code latest}. */
  public static ClusterBackup find(ClusterImage image, String id) {
    var found =
        id.equals(RestoreRequest.LATEST_BACKUP)
            ? ClusterBackupRecords.own(image)
            : ClusterBackupRecords.available(image).stream()
                .filter(backup -> backup.id().equals(id))
                .toList();
    if (found.isEmpty()) {
      throw new AdminException(
          "There is no cluster backup " + id + ".",
          "Run 'stator cluster backup list' to see the backups.");
    }
    return found.getLast();
  }

  /** Starts a backup. The job has the backup's ID. */
  public DataJob create() {
    return backups.submit(image -> ClusterBackupRequests.create(image, "", clock.millis()));
  }

  public DataJob verify(String id) {
    return backups.submit(
        image -> ClusterBackupRequests.verify(image, find(image, id), clock.millis()));
  }

  public ClusterBackup delete(String id) {
    return backups.update(image -> {
      var backup = find(image, id);
      return new BackupAdmin.Edit<>(List.of(ClusterBackupRequests.delete(image, backup)), backup);
    });
  }

  /**
   * Starts or continues a restore. If the same one is running, or has restored the whole cluster,
   * it returns that job.
   */
  public DataJob restore(ClusterImage current, RestoreRequest request) {
    for (var running : DataJob.active(current)) {
      if (running.kind() == DataJob.Kind.CLUSTER_RESTORE
          && running.state() == DataJob.State.RUNNING
          && ClusterBackupRecords.request(running).equals(request)) {
        return running;
      }
    }
    var earlier = ClusterBackupRecords.restore(current);
    var job = earlier == null ? null : DataJob.find(current, earlier.jobIds().getLast());
    if (job != null
        && request.wholeCluster()
        && !request.dryRun()
        && request.repeats(ClusterBackupRecords.request(job))
        && (job.state() == DataJob.State.RUNNING
            || (job.state() == DataJob.State.SUCCEEDED && !current.tables().isEmpty()))) {
      return job;
    }
    return backups.submit(image -> ClusterBackupRequests.restore(image, request, clock.millis()));
  }
}
