package dev.stator.client.experiment.result.command;

import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.experiment.result.ResultFile;
import dev.stator.client.experiment.result.RunResult;
import dev.stator.client.experiment.result.report.RunReport;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator results merge}. */
@Command(
    name = "merge",
    mixinStandardHelpOptions = true,
    description =
        "Adds the results of generators that shared a run, and checks the expectations on the sum.",
    footer = {
      "",
      "Exit codes: 0 if every check is met; 1 if not; 2 for an invalid or missing file, or files of different runs.",
      "",
      "Examples:",
      "  stator results merge host1.json host2.json --results run.json --report run.html"
    })
final class MergeCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "FILE",
      arity = "2..*",
      description = "The results file of each generator.")
  private List<Path> files = List.of();

  @Option(names = "--results", paramLabel = "FILE.json", description = "Write the merged results.")
  private @Nullable Path output;

  @Mixin private final ReportOptions options = new ReportOptions();

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var merged = ResultFile.read(files.getFirst());
      for (var file : files.subList(1, files.size())) {
        merged = merge(merged, file);
      }
      if (merged.info().isPartial()) {
        throw CommandFailure.usage(
            "The files hold "
                + merged.info().generators().size()
                + " of "
                + merged.info().sharedBy()
                + " generators.",
            "Name one file for each generator of the run.");
      }
      var report = new RunReport(merged, options.prices());
      options.output(report.text(), report::html);
      if (output != null) {
        ResultFile.write(output, merged);
      }
      return merged.passed() ? 0 : 1;
    });
  }

  private static RunResult merge(RunResult merged, Path file) {
    var other = ResultFile.read(file);
    try {
      return merged.merge(other);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(
          "Cannot merge " + file + ": " + e.getMessage() + ".",
          "Name one file for each generator of a run. For separate runs, use 'stator results compare'.");
    }
  }
}
