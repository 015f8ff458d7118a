package dev.stator.client.experiment.timeline;

import dev.stator.admin.AdminException;
import dev.stator.client.TerminalText;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the splits, merges, moves and leader transfers that finish during a run. Their times come
 * from the control plane's clock, so they stay correct if a poll is late or fails.
 */
public final class JobWatcher implements AutoCloseable {
  private static final long POLL_SECONDS = 2;

  private final Supplier<List<JobRecord>> jobs;
  private final TimelineRecorder recorder;
  private final Consumer<String> progress;
  private final Set<Long> seen = new HashSet<>();
  private final ScheduledExecutorService poller =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());

  /**
   * @param jobs lists the cluster's recent jobs, or throws {@link AdminException}
   */
  public JobWatcher(
      Supplier<List<JobRecord>> jobs, TimelineRecorder recorder, Consumer<String> progress) {
    this.jobs = jobs;
    this.recorder = recorder;
    this.progress = progress;
  }

  /**
   * @throws AdminException if the control plane does not respond
   */
  public synchronized void start() {
    jobs.get().stream().filter(job -> !job.runs()).forEach(job -> seen.add(job.jobId()));
    poller.scheduleWithFixedDelay(this::poll, POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
  }

  /** Returns whether the control plane responded. */
  public boolean poll() {
    try {
      jobs.get().forEach(this::record);
      return true;
    } catch (AdminException e) {
      return false;
    }
  }

  private synchronized void record(JobRecord job) {
    var kind = kind(job.spec());
    if (kind == null || job.state() != JobRecord.State.DONE || !seen.add(job.jobId())) {
      return;
    }
    long ageMillis = System.currentTimeMillis() - job.finishedMillis();
    String text =
        job.spec().text()
            + (job.origin().isEmpty() ? "" : " (" + job.origin() + ")")
            + (job.reason().isEmpty() ? "" : ": " + job.reason());
    recorder.event(System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(ageMillis), kind, text);
    progress.accept("done: " + TerminalText.escape(text));
  }

  private static @Nullable EventKind kind(JobSpec spec) {
    return switch (spec) {
      case JobSpec.Split _ -> EventKind.SPLIT;
      case JobSpec.Merge _ -> EventKind.MERGE;
      case JobSpec.Move _ -> EventKind.MOVE;
      case JobSpec.Transfer _ -> EventKind.TRANSFER;
      default -> null; // Jobs for a whole node appear through their moves.
    };
  }

  @Override
  public void close() {
    poller.shutdownNow();
  }
}
