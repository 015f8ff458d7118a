package dev.stator.control.data.datajob;

import dev.stator.archive.task.TaskFailures;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.retry.Backoff;
import dev.stator.runtime.text.Shareable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads of the jobs and standing loops of one term. Used by the supervisor's thread only. */
final class LeaderTerm implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderTerm.class);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration INTERRUPT_INTERVAL = Duration.ofMillis(200);

  /** The properties that give work to a standing loop. */
  private static final List<PropertyFamily> FAMILIES_OF_LOOPS =
      List.of(
          PropertyFamily.DATA_JOBS,
          PropertyFamily.PITR,
          PropertyFamily.TABLE_BACKUPS,
          PropertyFamily.CLUSTER_BACKUPS,
          PropertyFamily.BACKUP_SCHEDULES);

  private final DataServices services;
  private final Map<DataJob.Kind, DataJobHandler> handlers;
  private final List<Thread> loops = new ArrayList<>();
  private final Map<String, Running> running = new HashMap<>();
  private List<ControlService> unstarted;
  private long progressSavedNanos = System.nanoTime();

  private record Running(Thread thread, JobContext context, JobExecution execution) {}

  /**
   * @param lazy whether the standing loops wait until the object store is first used
   */
  LeaderTerm(
      DataServices services,
      Map<DataJob.Kind, DataJobHandler> handlers,
      List<ControlService> standing,
      boolean lazy) {
    this.services = services;
    this.handlers = handlers;
    this.unstarted = standing;
    if (initializedStore().equals(publishedStore())) {
      services.stores().markInitializedDirectory();
    }
    if (!lazy) {
      startLoops();
    }
  }

  private void startLoops() {
    for (var loop : unstarted) {
      loops.add(
          Thread.ofVirtual()
              .name(loop.getClass().getSimpleName())
              .start(new EssentialTask(() -> repeat(loop))));
    }
    unstarted = List.of();
  }

  private boolean loopsHaveWork() {
    var properties = services.image().propertySet();
    return FAMILIES_OF_LOOPS.stream().anyMatch(family -> properties.heapBytes(family) > 0)
        || services.stores().mayHaveObjects();
  }

  private void repeat(ControlService loop) {
    var backoff = Backoff.ofMillis(500, 10_000);
    try {
      while (true) {
        try {
          loop.run(services);
          backoff.reset();
        } catch (IOException | RuntimeException e) {
          if (Thread.interrupted()) {
            return;
          }
          UnexpectedExceptions.check(loop.getClass().getSimpleName(), e);
          LOG.warn(
              "{} will be retried: {}",
              new Shareable(loop.getClass().getSimpleName()),
              TaskFailures.describe(e));
          LOG.debug("Cause", e);
        }
        Thread.sleep(backoff.nextWithJitter());
      }
    } catch (InterruptedException e) {
      LOG.debug("{} stops with the term", loop.getClass().getSimpleName());
    }
  }

  /** Starts new jobs, interrupts aborted ones, and saves progress. */
  void reconcile() throws IOException, InterruptedException {
    if (!unstarted.isEmpty() && loopsHaveWork()) {
      startLoops();
    }
    publishObjectStore();
    running.values().removeIf(each -> !each.thread().isAlive());
    var jobs = DataJob.active(services.image());
    for (var job : jobs) {
      var current = running.get(job.id());

      var handler = handlers.get(job.kind());
      if (current == null && handler != null) {
        var context = new JobContext(services, job);
        var execution = new JobExecution(handler, context);
        var thread = Thread.ofVirtual().name("data-job-" + job.id()).start(execution::run);
        running.put(job.id(), new Running(thread, context, execution));
      } else if (current != null
          && job.state() == DataJob.State.ABORTING
          && current.execution().isWorking()) {
        // This is repeated, because a library can clear an interrupt without reporting it.
        current.thread().interrupt();
      }
    }
    if (System.nanoTime() - progressSavedNanos >= PROGRESS_INTERVAL.toNanos()) {
      progressSavedNanos = System.nanoTime();
      saveProgress();
    }
  }

  private void publishObjectStore() throws IOException, InterruptedException {
    var stores = services.stores();
    String value =
        stores.isInitializedDirectory()
            ? initializedStore()
            : stores.isConfigured() ? ObjectStoreProperty.VALUE : null;
    if (!Objects.equals(value, publishedStore())) {
      services.change(
          List.of(
              value != null
                  ? PropertyChange.put(ObjectStoreProperty.KEY, value)
                  : PropertyChange.remove(ObjectStoreProperty.KEY)));
    }
  }

  private String initializedStore() {
    return ObjectStoreProperty.initialized(services.stores().config().location());
  }

  private @Nullable String publishedStore() {
    return services.image().properties().get(ObjectStoreProperty.KEY);
  }

  /** A conflict is ignored, because the next round saves newer progress. */
  private void saveProgress() throws IOException, InterruptedException {
    var image = services.image();
    var changes = new ArrayList<PropertyChange>();
    for (var job : DataJob.active(image)) {
      var current = running.get(job.id());
      if (current != null && !current.context().progress().equals(job.progress())) {
        changes.add(job.with(current.context().progress()).replacing(image));
      }
    }
    if (!changes.isEmpty()) {
      services.change(changes);
    }
  }

  @Override
  public void close() {
    var threads =
        Stream.concat(loops.stream(), running.values().stream().map(Running::thread)).toList();
    threads.forEach(Thread::interrupt);
    try {
      Thread.ofVirtual().name("data-jobs-stop").start(() -> stop(threads)).join(STOP_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Interrupts the threads until they end, so that none continues in a later term. */
  private static void stop(List<Thread> threads) {
    try {
      for (var thread : threads) {
        while (!thread.join(INTERRUPT_INTERVAL)) {
          threads.forEach(Thread::interrupt);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
