package dev.stator.control.data.clusterbackup;

import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.tablebackup.FileBatches;
import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.archive.tablebackup.VerifyFiles;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.datajob.DataJobHandler;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;

/**
 * Reads every object of a cluster backup, and records the result. The first bad object fails the
 * job.
 */
public final class ClusterVerifyJob implements DataJobHandler {
  private static final int PARALLEL_TABLES = 4;

  @Override
  public void run(JobContext context) throws IOException, InterruptedException {
    var checks = new ClusterBackupChecks(context.services());
    var backup =
        ClusterBackupRecords.find(
            context.services().image(), context.job().attribute(ClusterBackupRecords.BACKUP));
    try {
      read(context);
    } catch (ObjectStoreException | DataJobException e) {
      String problem = FileVerifier.damageIn(e);
      if (backup != null && problem != null) {
        checks.record(backup, problem);
      }
      throw e;
    }
    if (backup != null) {
      checks.record(backup, null);
    }
  }

  private static void read(JobContext context) throws IOException, InterruptedException {
    var services = context.services();
    var objects = new ClusterObjects(services.stores().archive());
    var manifest = objects.manifest(context.job().attribute(ClusterBackupRecords.BACKUP));
    var _ = manifest.metadata().read(objects.store(), services.keys(), Long.MAX_VALUE);
    new SavedStates(objects.store(), services.keys()).verify(manifest);
    var tables =
        objects.tables(manifest, services.keys()).entrySet().stream()
            .filter(each -> each.getValue().isCopied())
            .toList();
    var tally = new TableTally(context, "verify", tables.size());
    Parallel.<IOException>run(
        tables.size(),
        PARALLEL_TABLES,
        i -> {
          var table = tables.get(i).getValue();
          var snapshot = objects.snapshot(table, services.keys());
          var batches = FileBatches.of(snapshot, objects.store(), services.keys());
          var ofTable = context.forTable(snapshot.table());
          tally.follow(tables.get(i).getKey(), ofTable::progress);
          ofTable.runBatches(
              "verify", VerifyFiles.TASK, batches.count(), () -> batches.next().divide());
          tally.finish(tables.get(i).getKey(), table.items(), table.bytes());
        });
  }

  @Override
  public void abort(JobContext context) {
    // A verification writes nothing.
  }
}
