package dev.stator.testing.soak;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/** {@code ./build soak --minutes}: runs the tasks that have gone longest without a pass. */
final class SoakRun {
  private static final Path REPORTS = Path.of("target/soak");

  private final SoakHistory history;
  private final String commit;
  private final InstantSource clock;
  private final Runner runner;

  interface Runner {
    SoakResult run(SoakTask task, BooleanSupplier timeIsUp)
        throws IOException, InterruptedException;
  }

  SoakRun(SoakHistory history, String commit, InstantSource clock, Runner runner) {
    this.history = history;
    this.commit = commit;
    this.clock = clock;
    this.runner = runner;
  }

  /** Takes SECONDS HISTORY COMMIT PATTERNS MODULE... The test JVMs get this JVM's options. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    var deadline =
        Instant.now().plusSeconds(Long.parseLong(arguments[0])).minus(WorkerProcess.STOP_TIMEOUT);
    Logger.getLogger("").setLevel(Level.WARNING); // JUnit logs hints while it discovers tests.
    var history = new SoakHistory(Path.of(arguments[1]));
    var tasks = new ArrayList<SoakTask>();
    // The chaos tests are in the last module, and should start a new history.
    for (var module : List.of(arguments).subList(4, arguments.length).reversed()) {
      tasks.addAll(SoakDiscovery.tasks(Path.of(module).toAbsolutePath(), arguments[3]));
    }
    var worker =
        new WorkerProcess(ManagementFactory.getRuntimeMXBean().getInputArguments(), REPORTS);
    Runtime.getRuntime().addShutdownHook(new Thread(worker::close));
    var run = new SoakRun(history, arguments[2], InstantSource.system(), worker::run);
    System.exit(summarize(run.run(tasks, deadline)) ? 0 : 1);
  }

  /** Returns the result of each task by name, in the order of the run. */
  Map<String, SoakResult> run(List<SoakTask> tasks, Instant deadline)
      throws IOException, InterruptedException {
    var oldestPassFirst =
        Comparator.comparing((SoakTask task) -> history.of(task).passed())
            .thenComparing(task -> !task.soakOnly());
    var results = new LinkedHashMap<String, SoakResult>();
    for (var task : tasks.stream().sorted(oldestPassFirst).toList()) {
      var left = Duration.between(clock.instant(), deadline);
      if (!left.isPositive()) {
        results.put(task.name(), SoakResult.NOT_REACHED);
      } else if (history.of(task).needs().compareTo(left) > 0) {
        results.put(task.name(), SoakResult.DEFERRED);
      } else {
        System.out.print("[" + left.toMinutes() + " min left] " + task.name() + ": ");
        results.put(task.name(), runTask(task, deadline));
      }
    }
    return results;
  }

  private SoakResult runTask(SoakTask task, Instant deadline)
      throws IOException, InterruptedException {
    var start = clock.instant();
    var result = runner.run(task, () -> !clock.instant().isBefore(deadline));
    var elapsed = Duration.between(start, clock.instant());
    System.out.println(result + " after " + elapsed.toSeconds() + " s");
    if (result == SoakResult.PASSED) {
      history.put(task, new SoakHistory.Entry(clock.instant(), commit, elapsed));
    } else if (result == SoakResult.INTERRUPTED) {
      // The margin keeps a task that is too long from using up every run of the same length.
      var last = history.of(task);
      var needs = elapsed.plus(elapsed.dividedBy(4));
      history.put(task, new SoakHistory.Entry(last.passed(), last.commit(), needs));
    }
    return result;
  }

  /** Returns whether the run has passed. */
  private static boolean summarize(Map<String, SoakResult> results) throws IOException {
    var lines = results.entrySet().stream().map(e -> e.getValue() + " " + e.getKey()).toList();
    var file = Files.write(Files.createDirectories(REPORTS).resolve("results.txt"), lines);
    lines.stream().filter(line -> line.matches("(FAILED|SKIPPED) .*")).forEach(System.out::println);
    for (var result : SoakResult.values()) {
      System.out.println(result + ": " + Collections.frequency(results.values(), result));
    }
    System.out.println("Each result is in " + file + ".");
    if (results.containsValue(SoakResult.FAILED)) {
      return false;
    }
    if (!results.containsValue(SoakResult.PASSED)) {
      System.out.println(
          results.isEmpty()
              ? "No class or @Soak method matches. Check --only."
              : "No test passed. Allow more minutes, or run again to continue with other tests.");
      return false;
    }
    return true;
  }
}
