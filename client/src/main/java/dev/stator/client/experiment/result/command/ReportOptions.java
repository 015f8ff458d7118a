package dev.stator.client.experiment.result.command;

import dev.stator.admin.advisor.cost.PriceFile;
import dev.stator.admin.advisor.cost.Prices;
import dev.stator.client.experiment.timeline.ReportFile;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that all subcommands of {@code stator results} have. */
final class ReportOptions {
  @Option(
      names = "--report",
      paramLabel = "FILE.html",
      description = "Also write the report as a page with charts.")
  private @Nullable Path report;

  @Option(
      names = "--prices",
      paramLabel = "FILE",
      description = "Price file, as for 'stator advise' (default: the built-in prices).")
  private @Nullable Path prices;

  Prices prices() {
    return PriceFile.read(prices);
  }

  /** Prints the text, and writes the page if it is requested. */
  void output(String text, Supplier<String> html) {
    var file = report == null ? null : new ReportFile(report);
    System.out.print(text);
    if (file != null) {
      file.write(html.get());
      System.err.println("wrote " + file.path());
    }
  }
}
