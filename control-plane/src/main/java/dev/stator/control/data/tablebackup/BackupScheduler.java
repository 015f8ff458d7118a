package dev.stator.control.data.tablebackup;

import dev.stator.control.data.datajob.ControlService;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.proto.tablebackup.DeletedTables;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the backup schedules. */
public final class BackupScheduler implements ControlService {
  private static final Logger LOG = LoggerFactory.getLogger(BackupScheduler.class);

  /** Retention by age, retries and corrections of the clock do not change the map. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

  /** Limits the planning that frequent changes of the map cause. */
  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final int REMOVALS_MAX = 200;

  private final BackupMetrics metrics;

  public BackupScheduler(BackupMetrics metrics) {
    this.metrics = metrics;
  }

  @Override
  public void run(DataServices services) throws IOException, InterruptedException {
    metrics.lead(services);
    try {
      List<BackupSchedule> known = null;
      while (true) {
        var image = services.image();
        var schedules = BackupSchedules.all(image);
        if (!schedules.equals(known)) {
          removeUnusedRuns(services, image);
          known = schedules;
        }
        var time = services.clock().time();
        if (!time.isConfirmed()) {
          Thread.sleep(PAUSE);
          continue;
        }
        long now = time.nowMillis();
        if ((!schedules.isEmpty() || !DeletedTables.all(image).isEmpty())
            && !ClusterBackupRecords.isRestoring(image)) {
          for (var step : SchedulePlanner.plan(image, time)) {
            if (services.change(step.changes())) {
              LOG.info("{}", step.description());
            }
          }
        }
        Thread.sleep(PAUSE);
        long next =
            schedules.stream()
                .mapToLong(each -> each.asOf(now).runAfter(now))
                .reduce(now + CHECK_INTERVAL.toMillis(), Math::min);
        services
            .map()
            .await(
                later -> later.version() != image.version(),
                Duration.ofMillis(Math.min(next - services.clock().millis(), next - now)));
      }
    } finally {
      metrics.stopLeading(services);
    }
  }

  private static void removeUnusedRuns(DataServices services, ClusterImage image)
      throws IOException, InterruptedException {
    var removals = BackupSchedules.removeUnusedRuns(image);
    for (int from = 0; from < removals.size(); from += REMOVALS_MAX) {
      services.change(removals.subList(from, Math.min(removals.size(), from + REMOVALS_MAX)));
    }
  }
}
