package dev.stator.client.experiment.run;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.fault.FaultSchedule;
import dev.stator.client.experiment.plan.Step;
import dev.stator.client.experiment.result.Check;
import dev.stator.client.experiment.timeline.TimelineRecorder;
import dev.stator.client.experiment.traffic.TrafficLog;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the steps of a timeline in order, and ends their faults. A step that waits for its target
 * delays the later ones, but never the end of an earlier fault. Thread-safe.
 */
final class TimelineRunner implements FaultSchedule, AutoCloseable {
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration RECOVERY_POLL_INTERVAL = Duration.ofMillis(50);

  /** Performs one step. */
  interface Performer {
    StepActions.Effect perform(Step step) throws IOException, InterruptedException;
  }

  private record Lasting(
      Step step, long sinceNanos, StepActions.Effect effect, TrafficLog.Period period) {}

  private final List<Step> steps;
  private final Performer performer;
  private final TrafficLog traffic;
  private final TimelineRecorder recorder;
  private final Consumer<String> progress;
  private final ScheduledExecutorService starts = newScheduler();
  private final ScheduledExecutorService ends = newScheduler();
  private final Set<Step> begun = ConcurrentHashMap.newKeySet();
  private final Map<Step, StepActions.Effect> performed = new ConcurrentHashMap<>();
  private final Map<Step, String> problems = new ConcurrentHashMap<>();
  private final List<Lasting> lasting = new CopyOnWriteArrayList<>();
  private final Map<Step, TrafficLog.Period> periods = new ConcurrentHashMap<>();

  /** Faults that have ended, but whose processes are not ready yet. */
  private final List<Lasting> recovering = new CopyOnWriteArrayList<>();

  private final BackgroundLoop recoveries =
      BackgroundLoop.virtual("timeline-recoveries", this::pollRecoveries);
  private volatile boolean loadEnded;

  TimelineRunner(
      List<Step> steps,
      Performer performer,
      TrafficLog traffic,
      TimelineRecorder recorder,
      Consumer<String> progress) {
    this.steps = steps;
    this.performer = performer;
    this.traffic = traffic;
    this.recorder = recorder;
    this.progress = progress;
  }

  private static ScheduledExecutorService newScheduler() {
    var scheduler =
        new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().daemon().name("timeline").factory());
    scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return scheduler;
  }

  /** Performs the steps at time 0 on this thread, so that a command's first request meets them. */
  void runInitialSteps() {
    runStepsAt(Duration.ZERO);
  }

  @Override
  public void start(long originNanos) {
    recoveries.start();
    steps.stream()
        .map(Step::at)
        .distinct()
        .forEach(at -> schedule(starts, originNanos + at.toNanos(), () -> runStepsAt(at)));
  }

  private static void schedule(ScheduledExecutorService scheduler, long nanos, Runnable task) {
    var _ = scheduler.schedule(task, nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  private void runStepsAt(Duration at) {
    for (var step : steps) {
      if (step.at().equals(at) && !loadEnded && begun.add(step)) {
        attempt(step, () -> run(step));
      }
    }
  }

  private void run(Step step) throws IOException, InterruptedException {
    // A fault that ends when this step begins ends first, even if it began slightly late.
    for (var fault : lasting) {
      var earlier = fault.step();
      var duration = earlier.duration();
      if (duration != null && earlier.at().plus(duration).equals(step.at())) {
        end(fault);
      }
    }
    var filter = RequiredTraffic.of(step.action()).filter();
    if (step.action() instanceof Step.Inject) {
      // It affects requests before the last router has confirmed it.
      periods.put(step, traffic.watch(System.nanoTime(), filter));
    }
    var effect = performer.perform(step);
    long now = System.nanoTime();
    var period = periods.computeIfAbsent(step, _ -> traffic.watch(now, filter));
    performed.put(step, effect);
    if (loadEnded) {
      fail(step, "It took effect only after the load had ended.");
    }
    var fault = new Lasting(step, now, effect, period);
    if (hasSignal(step, Step.Signal.RESTART)) {
      recovering.add(fault);
    } else if (effect.undo() != null) {
      lasting.add(fault);
      var duration = step.duration();
      if (duration != null) {
        schedule(ends, now + duration.toNanos(), () -> end(fault));
      }
    }
  }

  private synchronized void end(Lasting fault) {
    if (lasting.remove(fault)) {
      if (!hasSignal(fault.step(), Step.Signal.KILL)) {
        fault.period().end(System.nanoTime()); // Only a killed process stays unavailable.
      }
      attempt(fault.step(), Objects.requireNonNull(fault.effect().undo())::run);
      recovering.add(fault);
      pollRecoveries();
    }
  }

  private static boolean hasSignal(Step step, Step.Signal signal) {
    return step.action() instanceof Step.Stop stop && stop.signal() == signal;
  }

  private Duration pollRecoveries() {
    recovering.stream()
        .filter(fault -> fault.effect().recovered().getAsBoolean())
        .forEach(this::recordSpan);
    return RECOVERY_POLL_INTERVAL;
  }

  private synchronized void recordSpan(Lasting fault) {
    if (recovering.remove(fault)) {
      long now = System.nanoTime();
      fault.period().end(now);
      recorder.fault(fault.sinceNanos(), now, fault.effect().label());
    }
  }

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private void attempt(Step step, Task task) {
    try {
      task.run();
    } catch (IOException | RuntimeException e) {
      fail(step, Objects.requireNonNullElse(e.getMessage(), e.toString()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      fail(step, "It was interrupted.");
    }
  }

  private void fail(Step step, String sentence) {
    if (problems.putIfAbsent(step, sentence) == null) {
      progress.accept("step failed: " + describe(step, sentence));
    }
  }

  private static String describe(Step step, String problem) {
    return "line " + step.line() + ", " + step.action().text() + ": " + problem;
  }

  /** Lets no further step begin. Does not block. */
  void loadEnded() {
    loadEnded = true;
  }

  @Override
  public void finish() throws InterruptedException {
    loadEnded();
    starts.shutdown();
    if (!starts.awaitTermination(STEP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new CommandFailure("A step of the timeline does not end.", "Try again.");
    }
  }

  /** Ends the faults that still last. Call it after {@link #finish}. */
  synchronized void endFaults() {
    ends.shutdown();
    lasting.forEach(this::end);
  }

  /** Records the remaining faults, even if their processes never became ready. */
  synchronized void endRecoveries() {
    recovering.forEach(this::recordSpan);
  }

  /** Waits for the steps that continue in the background. The cluster must have recovered. */
  void confirm() {
    for (var step : steps) {
      var effect = performed.get(step);
      if (effect != null) {
        attempt(step, effect.confirmation()::await);
      }
    }
  }

  /**
   * Returns whether every step ran while the load sent requests. Otherwise the other checks prove
   * too little.
   */
  Check check() {
    var missed = new ArrayList<String>();
    for (var step : steps) {
      if (problems.containsKey(step) || !performed.containsKey(step)) {
        missed.add(describe(step, problems.getOrDefault(step, "The load ended before it.")));
      } else if (!Objects.requireNonNull(periods.get(step)).hadRequest()) {
        missed.add(describe(step, RequiredTraffic.of(step.action()).problem()));
      }
    }
    return Check.of(
        "timeline",
        "every step runs under load",
        missed.isEmpty() ? Figures.count(steps.size(), "step") + " ran" : String.join(" ", missed),
        missed.isEmpty());
  }

  @Override
  public void close() {
    loadEnded();
    recoveries.close();
    starts.shutdownNow();
    ends.shutdownNow();
  }
}
