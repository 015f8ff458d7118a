package dev.stator.control.data.clusterbackup;

import dev.stator.control.data.datajob.ControlService;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.DataJob;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.retry.Poll;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the schedules of cluster backups, and reports what threatens a restore of the cluster. */
public final class ClusterScheduler implements ControlService {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterScheduler.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  @Override
  public void run(DataServices services) throws IOException, InterruptedException {
    var pause = Poll.of(Poll.NO_TIMEOUT, INTERVAL);
    while (pause.pause()) {
      for (var step = next(services);
          step != null && services.change(step.changes());
          step = next(services)) {
        LOG.info("{}", step.description());
      }
    }
  }

  private static ClusterSchedulePlanner.@Nullable Step next(DataServices services) {
    return ClusterSchedulePlanner.next(services.image(), services.clock().time());
  }

  @Override
  public List<Finding> findings(DataServices services) {
    return findings(services.image());
  }

  static List<Finding> findings(ClusterImage image) {
    var findings = new ArrayList<Finding>();
    var check = Finding.Check.BACKUPS;
    var restore = ClusterBackupRecords.restore(image);
    if (restore != null
        && restore.isHalfDone(image)
        && ClusterBackupRecords.runningJob(image, restore) == null) {
      findings.add(
          check.warning(
              List.of(),
              "The restore of this cluster has stopped halfway, so tables or settings are missing and no backups are made.",
              "Read the reason in 'stator backup jobs', and repeat 'stator cluster restore'. To use another source, add --start-over."));
    }
    var backups = ClusterBackupRecords.own(image);
    if (!backups.isEmpty() && !backups.getLast().complete()) {
      var last = backups.getLast();
      findings.add(
          check.warning(
              List.of(last.id()),
              "The newest cluster backup lacks %s, such as %s"
                  .formatted(Figures.count(last.failedTables(), "table"), last.firstFailure()),
              "Remove the cause, and run 'stator cluster backup create'."));
    }
    // The failure of a scheduled backup is reported with its schedule.
    DataJob.all(image).reversed().stream()
        .filter(job -> job.kind() == DataJob.Kind.CLUSTER_BACKUP && job.ended())
        .findFirst()
        .filter(job ->
            job.state() == DataJob.State.FAILED
                && job.attribute(ClusterBackupRecords.SCHEDULE).isEmpty())
        .ifPresent(job ->
            findings.add(
                check.warning(
                    List.of(job.id()),
                    "The last cluster backup has failed. "
                        + Objects.requireNonNull(job.failure()).message(),
                    "Remove the cause, and run 'stator cluster backup create'.")));
    return findings;
  }
}
