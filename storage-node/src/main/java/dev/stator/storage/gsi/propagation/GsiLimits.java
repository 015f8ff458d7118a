package dev.stator.storage.gsi.propagation;

import dev.stator.storage.serving.LagBackpressure;
import java.time.Duration;

/**
 * The sizes and intervals of index propagation. The simulator lowers them, so that its few items
 * and short runs reach them.
 *
 * @param commandBytesMax the log accepts commands of 1 MiB, and no single row has half of that
 * @param reindexItemsMax the items in one step of a backfill
 * @param pollInterval how often a node looks for changes that a former leader left
 * @param recordInterval how often progress is recorded in the log
 * @param deferAfter changes are deferred when a batch has taken this long, and the lag has reached
 *     {@code deferLag}
 */
public record GsiLimits(
    int batchChangesMax,
    int commandBytesMax,
    int reindexItemsMax,
    Duration pollInterval,
    Duration recordInterval,
    Duration deferAfter,
    Duration deferLag) {
  public static final GsiLimits STANDARD =
      new GsiLimits(
          512,
          768 << 10,
          512,
          Duration.ofMillis(500),
          Duration.ofSeconds(1),
          Duration.ofMillis(200),
          Duration.ofMillis(LagBackpressure.LAG_THRESHOLD_MILLIS / 2));
}
