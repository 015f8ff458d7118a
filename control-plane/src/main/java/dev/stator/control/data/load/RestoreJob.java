package dev.stator.control.data.load;

import dev.stator.archive.cut.SnapshotPart;
import dev.stator.archive.load.PartRestore;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.datajob.DataJobHandler;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.pitr.PitrResolver;
import dev.stator.control.data.tablebackup.BackupResolver;
import dev.stator.model.datajob.SnapshotSource;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/** Loads a backup or a point in time into the table that was created with the job. */
public final class RestoreJob implements DataJobHandler {
  /** The parts are stored, because the files of a point in time can differ between runs. */
  public record Plan(List<SnapshotPart> parts) {}

  @Override
  public void run(JobContext context) throws IOException, InterruptedException {
    load(context, () -> plan(context));
  }

  /** Fills the context's table, and waits until it is ACTIVE. The planner runs at most once. */
  public static void load(JobContext context, JobContext.Computation<Plan> planner)
      throws IOException, InterruptedException {
    var loads = new TableLoads(context);
    var target = loads.awaitTarget();
    if (target == null) {
      loads.finish();
      return;
    }
    var tasks =
        context.remember("plan", Plan.class, planner).parts().stream()
            .map(part -> new PartRestore(target, part))
            .toList();
    long restored =
        context.runTasks("load", PartRestore.TASK, tasks).stream()
            .mapToLong(PartRestore.Result::items)
            .sum();
    loads.finish(items -> requireAll(restored, items));
  }

  @Override
  public void abort(JobContext context) throws InterruptedException {
    new TableLoads(context).abort();
  }

  private static Plan plan(JobContext context) throws IOException, InterruptedException {
    var services = context.services();
    var snapshot =
        switch (Objects.requireNonNull(SnapshotSource.of(context.job()))) {
          case SnapshotSource.Backup(var id) ->
              new BackupResolver(services, context.workPrefix()).resolve(id);
          case SnapshotSource.PointInTime(var tableUuid, var millis) ->
              PitrResolver.of(context).resolve(tableUuid, millis);
        };
    return new Plan(
        snapshot.parts(services.stores().archive(), services.keys(), context.workPrefix()));
  }

  /**
   * A partition that was recovered from a minority of its replicas can have lost rows of finished
   * tasks.
   */
  private static void requireAll(long restored, long inTable) {
    if (restored != inTable) {
      throw new DataJobException(
          DataJobException.INTERNAL,
          "The source has "
              + restored
              + " items, but the new table has "
              + inTable
              + ". Start the restore again.");
    }
  }
}
