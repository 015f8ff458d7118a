package dev.stator.control.data.datajob;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.archive.json.ArchiveJson;
import dev.stator.archive.task.TaskFailures;
import dev.stator.archive.task.TaskType;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.JobProgress;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.retry.Backoff;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One running job, as its handler sees it. Thread-safe. */
public final class JobContext {
  private static final Logger LOG = LoggerFactory.getLogger(JobContext.class);

  private final DataServices services;
  private final DataJob initial;
  private final JobState state;

  /** Starts the names of stored values. It is empty unless this is the context of one table. */
  private final String scope;

  private volatile Supplier<JobProgress> progress;

  /** Computes a value for {@link #remember}. */
  public interface Computation<T> {
    T get() throws IOException, InterruptedException;
  }

  JobContext(DataServices services, DataJob job) {
    this(services, job, new JobState(services, job.id()), "");
  }

  private JobContext(DataServices services, DataJob job, JobState state, String scope) {
    this.services = services;
    this.initial = job;
    this.state = state;
    this.scope = scope;
    this.progress = job::progress;
  }

  /**
   * Returns the context of one table in a job of the whole cluster. It has its own stored values
   * and progress, and records no attributes.
   */
  public JobContext forTable(TableDescriptor table) {
    return new JobContext(services, initial.forTable(table), state, table.tableUuid() + "/");
  }

  public DataServices services() {
    return services;
  }

  /** Returns the job's current record. */
  public DataJob job() {
    return !scope.isEmpty()
        ? initial
        : Objects.requireNonNullElse(DataJob.find(services.image(), initial.id()), initial);
  }

  /**
   * Returns a prefix in the archive for the job's own objects. They are deleted after the job has
   * ended.
   */
  public String workPrefix() {
    return state.prefix() + "work/" + scope;
  }

  /** Stores attributes in the job's record, where routers see them. Keep them small. */
  public void record(Map<String, String> attributes) throws IOException, InterruptedException {
    if (scope.isEmpty()) {
      services.updateJob(initial.id(), job -> job.with(attributes));
    }
  }

  /**
   * Sets the job's progress, which is stored within seconds. {@link #runTasks} sets it by itself.
   */
  public void progress(JobProgress current) {
    progress = () -> current;
  }

  /** Like {@link #progress(JobProgress)}, for progress that is computed when it is stored. */
  public void progressFrom(Supplier<JobProgress> current) {
    progress = current;
  }

  public JobProgress progress() {
    return progress.get();
  }

  /**
   * Returns the value that the job has stored under this name. If there is none, it computes and
   * stores one. The first value wins, also against a former leader.
   */
  public <T> T remember(String name, Class<T> type, Computation<T> computation)
      throws IOException, InterruptedException {
    T stored = state.find(scope + name, type);
    return stored != null ? stored : state.putFirst(scope + name, type, computation.get());
  }

  /** Returns the value that {@link #remember} has stored under this name, or null. */
  public <T> @Nullable T recall(String name, Class<T> type) throws IOException {
    return state.find(scope + name, type);
  }

  /**
   * Runs tasks on any nodes, in parallel, and returns their results in the same order. Each result
   * is stored, so a repeated call runs only the rest; it must therefore pass the same requests. A
   * task is retried until it succeeds or fails permanently.
   *
   * @param stage names the tasks in progress reports, in lowercase letters; unique within the job
   */
  public <Q, R> List<R> runTasks(String stage, TaskType<Q, R> type, List<Q> requests)
      throws IOException, InterruptedException {
    var tally = new StageProgress(stage, requests.size(), JobProgress.NONE, 1);
    progress = tally::total;
    return runNumbered(stage, 0, type, requests, tally);
  }

  /**
   * Like {@link #runTasks}, for more tasks than fit in memory. It runs one batch after another, and
   * returns no results. The progress assumes that later batches are as large as the current one.
   */
  public <Q, R> void runBatches(
      String stage, TaskType<Q, R> type, long batches, Computation<List<Q>> nextBatch)
      throws IOException, InterruptedException {
    var earlier = JobProgress.NONE;
    for (long left = batches; left > 0; left--) {
      var requests = nextBatch.get();
      var tally = new StageProgress(stage, requests.size(), earlier, left);
      progress = tally::total;
      var _ = runNumbered(stage, earlier.done(), type, requests, tally);
      earlier = tally.total();
    }
  }

  private <Q, R> List<R> runNumbered(
      String stage, long firstNumber, TaskType<Q, R> type, List<Q> requests, StageProgress tally)
      throws IOException, InterruptedException {
    var results = new ConcurrentSkipListMap<Integer, R>();
    Parallel.run(
        requests.size(),
        services.tasks().parallelism(),
        index -> {
          var finished =
              remember(
                  stage + "/" + (firstNumber + index),
                  FinishedTask.class,
                  () -> runTask(type, requests.get(index), tally, index));
          results.put(index, ArchiveJson.read(finished.result().getBytes(UTF_8), type.result()));
          tally.update(index, finished.items(), finished.bytes());
          tally.finished();
        });
    return List.copyOf(results.values());
  }

  /** A task's progress when it ended, and its result as JSON. */
  public record FinishedTask(long items, long bytes, String result) {}

  private <Q, R> FinishedTask runTask(
      TaskType<Q, R> type, Q request, StageProgress tally, int index) throws InterruptedException {
    var backoff = Backoff.ofMillis(100, 10_000);
    while (true) {
      try {
        R result =
            services
                .tasks()
                .runAnywhere(type, request, (items, bytes) -> tally.update(index, items, bytes));
        return new FinishedTask(
            tally.items(index), tally.bytes(index), new String(ArchiveJson.write(result), UTF_8));
      } catch (IOException e) {
        LOG.info("A task of job {} will be retried: {}", initial.id(), e.getMessage());
        tally.retrying(TaskFailures.describe(e));
        Thread.sleep(backoff.nextWithJitter());
      }
    }
  }

  /**
   * Ends a running job without {@link DataJobHandler#abort}, in one log entry with other changes.
   *
   * @param failure null for success
   * @return false if the job is no longer running, or a condition of the other changes failed
   */
  public boolean end(DataJob.@Nullable Failure failure, List<PropertyChange> together)
      throws IOException, InterruptedException {
    while (true) {
      var image = services.image();
      var job = DataJob.find(image, initial.id());
      if (job == null || job.state() != DataJob.State.RUNNING) {
        return false;
      }
      var changes = new ArrayList<>(together);
      changes.add(
          job.with(progress())
              .end(failure, services.clock().time().latestMillis())
              .replacing(image));
      if (services.change(changes)) {
        return true;
      }
      if (job.equals(job())) {
        return false;
      }
    }
  }
}
