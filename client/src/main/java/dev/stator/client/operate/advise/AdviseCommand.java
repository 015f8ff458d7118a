package dev.stator.client.operate.advise;

import dev.stator.admin.advisor.AdviceScope;
import dev.stator.admin.advisor.AdvisorJson;
import dev.stator.admin.advisor.CostEstimate;
import dev.stator.admin.advisor.Findings;
import dev.stator.admin.advisor.MeasurementReader;
import dev.stator.admin.advisor.cost.PriceFile;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.TableArgument;
import dev.stator.client.operate.admin.ClusterAddress;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator advise [TABLE]}. */
@Command(
    name = "advise",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Finds problems in how tables are used, and estimates their cost on DynamoDB.",
      "It reports throttling, peaks above capacity, hot keys, items near the size limit, heavy scans"
          + " and unused indexes. By default it examines the latest load of the last hour. It waits"
          + " up to 6 seconds for the latest measurements. Findings do not change the exit code."
    },
    footer = {
      "",
      "Examples:",
      "  stator advise",
      "  stator advise Music --json",
      "  stator advise --from 10m --to 5m --scale 100",
      "  stator advise --print-prices > prices.conf",
      "  stator advise --prices prices.conf"
    })
public final class AdviseCommand implements Callable<Integer> {
  private static final int LIMIT_MAX = 100_000;

  @Parameters(
      paramLabel = "TABLE",
      arity = "0..1",
      description = TableArgument.HELP + " Default: all tables.")
  private @Nullable String table;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description =
          "Start of the period: "
              + TimeArgument.FORMS
              + " (default: the start of the latest load).")
  private @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "TIME",
      description = "End of the period (default: the end of the latest load).")
  private @Nullable String to;

  @Option(
      names = "--scale",
      paramLabel = "N",
      description =
          "Judge and price N times the measured load (default: the cluster setting capacity.scale).")
  private @Nullable Double scale;

  @Option(
      names = "--prices",
      paramLabel = "FILE",
      description = "Price file for the estimate (default: built-in list prices of us-east-1).")
  private @Nullable Path priceFile;

  @Option(
      names = "--print-prices",
      description = "Print the built-in price file and exit. This needs no cluster.")
  private boolean printPrices;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description =
          "List at most N findings and N tables (default: 20). Totals include all of them.")
  private int limit = 20;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Mixin private ClusterAddress cluster;

  @Override
  public Integer call() {
    return Guarded.run(printPrices ? this::printPrices : this::advise);
  }

  private int printPrices() {
    if (table != null || priceFile != null || json) {
      throw CommandFailure.usage(
          "--print-prices cannot be combined with a table, --prices or --json.",
          "See: stator advise --help");
    }
    System.out.print(PriceFile.builtInText());
    return 0;
  }

  private int advise() throws InterruptedException {
    if (limit < 1 || limit > LIMIT_MAX) {
      throw CommandFailure.usage(
          "--limit must be between 1 and " + LIMIT_MAX + ".", "See: stator advise --help");
    }
    var now = ZonedDateTime.now(ZoneId.systemDefault());
    var allTables =
        new AdviceScope(
            null,
            TimeArgument.parse("--from", from, now),
            TimeArgument.parse("--to", to, now),
            scale);
    var prices = PriceFile.read(priceFile);
    try (var admin = cluster.connect()) {
      var scope =
          allTables.withTable(table == null ? null : TableArgument.find(admin.image(), table));
      var reader = new MeasurementReader(admin);
      reader.awaitReports(scope);
      var measurements = reader.read(scope);
      var findings = Findings.of(measurements, limit);
      var cost = CostEstimate.of(measurements, prices, limit);
      System.out.print(
          json
              ? AdvisorJson.format(measurements, findings, cost, _ -> true)
              : AdviceText.format(measurements, findings, cost));
      return 0;
    }
  }
}
