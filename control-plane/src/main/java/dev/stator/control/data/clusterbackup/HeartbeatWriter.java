package dev.stator.control.data.clusterbackup;

import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.file.RotatingDocument;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.datajob.ControlService;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.clusterbackup.ClusterBackup;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows in the object store that this cluster runs, while it has anything that a cluster restore
 * can read. A restore refuses to replace a cluster whose heartbeat still changes.
 */
public final class HeartbeatWriter implements ControlService {
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  /** A cluster has stopped if its heartbeat does not change for this long. */
  public static final Duration TIMEOUT = INTERVAL.multipliedBy(2).plusSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatWriter.class);
  private static final int ROTATES_SINCE_VERSION = 4;
  private static final Duration FAILURE_DURATION_MAX = Duration.ofMinutes(1);

  private final LongSupplier nanoTime;
  private volatile @Nullable Run current;

  /** The first write since the last successful one, and the latest error. */
  private record Pending(long sinceNanos, String error) {}

  public HeartbeatWriter(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  @Override
  public void run(DataServices services) throws IOException, InterruptedException {
    var pause = Poll.of(Poll.NO_TIMEOUT, INTERVAL);
    var run = begin(services);
    while (services.map().await(HeartbeatWriter::isNeeded, Duration.ofDays(1))) {
      run.beat();
      pause.pause();
    }
  }

  Run begin(DataServices services) {
    var run = new Run(services);
    current = run;
    return run;
  }

  /** The heartbeats of one term. */
  final class Run {
    private final DataServices services;
    private @Nullable RotatingDocument document;
    private volatile @Nullable Pending pending;

    private Run(DataServices services) {
      this.services = services;
    }

    void beat() {
      var earlier = pending;
      var attempt =
          earlier != null
              ? earlier
              : new Pending(nanoTime.getAsLong(), "The object store does not respond.");
      pending = attempt;
      try {
        write(services.image(), services.stores().archive());
        pending = null;
      } catch (IOException e) {
        pending = new Pending(attempt.sinceNanos(), TaskFailures.describe(e));
        if (earlier == null) {
          LOG.warn("The cluster's heartbeat will be retried: {}", TaskFailures.describe(e));
        }
      }
    }

    private void write(ClusterImage image, ObjectStore store) throws IOException {
      var locations =
          image.tables().values().stream()
              .map(table -> table.account() + "/" + table.region())
              .distinct()
              .limit(10)
              .toList();
      var heartbeat =
          new ClusterObjects.Heartbeat(services.clock().millis(), image.tables().size(), locations);
      if (image.clusterVersion() < ROTATES_SINCE_VERSION) {
        ManifestFiles.write(store, ClusterObjects.fixedHeartbeat(image.clusterId()), heartbeat);
        return;
      }
      if (document == null) {
        document = RotatingDocument.open(store, ClusterObjects.heartbeatPrefix(image.clusterId()));
      }
      document.write(heartbeat);
      document.deleteEarlier();
    }
  }

  @Override
  public List<Finding> findings(DataServices services) {
    var run = current;
    var pending = run == null ? null : run.pending;
    if (pending == null
        || nanoTime.getAsLong() - pending.sinceNanos() < FAILURE_DURATION_MAX.toNanos()
        || !isNeeded(services.image())) {
      return List.of();
    }
    return List.of(
        Finding.Check.BACKUPS.failure(
            List.of(),
            "The cluster cannot update its heartbeat in the object store, so a restore with --replace may not see that it runs. "
                + pending.error(),
            "Check that the control plane's leader may write and delete objects, and that the store has space."));
  }

  /** Whether the cluster has anything that a cluster restore can read. */
  public static boolean isNeeded(ClusterImage image) {
    return MetadataArchiver.isNeeded(image)
        || ClusterProperties.withPrefix(image, ClusterBackup.PREFIX).values().stream()
            .anyMatch(text -> text.contains(image.clusterId()));
  }
}
