package dev.stator.control.data.bulkput;

import dev.stator.archive.bulkput.BulkPutManifest;
import dev.stator.archive.bulkput.BulkPutPlan;
import dev.stator.archive.bulkput.ReportWriter;
import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.datajob.DataJobHandler;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.datajob.DataJob;
import dev.stator.runtime.text.Shareable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a bulk put: lists its objects once, has storage nodes write them, and writes the manifest.
 *
 * <p>An aborted job does not interrupt its tasks at once. They see the job's state in their maps
 * and return a last checkpoint, so the manifest lists the records that were processed. It omits
 * those of a task that failed.
 */
public final class BulkPutJob implements DataJobHandler {
  private static final Logger LOG = LoggerFactory.getLogger(BulkPutJob.class);
  private static final String PLAN = "plan";
  private static final Duration PUBLISH_INTERVAL = Duration.ofSeconds(2);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  @Override
  public void run(JobContext context) throws IOException, InterruptedException {
    requireSameGeneration(context);
    if (context.services().image().clusterVersion() < SettledRecords.SINCE_VERSION) {
      LOG.warn(
          "Bulk put {} can write records twice after a restart or failover. Run `stator upgrade finalize` to prevent that.",
          context.job().id());
    }
    var source = BulkPutSpec.of(context.job()).source();
    var stores = context.services().stores();
    var plan =
        context.remember(
            PLAN,
            BulkPutPlan.class,
            () -> BulkPutPlan.list(stores.bucket(source.bucket(), source.owner()), source));
    var progress = BulkPutProgress.load(context, plan);
    runTasks(context, new BulkPutTasks(context, plan, progress), progress);
    if (context.job().state() != DataJob.State.RUNNING) {
      return;
    }
    progress.publish();
    try {
      finishOutput(context, plan, progress);
    } catch (ObjectStoreException e) {
      throw new DataJobException(e.code(), "Manifest is not available. " + e.getMessage());
    }
    var unread = firstUnreadObject(plan, progress);
    if (unread != null) {
      context.end(
          new DataJob.Failure(
              "ValidationException",
              "The object %s is malformed and was not read to its end. The ERROR report has the reason, and the manifest lists the processed records."
                  .formatted(source.url(unread.name()))),
          List.of());
    }
  }

  /** Restored metadata can hold a job that ended long ago. Its items would replace newer ones. */
  private static void requireSameGeneration(JobContext context) {
    if (isRestored(context)) {
      throw new DataJobException(
          "MetadataRestored",
          "The cluster's metadata was restored from a backup. The manifest, if there is one, lists the processed records.");
    }
  }

  private static boolean isRestored(JobContext context) {
    long started = Long.parseLong(context.job().attribute(BulkPutSpec.GENERATION));
    return started != RestorePoint.of(context.services().image()).generation();
  }

  /** Deletes repeated reports, and then writes the manifest, for which readers wait. */
  private static void finishOutput(JobContext context, BulkPutPlan plan, BulkPutProgress progress)
      throws IOException {
    var job = context.job();
    var stores = context.services().stores();
    try {
      // The checkpoints of a restored job may have been deleted.
      if (!isRestored(context)) {
        ReportWriter.deleteAbandoned(stores, BulkPutSpec.of(job), job.id(), progress.attempts());
      }
    } catch (ObjectStoreException e) {
      LOG.warn(
          "The reports of bulk put {} may list records twice: {}",
          new Shareable(job.id()),
          e.getMessage());
    }
    BulkPutManifest.write(stores, job, plan, progress.checkpoints());
  }

  private static void runTasks(JobContext context, BulkPutTasks tasks, BulkPutProgress progress)
      throws IOException, InterruptedException {
    var result =
        new FutureTask<Boolean>(() -> {
          tasks.run();
          return true;
        });
    var thread = Thread.ofVirtual().name("bulk-put-" + context.job().id()).start(result);
    try {
      do {
        progress.publish();
      } while (!thread.join(PUBLISH_INTERVAL));
      result.get();
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case null, default -> throw new IllegalStateException(e);
      }
    } finally {
      if (context.job().state() == DataJob.State.ABORTING) {
        awaitStop(thread);
      }
      thread.interrupt();
    }
  }

  /** Waits through interrupts, which the supervisor repeats while the job is aborting. */
  private static void awaitStop(Thread thread) {
    long deadlineNanos = System.nanoTime() + STOP_TIMEOUT.toNanos();
    boolean interrupted = false;
    while (thread.isAlive() && System.nanoTime() - deadlineNanos < 0) {
      try {
        var _ = thread.join(Duration.ofNanos(deadlineNanos - System.nanoTime()));
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** As in DynamoDB, a malformed object fails the job unless all of its bytes were read. */
  private static @Nullable ListedObject firstUnreadObject(
      BulkPutPlan plan, BulkPutProgress progress) {
    for (int group = 0; group < plan.groups().size(); group++) {
      var objects = plan.groups().get(group);
      for (int i = 0; i < objects.size(); i++) {
        if (progress.checkpoint(group).position(i).bytes() < objects.get(i).bytes()) {
          return objects.get(i);
        }
      }
    }
    return null;
  }

  /** Keeps the written items. A job that has not listed its objects has no manifest. */
  @Override
  public void abort(JobContext context) throws IOException, InterruptedException {
    try {
      var plan = context.recall(PLAN, BulkPutPlan.class);
      if (plan != null) {
        var progress = BulkPutProgress.load(context, plan);
        progress.publish();
        finishOutput(context, plan, progress);
      }
    } catch (ObjectStoreException e) {
      LOG.warn(
          "Cannot write the manifest of the bulk put {}: {}", context.job().id(), e.getMessage());
    }
  }
}
