package dev.stator.client.data.migrate;

import dev.stator.client.CommandFailure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

/** The options that say what a run of {@code stator migrate} does. */
final class MigrationOptions {
  private static final int WORKERS_MAX = 64;
  private static final long ON_DEMAND_READ_RATE = 1_000;

  @Option(
      names = "--enable-stream",
      description =
          "Enable a NEW_IMAGE stream on the source if it has no stream. Only this option and --reverse change the source.")
  boolean enableStream;

  @Option(
      names = "--cut-over",
      description =
          "Finish: apply the remaining changes, compare the tables, and enable TTL if the source has it.")
  boolean cutOver;

  @Option(
      names = "--keep-way-back",
      description =
          "With --cut-over or --scan-only: prepare for --reverse. Enables a NEW_IMAGE stream on the target if it has no stream.")
  boolean keepWayBack;

  @Option(
      names = "--reverse",
      description =
          "After --keep-way-back: apply the new table's changes to the old table. Keep the addresses and names as they were. With --cut-over, return to the old table.")
  boolean reverse;

  @Option(
      names = "--scan-only",
      description = "Copy and finish without a stream. Nothing may write to the source meanwhile.")
  boolean scanOnly;

  @Option(
      names = "--compare-only",
      description = "Only compare the tables. Changes nothing, and needs no state file.")
  boolean compareOnly;

  @Option(names = "--no-compare", description = "Finish without comparing the tables.")
  boolean noCompare;

  @Option(
      names = "--read-rate",
      paramLabel = "UNITS",
      description =
          "Read units per second to use at the source. Default: a quarter of its provisioned capacity, or 1000 for an on-demand table.")
  @Nullable Long readRate;

  @Option(
      names = "--workers",
      paramLabel = "N",
      description = "Scan segments, and shards read in parallel. Default: ${DEFAULT-VALUE}.")
  int workers = 8;

  @Option(
      names = "--quiet-period",
      paramLabel = "SECONDS",
      description =
          "How long the stream must be without writes for the cut-over. Default: ${DEFAULT-VALUE}.")
  int quietSeconds = 5;

  void validate() {
    require(
        workers >= 1 && workers <= WORKERS_MAX, "--workers must be from 1 to " + WORKERS_MAX + ".");
    require(readRate == null || readRate >= 1, "--read-rate must be at least 1.");
    require(quietSeconds >= 0, "--quiet-period must not be negative.");
    require(
        !(scanOnly && enableStream), "--scan-only uses no stream, so it excludes --enable-stream.");
    require(
        !compareOnly || !(scanOnly || cutOver || enableStream || noCompare),
        "--compare-only excludes --scan-only, --cut-over, --enable-stream and --no-compare.");
    require(
        !keepWayBack || cutOver || scanOnly, "--keep-way-back needs --cut-over or --scan-only.");
    require(
        !reverse || !(keepWayBack || scanOnly),
        "--reverse excludes --keep-way-back and --scan-only. To keep the old table current, also omit --cut-over.");
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw CommandFailure.usage(problem, "See: stator migrate --help");
    }
  }

  long readRateFor(TableDescription source) {
    if (readRate != null) {
      return readRate;
    }
    return TargetTable.isProvisioned(source)
        ? Math.max(1, source.provisionedThroughput().readCapacityUnits() / 4)
        : ON_DEMAND_READ_RATE;
  }
}
