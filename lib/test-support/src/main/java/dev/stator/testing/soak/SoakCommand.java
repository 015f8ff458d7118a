package dev.stator.testing.soak;

import dev.stator.testing.soak.Scenarios.State;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** The main class of {@code ./build scenarios} and {@code ./build soak --minutes}. */
final class SoakCommand {
  private static final int USAGE_ERROR = 2;
  private static final Path SOAK_REPORTS = Path.of("target/soak");
  private static final Path SCENARIO_REPORTS = Path.of("target/scenarios");

  private final Instant deadline;
  private final SoakHistory history;
  private final String release;
  private final String commit;
  private volatile boolean stopping;

  private SoakCommand(Instant deadline, SoakHistory history, String release, String commit) {
    this.deadline = deadline;
    this.history = history;
    this.release = release;
    this.commit = commit;
  }

  /**
   * Takes ACTION SECONDS HISTORY RELEASE COMMIT PATTERNS MODULE... The action is soak, scenarios,
   * list or reset. The test JVMs get this JVM's options. The system properties
   * stator.quickStart.testJvm and stator.quickStart.servers have the quick-start options.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    var deadline =
        Instant.now().plusSeconds(Long.parseLong(arguments[1])).minus(WorkerProcess.STOP_TIMEOUT);
    Logger.getLogger("").setLevel(Level.WARNING); // JUnit logs hints while it discovers tests.
    var history = new SoakHistory(Path.of(arguments[2]));
    var tasks = new ArrayList<SoakTask>();
    // The chaos tests are in the last module, and should start a new history.
    for (var module : List.of(arguments).subList(6, arguments.length).reversed()) {
      tasks.addAll(SoakDiscovery.tasks(Path.of(module).toAbsolutePath(), arguments[5]));
    }
    var command = new SoakCommand(deadline, history, arguments[3], arguments[4]);
    System.exit(
        arguments[0].equals("soak") ? command.soak(tasks) : command.scenarios(arguments[0], tasks));
  }

  private int scenarios(String action, List<SoakTask> tasks)
      throws IOException, InterruptedException {
    var selected = tasks.stream().filter(SoakTask::scenario).toList();
    if (selected.isEmpty()) {
      System.out.println("No scenario matches. See the names in ./build scenarios --list.");
      return USAGE_ERROR;
    }
    int parallelism = Scenarios.parallelism(Runtime.getRuntime().availableProcessors());
    var scenarios = new Scenarios(history, release, selected, parallelism);
    switch (action) {
      case "list" -> scenarios.list(State.values()).forEach(System.out::println);
      case "reset" -> scenarios.reset(Instant.now());
      case "scenarios" -> {
        System.out.println(scenarios.summary());
        var results = newRun(SCENARIO_REPORTS, parallelism).run(scenarios.remaining(), deadline);
        scenarios.list(State.FAILED, State.SKIPPED).forEach(System.out::println);
        int deferred = Collections.frequency(results.values(), SoakResult.DEFERRED);
        if (deferred > 0) {
          System.out.println(deferred + " scenarios need more time than was left.");
        }
      }
      default -> throw new IllegalArgumentException("Unknown action: " + action);
    }
    System.out.println(scenarios.summary());
    return action.equals("reset") ? 0 : scenarios.exitCode();
  }

  private int soak(List<SoakTask> tasks) throws IOException, InterruptedException {
    var run = newRun(SOAK_REPORTS, 1);
    return summarize(run.run(run.oldestPassFirst(tasks), deadline)) ? 0 : 1;
  }

  private SoakRun newRun(Path reports, int parallelism) {
    System.out.println("Each task's output is in " + reports + ".");
    var options = ManagementFactory.getRuntimeMXBean().getInputArguments();
    var quickStart =
        new WorkerProcess.QuickStart(
            System.getProperty("stator.quickStart.testJvm", ""),
            System.getProperty("stator.quickStart.servers", ""));
    var clock = InstantSource.system();
    var runners =
        Stream.generate(() -> runner(new WorkerProcess(options, quickStart, clock, reports)))
            .limit(parallelism)
            .toList();
    return new SoakRun(history, release, commit, clock, runners);
  }

  /** Each worker has its own shutdown hook, so that the workers stop at the same time. */
  private SoakRun.Runner runner(WorkerProcess worker) {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              stopping = true;
              worker.close();
            }));
    return new SoakRun.Runner() {
      @Override
      public SoakResult run(SoakTask task, BooleanSupplier timeIsUp)
          throws IOException, InterruptedException {
        exitIfStopping();
        var result = worker.run(task, timeIsUp);
        exitIfStopping();
        return result;
      }

      @Override
      public void stopProcesses() {
        worker.close();
      }
    };
  }

  /** A task that a signal has ended did not fail, so its result must not be recorded. */
  private void exitIfStopping() {
    if (stopping) {
      System.exit(1); // Waits for the shutdown, and never returns.
    }
  }

  /** Returns whether the run has passed. */
  private static boolean summarize(Map<String, SoakResult> results) throws IOException {
    var lines = results.entrySet().stream().map(e -> e.getValue() + " " + e.getKey()).toList();
    var file = Files.write(Files.createDirectories(SOAK_REPORTS).resolve("results.txt"), lines);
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
