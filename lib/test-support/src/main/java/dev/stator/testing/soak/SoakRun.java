package dev.stator.testing.soak;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Runs tasks until a deadline, and records each result as soon as the task ends. */
final class SoakRun {
  private final SoakHistory history;
  private final String release;
  private final String commit;
  private final InstantSource clock;
  private final Runner runner;

  interface Runner {
    SoakResult run(SoakTask task, BooleanSupplier timeIsUp)
        throws IOException, InterruptedException;
  }

  SoakRun(SoakHistory history, String release, String commit, InstantSource clock, Runner runner) {
    this.history = history;
    this.release = release;
    this.commit = commit;
    this.clock = clock;
    this.runner = runner;
  }

  /** The order of {@code ./build soak --minutes}. */
  List<SoakTask> oldestPassFirst(List<SoakTask> tasks) {
    var order =
        Comparator.comparing((SoakTask task) -> history.of(task).passed())
            .thenComparing(task -> !task.soakOnly());
    return tasks.stream().sorted(order).toList();
  }

  /** Returns the result of each task by name, in the order of the run. */
  Map<String, SoakResult> run(List<SoakTask> tasks, Instant deadline)
      throws IOException, InterruptedException {
    var start = clock.instant();
    var results = new LinkedHashMap<String, SoakResult>();
    for (var task : tasks) {
      var left = Duration.between(clock.instant(), deadline);
      if (!left.isPositive()) {
        results.put(task.name(), SoakResult.NOT_REACHED);
      } else if (history.of(task).needs().compareTo(left) > 0) {
        results.put(task.name(), SoakResult.DEFERRED);
      } else {
        long minutes = Duration.between(start, clock.instant()).toMinutes();
        System.out.printf(
            "[%d/%d, %d min] %s: ", results.size() + 1, tasks.size(), minutes, task.name());
        results.put(task.name(), runTask(task, deadline));
      }
    }
    return results;
  }

  private SoakResult runTask(SoakTask task, Instant deadline)
      throws IOException, InterruptedException {
    var start = clock.instant();
    var result = runner.run(task, () -> !clock.instant().isBefore(deadline));
    var end = clock.instant();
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
    System.out.println(result + " after " + elapsed.toSeconds() + " s");
    return result;
  }
}
