package dev.stator.control.data.tablebackup;

import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.tablebackup.BackupObjects;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.pitr.PitrResolver;
import dev.stator.model.datajob.SnapshotSource;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.tablebackup.BackupRecords;
import java.io.IOException;

/** Finds the files of a backup. The caller's job must name it as its {@link SnapshotSource}. */
public final class BackupResolver {
  private final DataServices services;
  private final String workPrefix;

  /**
   * @param workPrefix see {@link PitrResolver#PitrResolver(DataServices, String)}
   */
  public BackupResolver(DataServices services, String workPrefix) {
    this.services = services;
    this.workPrefix = workPrefix;
  }

  /**
   * @throws DataJobException if the backup was deleted, or its record describes another table
   * @throws ObjectStoreException names a manifest that is missing or corrupt, or a missing key
   */
  public Snapshot resolve(String backupId) throws IOException, InterruptedException {
    var backup = BackupRecords.find(services.image(), backupId);
    if (backup != null && !backup.isStored()) {
      throw new DataJobException(
          ErrorCode.BACKUP_NOT_FOUND.wireName(), "Backup not found: " + backup.arn());
    }
    if (backup != null && backup.type() == BackupRecord.Type.SYSTEM) {
      return new PitrResolver(services, workPrefix)
          .inCluster(backup.clusterId())
          .resolve(backup.table().tableUuid(), backup.createdMillis());
    }
    var snapshot =
        new BackupObjects(services.stores().archive()).snapshot(backupId, services.keys());
    // The record can come from the manifest, which is not authenticated.
    if (backup != null && !backup.table().equals(snapshot.table())) {
      throw new DataJobException(
          ObjectStoreException.NOT_AUTHENTICATED,
          "The backup %s has the contents of another table, so its manifest was altered. Use another backup, and check who can write to the object store."
              .formatted(backup.arn()));
    }
    return snapshot;
  }
}
