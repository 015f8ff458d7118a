package dev.stator.control.data.verification;

import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.tablebackup.FileBatches;
import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.archive.tablebackup.VerifyFiles;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.datajob.DataJobHandler;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.pitr.ArchiveVerifier;
import dev.stator.control.data.tablebackup.BackupResolver;
import dev.stator.control.data.tablebackup.BackupVerifier;
import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.JobProgress;
import dev.stator.model.datajob.SnapshotSource;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.pitr.Damage;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.rpc.node.DataTaskClient;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Has storage nodes read every object of a backup or an archive, and records the result. Damage
 * fails the job.
 */
public final class VerifyJob implements DataJobHandler {
  @Override
  public void run(JobContext context) throws IOException, InterruptedException {
    var job = context.job();
    var services = context.services();
    if (SnapshotSource.of(job) instanceof SnapshotSource.Backup(var id)) {
      var backup = BackupRecords.find(services.image(), id);
      if (backup == null || !backup.isStored()) {
        throw new DataJobException(
            ErrorCode.BACKUP_NOT_FOUND.wireName(), "The backup was deleted.");
      }
      if (backup.type() == BackupRecord.Type.USER) {
        verify(context, backup);
      } else {
        for (var archive : DamageAfterFailure.archives(services.image(), job)) {
          requireIntact(verify(context, archive).damageAtEnd());
        }
      }
      return;
    }
    var archive =
        new ArchiveVerifier(services)
            .find(
                ClusterImage.tableKey(job.account(), job.region(), job.tableName()),
                job.attribute(BackupRequests.ARCHIVE_ID));
    var damage =
        verify(context, archive)
            .damage(PitrProperties.watermarkMillis(services.image()), services.clock().millis());
    requireIntact(damage.isEmpty() ? null : damage.getLast());
  }

  private static void verify(JobContext context, BackupRecord backup)
      throws IOException, InterruptedException {
    var verifier = new BackupVerifier(context.services());
    try {
      var services = context.services();
      var snapshot = new BackupResolver(services, context.workPrefix()).resolve(backup.id());
      var batches = FileBatches.of(snapshot, services.stores().archive(), services.keys());
      context.runBatches(
          "verify", VerifyFiles.TASK, batches.count(), () -> batches.next().divide());
    } catch (ObjectStoreException | DataJobException e) {
      String problem = FileVerifier.damageIn(e);
      if (problem != null) {
        verifier.record(backup, problem);
      }
      throw e;
    }
    verifier.record(backup, null);
  }

  private static PitrArchive verify(JobContext context, @Nullable PitrArchive archive)
      throws IOException, InterruptedException {
    var tasks = context.services().tasks();
    var total = new AtomicLong();
    var bytes = new AtomicLong();
    var records = new AtomicLong();
    var files =
        new FileVerifier(
            (_, _, all) -> {
              total.addAndGet(PacedReader.bytes(all));
              return all;
            },
            (_, task) -> {
              records.addAndGet(
                  tasks.runAnywhere(VerifyFiles.TASK, task, DataTaskClient.Listener.NONE));
              long done = Math.min(total.get(), bytes.addAndGet(PacedReader.bytes(task)));
              context.progress(
                  new JobProgress("verify", done, total.get(), records.get(), done, ""));
            },
            tasks.parallelism());
    var result =
        archive == null || archive.windows().isEmpty()
            ? null
            : new ArchiveVerifier(context.services()).verify(archive, files, /* complete= */ true);
    if (result == null) {
      throw new DataJobException(
          ErrorCode.POINT_IN_TIME_RECOVERY_UNAVAILABLE.wireName(),
          "The archive was deleted, or has no base yet.");
    }
    return result;
  }

  private static void requireIntact(@Nullable Damage damage) {
    if (damage != null) {
      throw new DataJobException(ObjectStoreException.CORRUPT, damage.problem());
    }
  }

  @Override
  public void abort(JobContext context) {
    // A verification leaves no partial work.
  }
}
