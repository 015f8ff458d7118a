package dev.stator.control.data.clusterrestore;

import dev.stator.control.data.datajob.JobContext;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.load.TableLoad;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.util.List;

/**
 * Restores chosen tables from a cluster backup into a cluster that is in use. It creates tables,
 * and changes nothing else. The job's record is its only state in the map, so schedules and other
 * restores of tables run meanwhile.
 *
 * <p>A new leader runs it again. If it fails or is cancelled, the finished tables stay.
 */
record ChosenTablesRestore(JobContext context, RestoreRequest request, RestoreActions actions) {
  void run() throws IOException, InterruptedException {
    var services = context.services();
    var plan = context.remember("plan", SourcePlan.class, this::plan);
    context.record(ClusterBackupRecords.attributes(plan.report()));
    if (plan.tables().isEmpty()) {
      throw SourceChoice.refused(
          "No chosen table can be restored. Remove the cause, or choose another backup.");
    }
    if (plan.report().problemCount() > 0 && !request.allowPartial()) {
      throw SourceChoice.refused(
          "Some tables cannot be restored. Remove the cause, or restore the others with --allow-partial.");
    }
    if (request.dryRun()) {
      return;
    }
    var all =
        plan.metadata().read(services.stores().archive(), services.keys(), plan.metadataMillis());
    var chosen = new TableSelection(services, plan.source()).select(all, request.tables());
    var archives = new SourceArchives(services, plan.source().clusterId());
    var failures =
        new TableRestores(context, actions, chosen, List.of(context.job().id()), archives)
            .run(plan.tables())
            .failures();
    if (!failures.isEmpty()) {
      context.record(
          ClusterBackupRecords.attributes(plan.report().with(failures, failures.size())));
      if (!request.allowPartial() || failures.size() == plan.tables().size()) {
        throw SourceChoice.refused(
            Figures.count(failures.size(), "table")
                + " could not be loaded. Any others are kept. Remove the cause, and repeat the command for the missing tables.");
      }
    }
  }

  private SourcePlan plan() throws IOException, InterruptedException {
    var plan = new SourcePlanner(context, request).planChosenTables();
    for (var table : plan.tables()) {
      var existing = context.services().image().tables().get(table.tableKey());
      if (existing != null && existing.status() != TableRecord.Status.DELETING) {
        throw SourceChoice.refused(nameTaken(existing, plan.source().backupId()));
      }
    }
    return plan;
  }

  /** The operator may be repeating a command whose job has finished meanwhile. */
  private String nameTaken(TableRecord table, String backupId) {
    var image = context.services().image();
    String jobId = TableLoad.jobId(image, table);
    var job = jobId == null ? null : DataJob.find(image, jobId);
    return job != null
            && backupId.equals(job.attributes().get(ClusterBackupRecords.BACKUP))
            && table.status() != TableRecord.Status.CREATING
        ? "The job %s has already restored %s from this backup. For another copy, use --table NAME=NEW."
            .formatted(jobId, table.name())
        : "The table "
            + table.name()
            + " exists. Choose another name with --table NAME=NEW, or delete it first.";
  }
}
