package dev.stator.control.data.clusterbackup;

import dev.stator.archive.store.ObjectStoreException;
import dev.stator.control.data.datajob.ControlService;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.settings.BackupSettings;
import dev.stator.model.tablebackup.BackupArn;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the records of cluster backups in line with the object store, and deletes what has expired.
 * One thread does both, so a listing cannot bring back a backup that this cluster is deleting. It
 * deletes another cluster's objects only on an operator's request.
 */
public final class ClusterBackupCatalog implements ControlService {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterBackupCatalog.class);
  private static final Duration SWEEP_INTERVAL = Duration.ofHours(6);
  private static final Duration MARGIN = Duration.ofDays(1);

  /** Leaves room in the map for this cluster's own backups. */
  private static final int FOREIGN_RECORDS_MAX = ClusterBackup.RECORDS_MAX / 4;

  private final Set<String> unreadable = ConcurrentHashMap.newKeySet();

  @Override
  public void run(DataServices services) throws IOException, InterruptedException {
    if (!services
        .map()
        .await(image -> image.clusterVersion() >= ClusterBackup.SINCE_VERSION, SWEEP_INTERVAL)) {
      return;
    }
    var objects = new ClusterObjects(services.stores().archive());
    long sweptMillis = 0;
    while (true) {
      for (var backup : ClusterBackupRecords.deleting(services.image())) {
        objects.delete(backup.clusterId(), backup.id());
        services.change(List.of(PropertyChange.remove(backup.key())));
        LOG.info("Deleted the objects of cluster backup {}", backup.id());
      }
      discover(services, objects);
      new ClusterBackupChecks(services).exchange();
      long now = services.clock().time().earliestMillis();
      if (Math.abs(now - sweptMillis) >= SWEEP_INTERVAL.toMillis()) {
        sweep(services.image(), objects, now);
        sweptMillis = now;
      }
      var interval = BackupSettings.DISCOVERY_INTERVAL.get(services.image());
      services
          .map()
          .await(
              image ->
                  !ClusterBackupRecords.deleting(image).isEmpty()
                      || !BackupSettings.DISCOVERY_INTERVAL.get(image).equals(interval),
              interval);
    }
  }

  private void discover(DataServices services, ClusterObjects objects)
      throws IOException, InterruptedException {
    // A backup that this map has had its manifest before the listing began.
    var before = services.image();
    var ids = objects.ids();
    unreadable.retainAll(ids);
    var own = Set.copyOf(objects.dataIds(before.clusterId()));
    var foreign =
        ids.reversed().stream().filter(id -> !own.contains(id)).limit(FOREIGN_RECORDS_MAX).toList();
    for (var backup : ClusterBackupRecords.available(before)) {
      boolean stays =
          backup.clusterId().equals(before.clusterId())
              ? ids.contains(backup.id()) || objects.exists(backup.id())
              : foreign.contains(backup.id());
      if (!stays && own.contains(backup.id())) {
        // The record protects the data until the manifest is put back or the backup is deleted.
        if (!backup.damaged()) {
          new ClusterBackupChecks(services)
              .record(backup, objects.missingManifest(backup.id()).getMessage());
        }
      } else if (!stays
          && services.change(
              List.of(
                  PropertyChange.replace(
                      backup.key(), before.properties().get(backup.key()), null)))) {
        LOG.info("The cluster backup {} is no longer listed", backup.id());
      }
    }
    for (String id : ids.reversed()) {
      if (own.contains(id) || foreign.contains(id)) {
        add(services, objects, id);
      }
    }
  }

  private void add(DataServices services, ClusterObjects objects, String id)
      throws IOException, InterruptedException {
    var image = services.image();
    var job = DataJob.find(image, id);
    if (image.properties().containsKey(ClusterBackup.PREFIX + id)
        || (job != null && !job.ended())
        || !ClusterBackupRecords.hasRoom(image)) {
      return;
    }
    try {
      var manifest = objects.find(id);
      unreadable.remove(id);
      if (manifest != null) {
        var backup = new ClusterBackupChecks(services).current(manifest.backup());
        services.change(List.of(ClusterBackupRecords.put(image, backup)));
      }
    } catch (ObjectStoreException e) {
      if (unreadable.add(id)) {
        LOG.warn("The cluster backup {} cannot be listed. {}", id, e.getMessage());
      }
    }
  }

  /** Deletes the remains of failed backups, and the history before the longest recovery period. */
  private static void sweep(ClusterImage image, ClusterObjects objects, long nowMillis)
      throws IOException {
    for (String id : objects.dataIds(image.clusterId())) {
      var job = DataJob.find(image, id);
      if (nowMillis - BackupArn.createdMillis(id) > MARGIN.toMillis()
          && (job == null || (job.ended() && job.failure() != null))
          && ClusterBackupRecords.find(image, id) == null
          && !objects.exists(id)) {
        objects.delete(image.clusterId(), id);
      }
    }
    long recoveryMillis =
        PitrProperties.all(image).stream().mapToLong(PitrArchive::recoveryMillis).max().orElse(0);
    new MetadataHistory(objects.store(), image.clusterId())
        .prune(nowMillis - recoveryMillis - MARGIN.toMillis(), MetadataArchiver.isNeeded(image));
  }
}
