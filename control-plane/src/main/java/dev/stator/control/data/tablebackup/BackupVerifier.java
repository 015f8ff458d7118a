package dev.stator.control.data.tablebackup;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.tablebackup.BackupObjects;
import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.BackupSettings;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupRecord.Status;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.runtime.text.Shareable;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads an on-demand backup, and records whether it is intact. */
public final class BackupVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(BackupVerifier.class);

  private final BackupObjects objects;
  private final ArchiveKeys keys;
  private final Supplier<ClusterImage> map;
  private final PropertyWriter properties;
  private final LongSupplier nowMillis;

  public BackupVerifier(DataServices services) throws IOException {
    this(
        new BackupObjects(services.stores().archive()),
        services.keys(),
        services::image,
        services::change,
        services.clock()::millis);
  }

  BackupVerifier(
      BackupObjects objects,
      ArchiveKeys keys,
      Supplier<ClusterImage> map,
      PropertyWriter properties,
      LongSupplier nowMillis) {
    this.objects = objects;
    this.keys = keys;
    this.map = map;
    this.properties = properties;
    this.nowMillis = nowMillis;
  }

  /**
   * Verifies a backup. A failure that is not damage is thrown, and changes nothing.
   *
   * @param complete whether {@code files} leaves none unverified
   */
  public void verify(BackupRecord backup, FileVerifier files, boolean complete)
      throws IOException, InterruptedException {
    String problem;
    try {
      var damaged = files.firstDamaged(0, objects.files(backup.id(), keys));
      problem = damaged == null ? null : damaged.problem();
    } catch (MissingObjectException | CorruptObjectException e) {
      problem = e.getMessage();
    }
    if (problem != null || complete) {
      record(backup, problem);
    }
  }

  /**
   * Records a result.
   *
   * @param backup the record from before the first read. Damage that was found since stays.
   * @param problem null if the backup is intact
   */
  public void record(BackupRecord backup, @Nullable String problem)
      throws IOException, InterruptedException {
    while (true) {
      var image = map.get();
      var current = BackupRecords.find(image, backup.id());
      if (current == null
          || !current.isStored()
          || image.clusterVersion() < BackupSettings.VERIFY_SINCE_VERSION
          || (problem == null
              && current.status() == Status.DAMAGED
              && !current.check().equals(backup.check()))) {
        return;
      }
      long now = nowMillis.getAsLong();
      var changed =
          problem == null
              ? current.with(Status.AVAILABLE, objects.markers().intact(backup.id(), now))
              : current.damaged(problem, now);
      if (properties.change(List.of(BackupRecords.put(image, changed)))) {
        if (problem != null) {
          LOG.error("Backup {} is damaged. {}", new Shareable(backup.arn()), problem);
        }
        if (backup.clusterId().equals(image.clusterId())) {
          publish(changed);
        }
        return;
      }
    }
  }

  /** {@link BackupDiscovery} repeats it after a failure. */
  private void publish(BackupRecord backup) {
    try {
      objects.markers().publish(backup.id(), backup.check());
    } catch (IOException e) {
      LOG.warn(
          "The damage marker of backup {} was not updated: {}",
          new Shareable(backup.arn()),
          TaskFailures.describe(e));
    }
  }
}
