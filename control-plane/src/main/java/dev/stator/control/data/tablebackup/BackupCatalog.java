package dev.stator.control.data.tablebackup;

import dev.stator.archive.tablebackup.BackupObjects;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.datajob.ControlService;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.settings.BackupSettings;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.runtime.text.Shareable;
import io.prometheus.client.Collector;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the records of backups in line with the object store: it deletes the objects of deleted
 * backups, and discovers what other clusters have created or deleted. One thread does both, so a
 * listing cannot bring back a backup that this cluster is deleting.
 */
public final class BackupCatalog implements ControlService {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCatalog.class);
  private static final Duration DELETION_RETRY = Duration.ofSeconds(10);
  private static final Duration SWEEP_INTERVAL = Duration.ofHours(6);

  /** Long enough for a copy of this cluster's directories to finish a backup of its own. */
  private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

  private final BackupMetrics metrics;

  public BackupCatalog(BackupMetrics metrics) {
    this.metrics = metrics;
  }

  @Override
  public List<Collector> metrics() {
    return List.of(metrics);
  }

  @Override
  public void run(DataServices services) throws IOException, InterruptedException {
    var objects = new BackupObjects(services.stores().archive());
    var discovery =
        new BackupDiscovery(objects, services::image, services::change, services.clock()::millis);
    long sweptMillis = 0;
    while (true) {
      deleteMarked(services, objects);
      metrics.setUnlisted(discovery.run());
      long now = services.clock().time().earliestMillis();
      if (Math.abs(now - sweptMillis) >= SWEEP_INTERVAL.toMillis()) {
        sweptMillis = now;
        sweep(services, objects);
      }
      deleteUntilNextDiscovery(services, objects);
    }
  }

  private static void deleteUntilNextDiscovery(DataServices services, BackupObjects objects)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    Predicate<ClusterImage> discoveryDue =
        image ->
            System.nanoTime() - startNanos
                >= BackupSettings.DISCOVERY_INTERVAL.get(image).toNanos();
    while (!discoveryDue.test(services.image())) {
      var interval = BackupSettings.DISCOVERY_INTERVAL.get(services.image());
      boolean woken =
          services
              .map()
              .await(
                  image ->
                      !deletable(image).isEmpty()
                          || !BackupSettings.DISCOVERY_INTERVAL.get(image).equals(interval),
                  interval.minusNanos(System.nanoTime() - startNanos));
      if (woken && !deleteMarked(services, objects)) {
        Thread.sleep(DELETION_RETRY);
      }
    }
  }

  /** A backup's job may write objects until it has ended. */
  private static List<BackupRecord> deletable(ClusterImage image) {
    return BackupRecords.withStatus(image, BackupRecord.Status.DELETING).stream()
        .filter(backup ->
            Optional.ofNullable(DataJob.find(image, backup.id())).map(DataJob::ended).orElse(true))
        .toList();
  }

  /** Returns false if a deletion has failed. The record is removed last, so it is repeated. */
  private static boolean deleteMarked(DataServices services, BackupObjects objects)
      throws InterruptedException {
    boolean all = true;
    for (var backup : deletable(services.image())) {
      try {
        objects.delete(backup);
        services.change(List.of(PropertyChange.remove(backup.key())));
        LOG.info("Deleted the objects of backup {}", new Shareable(backup.arn()));
      } catch (IOException e) {
        LOG.warn(
            "The deletion of backup {} will be retried: {}",
            new Shareable(backup.arn()),
            TaskFailures.describe(e));
        all = false;
      }
    }
    return all;
  }

  /** Removes what late tasks wrote, and backups that a metadata restore has interrupted. */
  private static void sweep(DataServices services, BackupObjects objects) {
    try {
      objects
          .deleteAbandoned(
              services.image().clusterId(),
              id -> BackupRecords.find(services.image(), id) != null,
              services.clock().time().earliestMillis() - ABANDONED_AFTER.toMillis())
          .forEach(id -> LOG.info("Deleted the objects of backup {}, which has no manifest", id));
    } catch (IOException e) {
      LOG.warn("Objects of incomplete backups were not deleted: {}", TaskFailures.describe(e));
    }
  }
}
