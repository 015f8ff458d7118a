package dev.stator.control.data.tablebackup;

import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.tablebackup.BackupObjects;
import dev.stator.archive.task.TaskFailures;
import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.settings.BackupSettings;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.tablebackup.BackupCodec;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.runtime.text.Shareable;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds a record for each new manifest, and removes the records whose objects are gone. */
final class BackupDiscovery {
  private static final Logger LOG = LoggerFactory.getLogger(BackupDiscovery.class);

  private final BackupObjects objects;
  private final Supplier<ClusterImage> map;
  private final PropertyWriter properties;
  private final LongSupplier nowMillis;
  private Set<String> unlisted = Set.of();

  BackupDiscovery(
      BackupObjects objects,
      Supplier<ClusterImage> map,
      PropertyWriter properties,
      LongSupplier nowMillis) {
    this.nowMillis = nowMillis;
    this.objects = objects;
    this.map = map;
    this.properties = properties;
  }

  /** Returns how many manifests could not be given a record. */
  int run() throws IOException, InterruptedException {
    // A backup that is available in this map had its manifest before the listing began.
    var before = map.get();
    var ids = objects.ids();
    var stored = Set.copyOf(ids);
    for (var backup : BackupRecords.all(before).filter(BackupRecord::isStored).toList()) {
      if (backup.type() == BackupRecord.Type.USER
          && !stored.contains(backup.id())
          && !objects.isComplete(backup.id())) {
        withoutManifest(before, backup);
      }
    }
    var failed = new HashSet<String>();
    for (String id : ids.reversed()) {
      String problem =
          map.get().properties().containsKey(BackupRecord.PREFIX + id) ? null : add(id);
      if (problem != null && failed.add(id) && !unlisted.contains(id)) {
        LOG.warn("Backup {} cannot be listed. {}", id, problem);
      }
    }
    unlisted = failed;
    if (before.clusterVersion() >= BackupSettings.VERIFY_SINCE_VERSION) {
      var marked = new HashSet<>(objects.markers().ids());
      BackupRecords.withStatus(map.get(), BackupRecord.Status.DAMAGED)
          .forEach(backup -> marked.add(backup.id()));
      marked.retainAll(stored);
      for (String id : marked) {
        exchangeDamage(id);
      }
    }
    return failed.size();
  }

  /** Makes a backup's record and its marker agree. Only the backup's owner writes the marker. */
  private void exchangeDamage(String id) throws IOException, InterruptedException {
    var image = map.get();
    var backup = BackupRecords.find(image, id);
    if (backup == null || !backup.isStored()) {
      return;
    }
    var merged = withMarker(backup);
    if (!merged.equals(backup)) {
      properties.change(List.of(BackupRecords.put(image, merged)));
    } else if (backup.clusterId().equals(image.clusterId())) {
      objects.markers().publish(id, backup.check());
    }
  }

  private BackupRecord withMarker(BackupRecord backup) throws IOException {
    if (map.get().clusterVersion() < BackupSettings.VERIFY_SINCE_VERSION) {
      return backup;
    }
    var check = objects.markers().merge(backup.id(), backup.check());
    return backup.with(
        check.hasProblem() ? BackupRecord.Status.DAMAGED : BackupRecord.Status.AVAILABLE, check);
  }

  /** A backup that has lost only its manifest keeps its record, which protects its data. */
  private void withoutManifest(ClusterImage image, BackupRecord backup)
      throws IOException, InterruptedException {
    if (image.clusterVersion() < BackupSettings.VERIFY_SINCE_VERSION || !objects.hasData(backup)) {
      if (properties.change(List.of(BackupRecords.remove(image, backup)))) {
        LOG.warn("Backup {} is no longer in the object store", new Shareable(backup.arn()));
      }
    } else if (backup.status() == BackupRecord.Status.AVAILABLE) {
      String problem = objects.missingManifest(backup.id()).getMessage();
      if (properties.change(
          List.of(BackupRecords.put(image, backup.damaged(problem, nowMillis.getAsLong()))))) {
        LOG.error(
            "Backup {} is damaged, or another cluster is deleting it. {}",
            new Shareable(backup.arn()),
            problem);
      }
    }
  }

  /** Returns why the backup cannot be added, or null. */
  private @Nullable String add(String id) throws InterruptedException {
    if (BackupRequests.freeBytes(map.get()) <= 0) {
      return PropertyFamily.TABLE_BACKUPS.refusal();
    }
    try {
      var backup = withMarker(objects.manifest(id).toRecord());
      if (properties.change(
          List.of(PropertyChange.replace(backup.key(), null, BackupCodec.encode(backup))))) {
        LOG.info("Found backup {} in the object store", new Shareable(backup.arn()));
      }
      return null;
    } catch (MissingObjectException e) {
      return null; // It was deleted after the listing.
    } catch (IOException e) {
      return TaskFailures.describe(e);
    }
  }
}
