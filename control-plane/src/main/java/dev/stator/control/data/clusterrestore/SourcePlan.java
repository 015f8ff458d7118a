package dev.stator.control.data.clusterrestore;

import dev.stator.control.data.clusterbackup.ClusterObjects;
import dev.stator.control.data.clusterbackup.MetadataPages;
import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.clusterbackup.RestoreReport;
import dev.stator.model.clusterbackup.RestoreRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a restore takes the metadata and each table's items from.
 *
 * @param source has a cluster, and a backup's ID or a time
 * @param metadataMillis the metadata has the changes before this instant
 * @param tables those that are restored
 */
record SourcePlan(
    RestoreRequest.Source source,
    MetadataPages metadata,
    long metadataMillis,
    List<TableSource> tables,
    RestoreReport report) {
  /**
   * The items of one table: a backup's copy, an archive at an instant, or none.
   *
   * @param backupId the backup that has the copy, or empty
   * @param bytes their approximate size
   */
  record TableSource(
      String tableKey,
      String backupId,
      ClusterObjects.@Nullable StoredTable copy,
      @Nullable ArchiveLayout archive,
      long millis,
      long bytes) {
    static TableSource of(String tableKey, ClusterBackup backup, ClusterObjects.StoredTable copy) {
      return new TableSource(
          tableKey, backup.id(), copy, null, backup.createdMillis(), copy.bytes());
    }

    static TableSource of(String tableKey, SourceArchives.Archive archive, long millis) {
      return new TableSource(tableKey, "", null, archive.layout(), millis, archive.bytes());
    }

    static TableSource empty(String tableKey, long millis) {
      return new TableSource(tableKey, "", null, null, millis, 0);
    }
  }
}
