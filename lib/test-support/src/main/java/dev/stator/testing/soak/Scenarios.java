package dev.stator.testing.soak;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;

/**
 * The selected scenarios, and which of them a release still needs.
 *
 * <p>A pass counts for the release in which it was recorded, at every later commit, until it is
 * reset. The results of other releases do not count.
 */
final class Scenarios {
  static final int ALL_PASSED = 0;
  static final int FAILED_OR_SKIPPED = 1;
  static final int SOME_OUTSTANDING = 3;

  /** Shorter scenarios keep their order, in which neighbours share a JVM and its clusters. */
  private static final Duration LONG = Duration.ofMinutes(2);

  enum State {
    PASSED,
    /** The scenario has not run to its end for this release, or it was reset. */
    OUTSTANDING,
    SKIPPED,
    FAILED
  }

  private final SoakHistory history;
  private final String release;
  private final List<SoakTask> tasks;
  private final int parallelism;

  Scenarios(SoakHistory history, String release, List<SoakTask> tasks, int parallelism) {
    this.history = history;
    this.release = release;
    this.tasks = tasks;
    this.parallelism = parallelism;
  }

  /** Returns how many scenarios run at a time. The integration tier has the same maximum. */
  static int parallelism(int cores) {
    return Math.min(cores, 3);
  }

  State state(SoakTask task) {
    var latest = history.of(task).latest();
    if (!latest.release().equals(release)) {
      return State.OUTSTANDING;
    }
    return switch (latest.result()) {
      case PASSED -> State.PASSED;
      case FAILED -> State.FAILED;
      case SKIPPED -> State.SKIPPED;
      case INTERRUPTED, DEFERRED, NOT_REACHED -> State.OUTSTANDING;
    };
  }

  /**
   * Returns the scenarios to run. Failures come last, so that they cannot use up every run. Within
   * each state, the isolated scenarios follow the others, and the longest come first. The runners
   * therefore wait for each other only once, and briefly.
   */
  List<SoakTask> remaining() {
    return tasks.stream()
        .filter(task -> state(task) != State.PASSED)
        .sorted(
            Comparator.comparing(this::state)
                .thenComparing(SoakTask::isolated)
                .thenComparing(this::durationIfLong, Comparator.reverseOrder()))
        .toList();
  }

  private Duration durationIfLong(SoakTask task) {
    var needs = history.of(task).needs();
    return needs.compareTo(LONG) < 0 ? Duration.ZERO : needs;
  }

  /** Makes the scenarios outstanding, and keeps the commit and duration of their last pass. */
  void reset(Instant now) throws IOException {
    var notRun = new SoakHistory.Latest(release, SoakResult.NOT_REACHED, now);
    for (var task : tasks) {
      if (state(task) != State.OUTSTANDING) {
        history.put(task, history.of(task).with(notRun));
      }
    }
  }

  /** Returns a line for each scenario in one of the states. */
  List<String> list(State... states) {
    return remaining().stream()
        .filter(task -> List.of(states).contains(state(task)))
        .map(this::describe)
        .toList();
  }

  private String describe(SoakTask task) {
    var entry = history.of(task);
    var line = state(task) + " " + task.name();
    return entry.passed().equals(Instant.EPOCH)
        ? line
        : line + " (" + entry.needs().toSeconds() + " s, last passed at " + entry.commit() + ")";
  }

  String summary() {
    var totals =
        "Release %s: %d of %d scenarios passed in %d min, %d failed, %d skipped, %d outstanding."
            .formatted(
                release,
                count(State.PASSED),
                tasks.size(),
                minutes(tasks.stream().filter(task -> state(task) == State.PASSED).toList()),
                count(State.FAILED),
                count(State.SKIPPED),
                count(State.OUTSTANDING));
    var remaining = remaining();
    if (remaining.isEmpty()) {
      return totals;
    }
    long unknown = remaining.stream().filter(task -> history.of(task).needs().isZero()).count();
    return totals
        + "\nThe rest needs about %d min, plus %d scenarios without a recorded duration."
            .formatted(minutes(remaining), unknown);
  }

  int exitCode() {
    if (count(State.FAILED) + count(State.SKIPPED) > 0) {
      return FAILED_OR_SKIPPED;
    }
    return count(State.OUTSTANDING) > 0 ? SOME_OUTSTANDING : ALL_PASSED;
  }

  private long count(State state) {
    return tasks.stream().filter(task -> state(task) == state).count();
  }

  /** Estimates the duration of a run of these scenarios. */
  private long minutes(List<SoakTask> selected) {
    var isolated = seconds(selected, /* isolated= */ true);
    var others = seconds(selected, /* isolated= */ false);
    return (isolated.getSum() + Math.max(others.getSum() / parallelism, others.getMax())) / 60;
  }

  private LongSummaryStatistics seconds(List<SoakTask> selected, boolean isolated) {
    return selected.stream()
        .filter(task -> task.isolated() == isolated)
        .mapToLong(task -> history.of(task).needs().toSeconds())
        .summaryStatistics();
  }
}
