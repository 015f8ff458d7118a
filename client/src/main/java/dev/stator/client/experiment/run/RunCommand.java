package dev.stator.client.experiment.run;

import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.experiment.plan.Experiment;
import dev.stator.client.experiment.plan.ExperimentFile;
import dev.stator.client.experiment.result.ResultFile;
import dev.stator.client.experiment.yaml.YamlSource;
import dev.stator.client.support.cluster.StrictOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator experiment run}. */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    description = {
      "Starts a temporary cluster, runs a load while injecting faults, and checks the expectations.",
      "Writes report.html, report.json, results.json and the servers' logs."
    },
    footer = {
      "",
      "A small experiment file:",
      "  load:",
      "    bench: put --rate 200 --seconds 20     # or workload: FILE, or command: python3 app.py",
      "  timeline:",
      "    - {at: 5s, kill: leader, for: 5s}",
      "    - {at: 12s, fault: throttle, probability: 0.2, for: 4s}",
      "  expect:",
      "    lost: 0",
      "    longest-gap: 3s",
      "",
      "Exit codes: 0 if every expectation is met; 1 if one is missed or could not be measured; 2 for a mistake in the file.",
      "",
      "Examples:",
      "  stator experiment run leader-failover.yaml",
      "  stator experiment run orders.yaml --output build/chaos --json"
    })
final class RunCommand implements Callable<Integer> {
  private static final String HTML = "report.html";
  private static final String JSON = "report.json";
  private static final String RESULTS = "results.json";

  @Parameters(paramLabel = "FILE", description = "The experiment, in YAML.")
  private Path file = Path.of("");

  @Option(
      names = "--output",
      paramLabel = "DIR",
      description =
          "Directory for the results (default: experiment-results/NAME, for the file NAME.yaml).")
  private @Nullable Path output;

  @Option(
      names = "--json",
      description = "Print the report as JSON; progress goes to standard error.")
  private boolean json;

  @Mixin private final StrictOptions strict = new StrictOptions();

  /**
   * After Ctrl-C, the servers stop while this thread still runs. What it then sees is no result.
   */
  private volatile boolean interrupted;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var experiment = ExperimentFile.read(file);
      var rules = strict.rules(experiment.cluster().strict());
      Path directory = prepareOutput();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupted = true));
      try {
        return run(rules == null ? experiment : experiment.withStrict(rules), directory);
      } catch (IOException | RuntimeException e) {
        failIfInterrupted();
        throw e;
      }
    });
  }

  /** Deletes the reports of an earlier run, so that they cannot be taken for those of this one. */
  private Path prepareOutput() {
    Path directory =
        output != null ? output : Path.of("experiment-results", YamlSource.baseName(file));
    try {
      Files.createDirectories(directory);
      for (String name : List.of(HTML, JSON, RESULTS)) {
        Files.delete(Files.write(directory.resolve(name), new byte[0]));
      }
      return directory;
    } catch (IOException e) {
      throw CommandFailure.usage(
          "Cannot write the results to " + directory + ".",
          "Name a writable directory with --output.");
    }
  }

  private int run(Experiment experiment, Path directory) throws IOException, InterruptedException {
    ExperimentReport report;
    try (var run = new ExperimentRun(experiment, directory.resolve("logs"), this::progress)) {
      try {
        run.prepare();
        report = run.execute();
      } finally {
        failIfInterrupted();
        run.copyLogs();
      }
    }
    failIfInterrupted();
    Files.writeString(directory.resolve(JSON), report.json());
    Files.writeString(directory.resolve(HTML), report.html());
    ResultFile.write(directory.resolve(RESULTS), report.result());
    System.out.print(json ? report.json() : "\n" + report.text());
    progress("wrote " + directory.resolve(HTML) + ", " + JSON + " and " + RESULTS);
    return report.passed() ? 0 : 1;
  }

  private void failIfInterrupted() throws InterruptedException {
    if (interrupted) {
      throw new InterruptedException();
    }
  }

  private void progress(String line) {
    if (!interrupted) {
      System.err.println(line);
    }
  }
}
