package dev.stator.router.request.lag;

import dev.stator.model.cluster.TableRecord;
import dev.stator.router.request.table.TableStats;
import java.time.Duration;
import java.time.InstantSource;

/**
 * The item counts and sizes in table descriptions, which DynamoDB updates about every six hours.
 * Those of a new table are zero. Thread-safe.
 */
public final class ItemCounts {
  private static final Duration UPDATE_INTERVAL = Duration.ofHours(6);
  private static final long INDEX_BYTES = 400;

  private final InstantSource clock;
  private final ExpiringValues<TableStats> reported;

  ItemCounts(InstantSource clock) {
    this.clock = clock;
    this.reported =
        new ExpiringValues<>(
            clock,
            UPDATE_INTERVAL,
            stats -> INDEX_BYTES * (stats.localIndexes().size() + stats.indexesByName().size()));
  }

  /** Returns the counts of the last update, with the current progress of backfills. */
  public TableStats reported(TableRecord table, TableStats current) {
    var last = reported.get(table.account(), table.tableUuid());
    if (last != null) {
      return last.with(current.builds());
    }
    if (clock.millis() < table.createdMillis() + UPDATE_INTERVAL.toMillis()) {
      return TableStats.NONE.with(current.builds());
    }
    update(table, current);
    return current;
  }

  public void update(TableRecord table, TableStats current) {
    reported.put(table.account(), table.tableUuid(), current);
  }
}
