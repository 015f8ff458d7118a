package dev.stator.client.experiment.bench.transact;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.bench.transact.TransactionSettings.Placement;
import dev.stator.client.experiment.bench.transact.TransactionSettings.TokenPlacement;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code stator bench} that apply only to the transact workload. */
public final class TransactOptions {
  @Option(
      names = "--placement",
      paramLabel = "NAME",
      description =
          "Where a transaction's items are: spread over different partitions, on a single partition, or on any partitions, which also works with other servers (default: spread).")
  private @Nullable String placement;

  @Option(
      names = "--token-placement",
      paramLabel = "NAME",
      description =
          "The partition of a transaction's token, compared with that of its first item: same, other or any (default: any). For open clusters only.")
  private @Nullable String tokenPlacement;

  @Option(
      names = "--contention",
      paramLabel = "PERCENT",
      description =
          "Share of transactions that include one shared item (default: 0, so no two conflict).")
  private @Nullable Double contention;

  /** Returns null for other workloads. */
  public @Nullable TransactionSettings settings(boolean isTransactWorkload, int items) {
    if (isTransactWorkload) {
      return new TransactionSettings(
          items, placement(), contention == null ? 0 : contention, tokenPlacement());
    }
    if (placement != null || tokenPlacement != null || contention != null) {
      throw CommandFailure.usage(
          "--placement, --token-placement and --contention apply only to transactions.",
          "Use: stator bench transact");
    }
    return null;
  }

  private TokenPlacement tokenPlacement() {
    try {
      return tokenPlacement == null
          ? TokenPlacement.ANY
          : TokenPlacement.valueOf(tokenPlacement.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(
          "Unknown token placement '" + tokenPlacement + "'.", "Use same, other or any.");
    }
  }

  private Placement placement() {
    try {
      return placement == null
          ? Placement.SPREAD
          : Placement.valueOf(placement.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(
          "Unknown placement '" + placement + "'.", "Use spread, single or any.");
    }
  }
}
