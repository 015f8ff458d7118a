package dev.stator.storage.bulkput;

import dev.stator.model.table.TableSchema;
import dev.stator.runtime.concurrent.Throttle;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits one task's write units per second. The units of a write are known only afterwards, so a
 * batch waits for an estimate first and for the rest later. Thread-safe.
 */
final class RateLimit {
  private static final int BATCHES_PER_SECOND = 10;

  private final @Nullable Throttle throttle;
  private final long batchUnitsMax;
  private final TableSchema table;

  /**
   * @param unitsPerSecond 0 for no limit
   */
  RateLimit(long unitsPerSecond, TableSchema table, Throttle.Clock clock) {
    this.table = table;
    this.throttle = unitsPerSecond == 0 ? null : new Throttle(() -> unitsPerSecond, clock);
    this.batchUnitsMax =
        Math.max(1, unitsPerSecond / BATCHES_PER_SECOND / (1 + table.indexes().size()));
  }

  /** Returns the least units of a put, or 0 if there is no limit. */
  long estimate(PendingPut put) {
    return throttle == null ? 0 : put.unitsMin(table);
  }

  /** Whether a batch with this sum of estimates must take no further put. */
  boolean isFull(long estimate) {
    return estimate >= batchUnitsMax;
  }

  /** Waits until the limit allows all earlier writes. */
  void awaitEarlierWrites() {
    pass(0);
  }

  private void pass(long units) {
    if (throttle != null) {
      throttle.pass(units);
    }
  }

  /** The units of one batch, which are charged once however often it is sent. Not thread-safe. */
  final class Charge {
    private long charged;
    private long used;

    /** Waits until the puts may be sent. */
    void beforeSending(List<PendingPut> puts) {
      long estimate = 0;
      for (var put : puts) {
        estimate += estimate(put);
      }
      chargeUpTo(used + estimate);
    }

    void addUsed(long units) {
      used += units;
      chargeUpTo(used);
    }

    private void chargeUpTo(long units) {
      if (units > charged) {
        pass(units - charged);
        charged = units;
      }
    }
  }
}
