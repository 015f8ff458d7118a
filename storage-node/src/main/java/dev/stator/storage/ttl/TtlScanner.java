package dev.stator.storage.ttl;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.write.Expiry;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreQuery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One pass of a leader over the items that were due when the pass started. It only builds commands:
 * apply decides whether an item is deleted. Used by one thread.
 */
public final class TtlScanner {
  // These bound the size of one command, and the memory and time that apply needs for it.
  private static final int KEY_BYTES_MAX = 128 << 10;
  private static final int ITEM_BYTES_MAX = LogCommand.ENTRY_ITEM_BYTES_MAX;

  private static final int DEFAULT_ITEMS = 64;

  private static final int BACKFILL_ROWS_MAX = 500;
  private static final int BACKFILL_BYTES_MAX = 1 << 20;

  private static final StoreQuery<List<Integer>> BACKFILLED_TABLES =
      new StoreQuery<>(store -> List.copyOf(TtlRows.backfills(store).keySet()));

  private final PartitionStateMachine state;
  private final TtlFeature feature;
  private final long clockMillis;
  private @Nullable StoredExpiry last;
  private long oldestSeconds;
  private boolean exhausted;

  public TtlScanner(PartitionStateMachine state) {
    this.state = state;
    this.feature = TtlFeature.of(state);
    this.clockMillis = state.deletionMillis();
    this.oldestSeconds = Expiry.newestDue(clockMillis);
  }

  /** Returns the next items that are due, or null if there are none. */
  public LogCommand.@Nullable Expire due() {
    return due(DEFAULT_ITEMS);
  }

  @SuppressWarnings("ThreadPriorityCheck") // Virtual threads are not preempted.
  LogCommand.@Nullable Expire due(int itemsMax) {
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
      long keyBytes = 0;
      long itemBytes = 0;
      while (items.size() < itemsMax && keyBytes < KEY_BYTES_MAX && itemBytes < ITEM_BYTES_MAX) {
        var next = cursor.next();
        exhausted = next == null;
        if (next == null) {
          break;
        }
        keyBytes += next.rowKey().length();
        itemBytes += storedBytes(store, next.rowKey());
        oldestSeconds = Math.min(oldestSeconds, next.seconds());
        last = next;
        items.add(new LogCommand.Expiring(next.rowKey(), next.seconds()));
        if (items.size() % DEFAULT_ITEMS == 0) {
          Thread.yield(); // Reads from the disk occupy the carrier thread.
        }
      }
      if (last == null) {
        nextExpiry.foundNothingDue(clockMillis, cursor.earliestLaterSeconds());
      }
    }
    return items.isEmpty() ? null : new LogCommand.Expire(items);
  }

  /** A damaged row must not end expiry unnoticed, so it is left for apply to report. */
  private static int storedBytes(PartitionStore store, Bytes rowKey) {
    try {
      return store.pointReads().length(rowKey, false);
    } catch (StoreException e) {
      return Limits.ITEM_BYTES_MAX;
    }
  }

  /** Whether the last command has the last items of this pass. */
  boolean isExhausted() {
    return exhausted;
  }

  /** Returns how long the oldest item found so far had been due, or zero if there is none. */
  Duration lag() {
    return Duration.ofSeconds(last == null ? 0 : Math.max(0, clockMillis / 1_000 - oldestSeconds));
  }

  /**
   * Returns the next step of a backfill, to be proposed alone, or null if all items are indexed.
   */
  public LogCommand.@Nullable ListExpiries backfillStep() {
    return backfillStep(BACKFILL_ROWS_MAX);
  }

  LogCommand.@Nullable ListExpiries backfillStep(int rows) {
    return BACKFILLED_TABLES.on(state.store()).stream()
        .filter(state.reader()::canReadItems)
        .findFirst()
        .map(tableId -> new LogCommand.ListExpiries(tableId, rows, BACKFILL_BYTES_MAX))
        .orElse(null);
  }
}
