package dev.stator.client.experiment.bench.transact;

import dev.stator.client.CommandFailure;
import java.util.Locale;

/**
 * The validated settings of the transact workload.
 *
 * @param items per transaction
 * @param contentionPercent the share of transactions that include the one shared item
 */
public record TransactionSettings(
    int items, Placement placement, double contentionPercent, TokenPlacement tokens) {
  /** Which partition holds a transaction's token. */
  public enum TokenPlacement {
    /** That of the first item. */
    SAME,
    /** Not that of the first item. */
    OTHER,
    ANY
  }

  /** Which partitions hold the items of one transaction. */
  public enum Placement {
    /** As many different partitions as possible. */
    SPREAD,
    /** One partition. */
    SINGLE,
    /** Any partitions. This needs no cluster map, so it works with any server. */
    ANY
  }

  public TransactionSettings {
    if (tokens != TokenPlacement.ANY && placement == Placement.ANY) {
      throw CommandFailure.usage(
          "--token-placement needs the partitions of the items.", "Use --placement single.");
    }
    if (items < 1 || items > 100) {
      throw CommandFailure.usage("--items must be between 1 and 100.", "See: stator bench --help");
    }
    if (!(contentionPercent >= 0 && contentionPercent <= 100)) {
      throw CommandFailure.usage(
          "--contention must be between 0 and 100.", "See: stator bench --help");
    }
  }

  public String placementName() {
    return placement.name().toLowerCase(Locale.ROOT);
  }
}
