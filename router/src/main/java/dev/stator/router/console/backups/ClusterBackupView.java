package dev.stator.router.console.backups;

import dev.stator.model.clusterbackup.ClusterBackup;

/**
 * A cluster backup, as the console lists it.
 *
 * @param own whether this cluster has made it
 * @param problem why it is DAMAGED or INCOMPLETE; otherwise empty
 */
record ClusterBackupView(
    String id,
    String clusterId,
    boolean own,
    String schedule,
    String status,
    String problem,
    long createdMillis,
    int tables,
    long items,
    long bytes) {
  static ClusterBackupView of(ClusterBackup backup, String ownClusterId) {
    return new ClusterBackupView(
        backup.id(),
        backup.clusterId(),
        backup.clusterId().equals(ownClusterId),
        backup.scheduleName(),
        statusOf(backup),
        backup.damaged() ? backup.check().problem() : backup.firstFailure(),
        backup.createdMillis(),
        backup.tables(),
        backup.items(),
        backup.bytes());
  }

  static String statusOf(ClusterBackup backup) {
    if (backup.damaged()) {
      return "DAMAGED";
    }
    return backup.complete() ? "AVAILABLE" : "INCOMPLETE";
  }
}
