package dev.stator.control.data.datajob;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.task.DataJobException;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.encryption.KeyNames;
import dev.stator.model.tablebackup.BackupArn;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The values that one job keeps in the object store, so that another leader can resume it. */
final class JobState {
  /** A former leader may not know a new job, so state without a record is kept for this long. */
  private static final Duration UNKNOWN_JOB_RETENTION = Duration.ofDays(1);

  private final DataServices services;
  private final String jobId;
  private final String prefix;
  private volatile @Nullable FileKey key;

  JobState(DataServices services, String jobId) {
    this.services = services;
    this.jobId = jobId;
    this.prefix = ofCluster(services) + jobId + "/";
  }

  private static String ofCluster(DataServices services) {
    return "jobs/" + services.image().clusterId() + "/";
  }

  String prefix() {
    return prefix;
  }

  <T> @Nullable T find(String name, Class<T> type) throws IOException {
    return ManifestFiles.find(services.stores().archive(), objectName(name), type, key());
  }

  /** Stores a value unless the name has one, and returns the stored value. */
  <T> T putFirst(String name, Class<T> type, T value) throws IOException {
    return putFirst(objectName(name), type, value, key());
  }

  private <T> T putFirst(String object, Class<T> type, T value, FileKey fileKey)
      throws IOException {
    var archive = services.stores().archive();
    return ManifestFiles.writeIfAbsent(archive, object, value, fileKey)
        ? value
        : ManifestFiles.read(archive, object, type, fileKey);
  }

  private String objectName(String name) {
    return prefix + "state/" + name + ".json";
  }

  /** Values can contain row keys, so a secure cluster encrypts them. */
  private FileKey key() throws IOException {
    var known = key;
    if (known == null) {
      var wrapped =
          putFirst(
              prefix + "key.json",
              ArchiveKey.class,
              services.keys().create(KeyNames.MASTER),
              FileKey.NONE);
      var job = DataJob.find(services.image(), jobId);
      if (job != null && !trusts(job, wrapped)) {
        throw new DataJobException(
            DataJobException.INTERNAL,
            "The job's stored state is not encrypted. Start the job again.");
      }
      known = services.keys().open(wrapped);
      key = known;
    }
    return known;
  }

  /**
   * State without encryption can be forged. That of a job of the whole cluster decides which
   * identities are restored. That of the others can name the files or the key of a backup.
   */
  private boolean trusts(DataJob job, ArchiveKey wrapped) {
    if (job.tableName().isEmpty()) {
      return wrapped.encrypted() || !services.keys().encrypts();
    }
    return switch (job.kind()) {
      case BACKUP, RESTORE, EXPORT, REFILL, CLUSTER_BACKUP, CLUSTER_RESTORE ->
          services.keys().accepts(wrapped);
      case VERIFY, CLUSTER_VERIFY, IMPORT, BULK_PUT, INDEX_REPAIR -> true;
    };
  }

  /** Jobs and backups have the same form of ID. */
  private static boolean isOld(String id, long nowMillis) {
    return BackupArn.isId(id)
        && nowMillis - BackupArn.createdMillis(id) > UNKNOWN_JOB_RETENTION.toMillis();
  }

  /** Deletes the state of this cluster's jobs that have ended, or whose records are gone. */
  static void deleteEnded(DataServices services) throws IOException {
    var archive = services.stores().archive();
    for (String id : archive.listDirectories(ofCluster(services))) {

      var job = DataJob.find(services.image(), id);
      if (job != null ? job.ended() : isOld(id, services.clock().time().earliestMillis())) {
        archive.deleteAll(ofCluster(services) + id + "/");
      }
    }
  }
}
