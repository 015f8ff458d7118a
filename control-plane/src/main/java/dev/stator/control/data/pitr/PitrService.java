package dev.stator.control.data.pitr;

import dev.stator.control.data.datajob.ControlService;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.health.Finding;
import io.prometheus.client.Collector;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs the archive loop, the deletions, the collector and the lookups, each on its own thread,
 * while this member leads.
 */
public final class PitrService implements ControlService {
  private static final Duration COLLECT_INTERVAL = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration IDLE = Duration.ofMinutes(1);

  private final FailureLog failures = new FailureLog();
  private final AtomicReference<@Nullable PitrCluster> leading = new AtomicReference<>();
  private final AtomicReference<@Nullable CleanupLag> cleanup = new AtomicReference<>();
  private final PitrMetrics metrics;

  public PitrService(String memberId) {
    this.metrics = new PitrMetrics(memberId, failures, leading::get, cleanup::get);
  }

  @Override
  public List<Collector> metrics() {
    return List.of(metrics);
  }

  @Override
  public List<Finding> findings(DataServices services) {
    var lag = cleanup.get();
    return lag == null ? List.of() : lag.findings();
  }

  @Override
  public void run(DataServices services) throws IOException, InterruptedException {
    var map = services.map();
    if (!map.await(PitrService::isUsed, Duration.ofDays(1))) {
      return;
    }
    var cluster = new LeaderPitrCluster(services);
    var records = new ArchiveRecords(cluster);
    var loop = new ArchiveLoop(cluster, records, failures);
    var collector = new ArchiveCollector(cluster, records, loop, failures);
    var lookups = new ArchiveLookups(cluster);
    var deletions = new TableDeletions(cluster, failures);
    List<Step> steps =
        List.of(
            () -> {
              long version = map.image().version();
              var wait = Duration.ofMillis(loop.step());
              map.await(image -> image.version() != version, wait);
            },
            () -> {
              long version = map.image().version();
              var wait = deletions.step() ? RETRY_DELAY : IDLE;
              map.await(image -> image.version() != version, wait);
            },
            () -> {
              collector.step();
              Thread.sleep(COLLECT_INTERVAL);
            },
            () -> {
              map.await(ArchiveLookups::isPending, IDLE);
              lookups.step();
            });
    leading.set(cluster);
    cleanup.set(collector.lag());
    try {
      Parallel.run(steps.size(), steps.size(), i -> repeat(steps.get(i)));
    } finally {
      leading.compareAndSet(cluster, null);
      cleanup.compareAndSet(collector.lag(), null);
      loop.stop();
      collector.stop();
    }
  }

  private static boolean isUsed(ClusterImage image) {
    return !ClusterProperties.withPrefix(image, "pitr/").isEmpty()
        || !PitrSettings.tables(image).isEmpty();
  }

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private void repeat(Step step) throws InterruptedException {
    while (true) {
      try {
        step.run();
      } catch (IOException | RuntimeException e) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        failures.add("Point-in-time recovery will retry", e);
        Thread.sleep(RETRY_DELAY);
      }
    }
  }
}
