package dev.stator.control.data.verification;

import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.archive.tablebackup.VerifyFiles;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.datajob.DataJobHandler;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.pitr.ArchiveVerifier;
import dev.stator.control.data.tablebackup.BackupVerifier;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.SnapshotSource;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.rpc.node.DataTaskClient;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the damage that has failed a restore or an export, before the job ends.
 *
 * <p>The job's error can also be about one of its own work files, or a file that has been collected
 * since. So the source's manifests and the file that the error names are read again.
 */
public final class DamageAfterFailure implements DataJobHandler {
  private static final Logger LOG = LoggerFactory.getLogger(DamageAfterFailure.class);

  private final DataJobHandler handler;

  public DamageAfterFailure(DataJobHandler handler) {
    this.handler = handler;
  }

  @Override
  public void run(JobContext context) throws IOException, InterruptedException {
    handler.run(context);
  }

  @Override
  public void abort(JobContext context) throws IOException, InterruptedException {
    String problem = FileVerifier.damageIn(context.job().failure());
    if (problem != null) {
      try {
        check(context.services(), context.job(), problem);
      } catch (ObjectStoreException | DataJobException e) {
        LOG.warn(
            "The source of job {} was not checked for damage: {}",
            context.job().id(),
            e.getMessage());
      }
    }
    handler.abort(context);
  }

  private static void check(DataServices services, DataJob job, String problem)
      throws IOException, InterruptedException {
    var files = filesNamedIn(services, problem);
    var backup = backup(services.image(), job);
    if (backup != null && backup.type() == BackupRecord.Type.USER) {
      new BackupVerifier(services).verify(backup, files, /* complete= */ false);
      return;
    }
    for (var archive : archives(services.image(), job)) {
      new ArchiveVerifier(services).verify(archive, files, /* complete= */ false);
    }
  }

  /** Returns a verifier that reads only the files that an error names. */
  public static FileVerifier filesNamedIn(DataServices services, String problem) {
    return new FileVerifier(
        (_, _, all) -> all.only(file -> problem.contains(file.name())),
        (_, task) ->
            services.tasks().runAnywhere(VerifyFiles.TASK, task, DataTaskClient.Listener.NONE),
        1);
  }

  private static @Nullable BackupRecord backup(ClusterImage image, DataJob job) {
    return SnapshotSource.of(job) instanceof SnapshotSource.Backup(var id)
        ? BackupRecords.find(image, id)
        : null;
  }

  /** Returns the archives behind a job's point in time or SYSTEM backup. */
  static List<PitrArchive> archives(ClusterImage image, DataJob job) {
    var backup = backup(image, job);
    String tableUuid =
        SnapshotSource.of(job) instanceof SnapshotSource.PointInTime source
            ? source.tableUuid()
            : backup == null ? "" : backup.table().tableUuid();
    String cluster =
        backup != null
            ? backup.clusterId()
            : job.attributes().getOrDefault(SnapshotSource.CLUSTER, image.clusterId());
    return PitrProperties.all(image).stream()
        .filter(archive ->
            archive.table().tableUuid().equals(tableUuid) && archive.clusterId().equals(cluster))
        .filter(archive ->
            archive.state() != PitrArchive.State.DISABLED && !archive.windows().isEmpty())
        .toList();
  }
}
