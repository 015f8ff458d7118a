package dev.stator.control.data.datajob;

import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.model.datajob.DataJob;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.retry.Backoff;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes one job to its end: runs its handler, retries it, and aborts the job if it fails. */
final class JobExecution {
  private static final Logger LOG = LoggerFactory.getLogger(JobExecution.class);
  private static final int UNEXPECTED_ERRORS_MAX = 3;

  private final DataJobHandler handler;
  private final JobContext context;
  private final DataServices services;
  private final String id;
  private int unexpectedErrors;
  private volatile boolean working;

  JobExecution(DataJobHandler handler, JobContext context) {
    this.handler = handler;
    this.context = context;
    this.services = context.services();
    this.id = context.job().id();
  }

  /** Whether the thread is in {@link DataJobHandler#run}. */
  boolean isWorking() {
    return working;
  }

  /** Returns when the job has ended or the thread is interrupted. */
  void run() {
    var backoff = Backoff.ofMillis(100, 10_000);
    try {
      for (var job = DataJob.find(services.image(), id);
          job != null && !job.ended();
          job = DataJob.find(services.image(), id)) {
        try {
          step(job);
        } catch (IOException | RuntimeException | Error e) {
          if (Thread.interrupted()) {
            return;
          }
          if (!failed(job, e)) {
            Thread.sleep(backoff.nextWithJitter());
          }
        }
      }
      var job = context.job();
      LOG.info("{} job {} of {} has ended: {}", job.kind(), id, subject(job), job.state());
    } catch (InterruptedException | IOException | ReconcileContext.DeposedException e) {
      LOG.debug("Job {} stops until it is started again: {}", id, e.toString());
    }
  }

  static String subject(DataJob job) {
    return job.tableName().isEmpty() ? "the cluster" : "table " + job.tableName();
  }

  private void step(DataJob job) throws IOException, InterruptedException {
    if (job.state() == DataJob.State.RUNNING) {
      working = true;
      try {
        handler.run(context);
      } finally {
        working = false;
      }
      context.end(null, List.of());
    } else {
      handler.abort(context);
      services.updateJob(
          id,
          each ->
              each.ended()
                  ? each
                  : each.end(each.failure(), services.clock().time().latestMillis()));
    }
  }

  /** Returns whether the error has failed the job. Otherwise, the step is retried. */
  private boolean failed(DataJob job, Throwable error) throws IOException, InterruptedException {
    var failure = TaskFailures.permanent(error);
    if (failure == null
        && !TaskFailures.isTransient(error)
        && !(error instanceof ReconcileContext.DeposedException)) {
      UnexpectedExceptions.check("data-job", error);
      LOG.error("Unexpected error in job {}", id, error);
      if (++unexpectedErrors >= UNEXPECTED_ERRORS_MAX) {
        failure = new DataJob.Failure(DataJobException.INTERNAL, error.toString());
      }
    }
    if (failure == null || job.state() != DataJob.State.RUNNING) {
      LOG.warn("{} job {} will be retried: {}", job.kind(), id, TaskFailures.describe(error));
      context.progress(context.progress().waitingFor(TaskFailures.describe(error)));
      return false;
    }
    var reason = failure;
    JobFailureLog.write(job, reason, services.stores().config());
    services.updateJob(id, each -> each.aborting(reason));
    return true;
  }
}
