package dev.stator.control.data.clusterbackup;

import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what is known about the damage of cluster backups, in the map and in the object store.
 *
 * <p>Every cluster reads the markers. Only a backup's owner writes them, and a cluster that has
 * begun to replace the owner. Any other cluster, such as a drill, changes only its own map.
 */
public final class ClusterBackupChecks {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterBackupChecks.class);

  private final DataServices services;
  private final ClusterObjects objects;

  public ClusterBackupChecks(DataServices services) throws IOException {
    this.services = services;
    this.objects = new ClusterObjects(services.stores().archive());
  }

  /** Returns a backup with the damage that this cluster or the object store knows of. */
  public ClusterBackup current(ClusterBackup backup) throws IOException {
    var recorded = ClusterBackupRecords.find(services.image(), backup.id());
    return backup.with(
        objects.markers().merge(backup.id(), (recorded == null ? backup : recorded).check()));
  }

  /** Records damage that a restore has found, unless the backup has been deleted. */
  public void recordDamage(String id, String problem) throws IOException, InterruptedException {
    var image = services.image();
    var manifest = objects.find(id);
    if (manifest != null) {
      // The catalog may not have listed the backup yet.
      if (!image.properties().containsKey(manifest.backup().key())) {
        services.change(List.of(ClusterBackupRecords.put(image, manifest.backup())));
      }
      record(manifest.backup(), problem);
    }
  }

  /**
   * Records a result.
   *
   * @param backup the record from before the first read. Damage that was found since stays.
   * @param problem null if the backup is intact
   */
  void record(ClusterBackup backup, @Nullable String problem)
      throws IOException, InterruptedException {
    while (true) {
      var image = services.image();
      var current = ClusterBackupRecords.find(image, backup.id());
      if (current == null
          || (problem == null && current.damaged() && !current.check().equals(backup.check()))) {
        return;
      }
      long now = services.clock().millis();
      var changed =
          current.with(
              problem == null
                  ? objects.markers().intact(backup.id(), now)
                  : current.check().after(problem, now));
      if (services.change(List.of(ClusterBackupRecords.put(image, changed)))) {
        if (problem != null) {
          LOG.error("The cluster backup {} is damaged. {}", backup.id(), problem);
        }
        publish(changed);
        return;
      }
    }
  }

  /** Makes all records and markers agree. */
  void exchange() throws IOException, InterruptedException {
    var marked = objects.markers().ids();
    var image = services.image();
    for (var backup : ClusterBackupRecords.available(image)) {
      if (backup.damaged() || marked.contains(backup.id())) {
        var merged = backup.with(objects.markers().merge(backup.id(), backup.check()));
        if (merged.equals(backup)) {
          publish(backup);
        } else {
          services.change(List.of(ClusterBackupRecords.put(image, merged)));
        }
      }
    }
  }

  /** The next {@link #exchange} repeats it after a failure. */
  private void publish(ClusterBackup backup) {
    try {
      if (mayWrite(services.image(), backup.clusterId()) && objects.exists(backup.id())) {
        objects.markers().publish(backup.id(), backup.check());
      }
    } catch (IOException e) {
      LOG.warn(
          "The damage marker of cluster backup {} was not updated: {}",
          backup.id(),
          TaskFailures.describe(e));
    }
  }

  /** A restore has a resolved source only after it has seen that the owner has stopped. */
  private static boolean mayWrite(ClusterImage image, String ownerId) {
    var restore = ClusterBackupRecords.restore(image);
    var source = restore == null || restore.request().drill() ? null : restore.resolved();
    return ownerId.equals(image.clusterId())
        || (source != null && ownerId.equals(source.clusterId()));
  }
}
