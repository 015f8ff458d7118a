package dev.stator.control.data.bulkput;

import dev.stator.archive.bulkput.BulkPutPlan;
import dev.stator.archive.bulkput.BulkPutTask;
import dev.stator.archive.bulkput.Checkpoint;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.datajob.JobFailureLog;
import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.bulkput.RecordRanges;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.retry.Backoff;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the tasks of a bulk put until every group is finished or the job is aborted. Each group is a
 * sequence of tasks, and the checkpoint after each is stored.
 */
final class BulkPutTasks {
  private static final Logger LOG = LoggerFactory.getLogger(BulkPutTasks.class);

  /** The standard tier runs one task for this many nodes. */
  private static final int NODES_PER_STANDARD_TASK = 3;

  private static final long UNITS_PER_TASK_MIN = 1024;

  private final JobContext context;
  private final DataServices services;
  private final BulkPutSpec spec;
  private final BulkPutPlan plan;
  private final BulkPutProgress progress;
  private final List<Integer> groups;
  private final int workers;
  private final AtomicInteger unfinished;
  private final AtomicLong lastAttempt = new AtomicLong();

  BulkPutTasks(JobContext context, BulkPutPlan plan, BulkPutProgress progress) {
    this.context = context;
    this.services = context.services();
    this.spec = BulkPutSpec.of(context.job());
    this.plan = plan;
    this.progress = progress;
    this.groups =
        IntStream.range(0, plan.groups().size())
            .filter(group -> !progress.isFinished(group))
            .boxed()
            .toList();
    this.unfinished = new AtomicInteger(groups.size());
    this.workers =
        workers(
            spec,
            services.image().nodes().values().stream()
                .filter(node -> node.replacedBy() == null)
                .count());
  }

  /** A queued task would waste its share of a rate limit, so a node then gets at most one. */
  private static int workers(BulkPutSpec spec, long nodes) {
    long tasks =
        switch (spec.tier()) {
          case STANDARD -> nodes / NODES_PER_STANDARD_TASK;
          case ACCELERATED -> 2 * nodes;
        };
    if (spec.unitsPerSecondMax() != 0) {
      tasks = Math.min(Math.min(tasks, nodes), spec.unitsPerSecondMax() / UNITS_PER_TASK_MIN);
    }
    return Math.clamp(tasks, 1, 256);
  }

  void run() throws IOException, InterruptedException {
    Parallel.run(groups.size(), workers, index -> runGroup(groups.get(index)));
  }

  private void runGroup(int group) throws IOException, InterruptedException {
    var backoff = Backoff.ofMillis(100, 5_000);
    while (!progress.isFinished(group) && context.job().state() == DataJob.State.RUNNING) {
      try {
        requireTable();
        progress.store(group, runTask(group));
        backoff.reset();
      } catch (IOException | DataJobException e) {
        progress.retrying(group, TaskFailures.describe(e));
        var failure = TaskFailures.permanent(e);
        if (failure != null) {
          // Throwing would interrupt the other tasks, and lose their checkpoints.
          JobFailureLog.write(context.job(), failure, context.services().stores().config());
          services.updateJob(context.job().id(), job -> job.aborting(failure));
          return;
        }
        LOG.info("A task of job {} will be retried: {}", context.job().id(), e.getMessage());
        services
            .map()
            .await(_ -> context.job().state() != DataJob.State.RUNNING, backoff.nextWithJitter());
      }
    }
    unfinished.decrementAndGet();
  }

  private void requireTable() {
    var table = spec.table().find(services.image());
    if (table == null || table.status() == TableRecord.Status.DELETING) {
      throw new DataJobException(
          "DynamoDBResourceNotFoundException",
          "The table " + spec.table().name() + " was deleted.");
    }
  }

  /**
   * Returns the job's number, or 0 while the cluster version allows no receipts. A job that is
   * running during the finalization gets its number with its next task.
   */
  private long jobNumber() throws IOException, InterruptedException {
    var image = services.image();
    if (image.clusterVersion() < SettledRecords.SINCE_VERSION) {
      return 0;
    }
    var first = new SettledRecords(image.version(), RecordRanges.NONE);
    var numbered =
        services.updateJob(
            context.job().id(),
            job ->
                job.ended() || SettledRecords.of(job).jobNumber() != 0
                    ? job
                    : job.with(first.attributes()));
    if (numbered == null || numbered.ended()) {
      throw new IOException("The bulk put has ended");
    }
    return SettledRecords.of(numbered).jobNumber();
  }

  /** The number of concurrent tasks never rises, so their shares stay within the rate limit. */
  private Checkpoint runTask(int group) throws IOException, InterruptedException {
    var job = context.job();
    // Numbers follow the job's age, so that the next leader does not repeat one.
    long ageMillis = services.clock().millis() - job.startedMillis();
    long attempt = lastAttempt.updateAndGet(last -> Math.max(last + 1, ageMillis));
    long share = spec.unitsPerSecondMax() / Math.min(workers, unfinished.get());
    var task =
        new BulkPutTask(
            job.id(),
            spec,
            plan.groups().get(group),
            progress.checkpoint(group),
            attempt,
            share,
            jobNumber(),
            plan.firstObject(group));
    return services
        .tasks()
        .runAnywhere(
            BulkPutTask.TYPE, task, (items, bytes) -> progress.update(group, items, bytes));
  }
}
