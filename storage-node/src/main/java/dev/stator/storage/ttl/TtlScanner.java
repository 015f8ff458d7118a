package dev.stator.storage.ttl;

import dev.stator.model.write.Expiry;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.partition.PartitionStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * One pass of a leader over the items that were due when the pass started. It only builds commands:
 * apply decides whether an item is deleted. Used by one thread.
 */
public final class TtlScanner {
  /** The limits of one command. They are small, so that other commands do not wait long for it. */
  private static final int ITEMS_MAX = 64;

  private static final int BACKFILL_ROWS_MAX = 500;
  private static final int BACKFILL_BYTES_MAX = 1 << 20;

  private final PartitionStateMachine state;
  private final TtlFeature feature;
  private final long clockMillis;
  private @Nullable StoredExpiry last;
  private long oldestSeconds;

  public TtlScanner(PartitionStateMachine state) {
    this.state = state;
    this.feature = TtlFeature.of(state);
    this.clockMillis = state.deletionMillis();
    this.oldestSeconds = Expiry.newestDue(clockMillis);
  }

  /** Returns the next items that are due, or null if there are none. */
  public LogCommand.@Nullable Expire due() {
    // In this order, a bound is never set from a store that a snapshot has replaced.
    var nextExpiry = feature.nextExpiry();
    var store = state.store();
    if (last == null && !nextExpiry.beginScan(clockMillis, state.applied().index())) {
      return null;
    }
    var items = new ArrayList<LogCommand.Expiring>();
    try (var cursor =
        new ExpiryCursor(
            store, last, Expiry.oldestDue(clockMillis), Expiry.newestDue(clockMillis))) {
      cursor.postpone(sliceId -> !state.reader().canReadItems(state.reader().ownerId(sliceId)));
      for (StoredExpiry next; items.size() < ITEMS_MAX && (next = cursor.next()) != null; ) {
        oldestSeconds = Math.min(oldestSeconds, next.seconds());
        last = next;
        items.add(new LogCommand.Expiring(next.rowKey(), next.seconds()));
      }
      if (last == null) {
        nextExpiry.foundNothingDue(clockMillis, cursor.earliestLaterSeconds());
      }
    }
    return items.isEmpty() ? null : new LogCommand.Expire(items);
  }

  /** Returns how long the oldest item found so far had been due, or zero if there is none. */
  Duration lag() {
    return Duration.ofSeconds(last == null ? 0 : Math.max(0, clockMillis / 1_000 - oldestSeconds));
  }

  /**
   * Returns the next step of a backfill, to be proposed alone, or null if all items are indexed.
   */
  public LogCommand.@Nullable ListExpiries backfillStep() {
    return TtlRows.backfills(state.store()).keySet().stream()
        .filter(state.reader()::canReadItems)
        .findFirst()
        .map(tableId -> new LogCommand.ListExpiries(tableId, BACKFILL_ROWS_MAX, BACKFILL_BYTES_MAX))
        .orElse(null);
  }
}
