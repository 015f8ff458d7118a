package dev.stator.testing.soak;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.function.BooleanSupplier;

/**
 * Runs tasks until a deadline, and records each result as soon as the task ends.
 *
 * <p>Tasks start in the given order, each on an idle runner. An isolated task waits until all
 * runners are idle, and the tasks after it wait until it has ended. Only the calling thread uses
 * the history.
 */
final class SoakRun {
  private final SoakHistory history;
  private final String release;
  private final String commit;
  private final InstantSource clock;
  private final int runnerCount;
  private final Deque<Runner> idle;
  private final CompletionService<Ended> running =
      new ExecutorCompletionService<>(task -> Thread.ofPlatform().daemon().start(task));
  private final Map<String, SoakResult> results = new LinkedHashMap<>();

  /**
   * Runs one task at a time. It is public because {@link SoakDiscovery} loads its fake with another
   * class loader.
   */
  public interface Runner {
    SoakResult run(SoakTask task, BooleanSupplier timeIsUp)
        throws IOException, InterruptedException;

    /** Stops the processes that earlier tasks have left running. Further tasks may follow. */
    default void stopProcesses() {}
  }

  private record Ended(
      SoakTask task, Runner runner, SoakResult result, Instant start, Instant end) {}

  SoakRun(
      SoakHistory history,
      String release,
      String commit,
      InstantSource clock,
      List<Runner> runners) {
    this.history = history;
    this.release = release;
    this.commit = commit;
    this.clock = clock;
    this.runnerCount = runners.size();
    this.idle = new ArrayDeque<>(runners);
  }

  /** The order of {@code ./build soak --minutes}. */
  List<SoakTask> oldestPassFirst(List<SoakTask> tasks) {
    var order =
        Comparator.comparing((SoakTask task) -> history.of(task).passed())
            .thenComparing(task -> !task.soakOnly());
    return tasks.stream().sorted(order).toList();
  }

  /** Returns the result of each task by name, in the given order. Call it only once. */
  Map<String, SoakResult> run(List<SoakTask> tasks, Instant deadline)
      throws IOException, InterruptedException {
    var start = clock.instant();
    for (var task : tasks) {
      if (task.isolated() && fits(task, deadline)) {
        awaitIdle(runnerCount);
        idle.forEach(Runner::stopProcesses);
      }
      results.put(task.name(), SoakResult.NOT_REACHED);
      if (fits(task, deadline)) {
        long minutes = Duration.between(start, clock.instant()).toMinutes();
        System.out.printf(
            "[%d/%d, %d min] Starting %s%n", results.size(), tasks.size(), minutes, task.name());
        start(task, deadline);
        awaitIdle(task.isolated() ? runnerCount : 1);
      } else if (clock.instant().isBefore(deadline)) {
        results.put(task.name(), SoakResult.DEFERRED);
      }
    }
    awaitIdle(runnerCount);
    return results;
  }

  private boolean fits(SoakTask task, Instant deadline) {
    var left = Duration.between(clock.instant(), deadline);
    return left.isPositive() && history.of(task).needs().compareTo(left) <= 0;
  }

  private void start(SoakTask task, Instant deadline) {
    var runner = idle.pop();
    var start = clock.instant();
    var _ =
        running.submit(() -> {
          SoakResult result;
          try {
            result = runner.run(task, () -> !clock.instant().isBefore(deadline));
          } catch (IOException e) {
            System.out.println("Cannot run " + task.name() + ": " + e);
            runner.stopProcesses();
            result = SoakResult.FAILED;
          }
          return new Ended(task, runner, result, start, clock.instant());
        });
  }

  /** Records the tasks that end until that many runners are idle. */
  private void awaitIdle(int count) throws IOException, InterruptedException {
    while (idle.size() < count) {
      try {
        var ended = running.take().get();
        record(ended.task(), ended.result(), ended.start(), ended.end());
        idle.push(ended.runner());
      } catch (ExecutionException e) {
        throw new IOException("Cannot run a task.", e);
      }
    }
  }

  private void record(SoakTask task, SoakResult result, Instant start, Instant end)
      throws IOException {
    var elapsed = Duration.between(start, end);
    var last = history.of(task);
    var latest = new SoakHistory.Latest(release, result, end);
    history.put(
        task,
        switch (result) {
          case PASSED -> new SoakHistory.Entry(end, commit, elapsed, latest);
          // The margin keeps a task that is too long from using up every run of the same length.
          case INTERRUPTED ->
              new SoakHistory.Entry(
                  last.passed(), last.commit(), elapsed.plus(elapsed.dividedBy(4)), latest);
          case FAILED, SKIPPED, DEFERRED, NOT_REACHED -> last.with(latest);
        });
    results.put(task.name(), result);
    System.out.println(result + " after " + elapsed.toSeconds() + " s: " + task.name());
  }
}
