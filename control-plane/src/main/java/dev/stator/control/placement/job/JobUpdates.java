package dev.stator.control.placement.job;

import dev.stator.control.core.metadata.MetadataCommand.EndJob;
import dev.stator.control.core.metadata.MetadataCommand.NoteProgress;
import dev.stator.control.core.reconcile.PolledOperation;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.model.cluster.JobRecord;
import dev.stator.runtime.text.Shareable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records a job's progress, completion or failure in the metadata. */
final class JobUpdates {
  private static final Logger LOG = LoggerFactory.getLogger(JobUpdates.class);

  private JobUpdates() {}

  /** Records a progress message unless it is unchanged. */
  static void progress(ReconcileContext context, JobRecord job, String progress)
      throws InterruptedException {
    if (!progress.equals(job.progress())) {
      LOG.info("Job {} ({}): {}", job.jobId(), new Shareable(job.spec().text()), progress);
      context.propose(new NoteProgress(job.jobId(), progress));
    }
  }

  /** Returns a listener that records each new progress message. */
  static PolledOperation.Progress changes(ReconcileContext context, JobRecord job) {
    return new PolledOperation.Progress() {
      private JobRecord noted = job;

      @Override
      public void note(String progress) throws InterruptedException {
        progress(context, noted, progress);
        noted = noted.withProgress(progress);
      }
    };
  }

  static boolean done(ReconcileContext context, JobRecord job) throws InterruptedException {
    LOG.info("Job {} ({}) is done", job.jobId(), new Shareable(job.spec().text()));
    context.propose(new EndJob(job.jobId(), ""));
    return true;
  }

  /**
   * @param reason a sentence for the operator
   */
  static boolean failed(ReconcileContext context, JobRecord job, String reason)
      throws InterruptedException {
    LOG.warn("Job {} ({}) failed: {}", job.jobId(), new Shareable(job.spec().text()), reason);
    context.propose(new EndJob(job.jobId(), reason));
    return true;
  }
}
