package dev.stator.client.experiment.result.command;

import dev.stator.client.Guarded;
import dev.stator.client.experiment.result.ResultFile;
import dev.stator.client.experiment.result.report.RunReport;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code stator results show}. */
@Command(
    name = "show",
    mixinStandardHelpOptions = true,
    description = "Prints the report of a run.",
    footer = {
      "",
      "Exit codes: 0 if every check is met; 1 if not; 2 for an invalid file.",
      "",
      "Examples:",
      "  stator results show run.json --prices frankfurt.conf --report run.html"
    })
final class ShowCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "A results file.")
  private Path file = Path.of("");

  @Mixin private final ReportOptions options = new ReportOptions();

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var result = ResultFile.read(file);
      var report = new RunReport(result, options.prices());
      options.output(report.text(), report::html);
      return result.passed() ? 0 : 1;
    });
  }
}
