package dev.stator.client.experiment.result.command;

import dev.stator.client.Guarded;
import dev.stator.client.experiment.result.ResultFile;
import dev.stator.client.experiment.result.report.Comparison;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code stator results compare}. */
@Command(
    name = "compare",
    mixinStandardHelpOptions = true,
    description = "Compares the throttling, load, latency and cost of two runs.",
    footer = {
      "",
      "Examples:",
      "  stator results compare before.json after.json --report change.html"
    })
final class CompareCommand implements Callable<Integer> {
  @Parameters(
      index = "0",
      paramLabel = "BEFORE",
      description = "The results file of the first run.")
  private Path before = Path.of("");

  @Parameters(
      index = "1",
      paramLabel = "AFTER",
      description = "The results file of the second run.")
  private Path after = Path.of("");

  @Mixin private final ReportOptions options = new ReportOptions();

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var comparison =
          new Comparison(ResultFile.read(before), ResultFile.read(after), options.prices());
      options.output(comparison.text(), comparison::html);
      return 0;
    });
  }
}
