package dev.stator.router.console.backups;

import dev.stator.coordination.tablebackup.ScheduleChange;
import java.util.List;

/**
 * The backups that a change of a schedule deletes earlier.
 *
 * @param backups in the order of their deletion
 * @param confirmation the change must send it back, unless there are no such backups
 */
record ScheduleChangeView(List<Backup> backups, String confirmation) {
  /**
   * @param table empty for a cluster backup
   */
  record Backup(
      String id, String table, boolean tableDeleted, long createdMillis, long expiryMillis) {}

  static ScheduleChangeView of(ScheduleChange change, TableLabels labels) {
    var backups =
        change.earlyExpiries().stream()
            .map(each ->
                new Backup(
                    each.backupId(),
                    labels.label(each.tableKey()),
                    each.tableDeleted(),
                    each.createdMillis(),
                    each.expiryMillis()))
            .toList();
    return new ScheduleChangeView(backups, change.confirmation());
  }
}
