package dev.stator.control.data.clusterrestore;

import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.clusterbackup.ClusterBackupChecks;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.pitr.ArchiveVerifier;
import dev.stator.control.data.verification.DamageAfterFailure;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the damage on which the load of a table has failed, so that no later plan relies on the
 * same object. Thread-safe.
 */
final class SourceDamage {
  private static final Logger LOG = LoggerFactory.getLogger(SourceDamage.class);

  /** Each archive of another cluster takes a record in the map. */
  private static final int ARCHIVES_MAX = 100;

  private final JobContext context;
  private final DataServices services;
  private final Set<String> backupIds = new HashSet<>();
  private int archives;

  SourceDamage(JobContext context) {
    this.context = context;
    this.services = context.services();
  }

  /**
   * @param problem names a missing or corrupt object, or is null after any other failure
   */
  synchronized void record(SourcePlan.TableSource source, @Nullable String problem)
      throws IOException, InterruptedException {
    // The job's own objects have its ID in their names.
    if (problem == null || problem.contains(context.job().id())) {
      return;
    }
    try {
      var layout = source.archive();
      if (source.copy() != null && backupIds.add(source.backupId())) {
        new ClusterBackupChecks(services).recordDamage(source.backupId(), problem);
      } else if (layout != null && archives++ < ARCHIVES_MAX) {
        var verifier = new ArchiveVerifier(services);
        var archive = verifier.find(layout.tableKey(), layout.archiveId());
        if (archive != null) {
          verifier.verify(
              archive, DamageAfterFailure.filesNamedIn(services, problem), /* complete= */ false);
        }
      }
    } catch (ObjectStoreException | DataJobException e) {
      LOG.warn("The damage of {} was not recorded: {}", source.tableKey(), e.getMessage());
    }
  }
}
