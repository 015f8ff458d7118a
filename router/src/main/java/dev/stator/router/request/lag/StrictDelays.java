package dev.stator.router.request.lag;

import dev.stator.router.request.table.Tables;
import java.time.Duration;
import java.time.InstantSource;

/** The delays that one router simulates in strict mode. Thread-safe. */
public final class StrictDelays {
  /** The longest waiting period, which is that of a replica's source. */
  private static final Duration WAIT_MAX = Duration.ofHours(24);

  private final InstantSource clock;
  private final ItemHistory items;
  private final TableStatuses statuses;
  private final Tables tables;
  private final MetadataHistory metadata;
  private final ItemCounts counts;
  private final ExpiringValues<Long> endedMillis;

  public StrictDelays(Tables stored, InstantSource clock) {
    this.clock = clock;
    this.items = new ItemHistory(clock);
    this.statuses = new TableStatuses(stored, clock);
    this.tables = stored.withOverlay(statuses);
    this.metadata = new MetadataHistory(clock);
    this.counts = new ItemCounts(clock);
    this.endedMillis = new ExpiringValues<>(clock, WAIT_MAX, _ -> Long.BYTES);
  }

  public ItemHistory items() {
    return items;
  }

  public TableStatuses statuses() {
    return statuses;
  }

  /** Returns the tables, including those that still appear to be CREATING or DELETING. */
  public Tables tables() {
    return tables;
  }

  public MetadataHistory metadata() {
    return metadata;
  }

  public ItemCounts counts() {
    return counts;
  }

  /** Ends an account's current delays. The caller updates its {@link #counts}. */
  public void end(String account) {
    items.forgetAll(account);
    statuses.end(account);
    metadata.end(account);
    endedMillis.put(account, "", clock.millis());
  }

  /** Whether {@link #end} was called for the account at or after this time. */
  public boolean endedSince(String account, long millis) {
    Long ended = endedMillis.get(account, "");
    return ended != null && ended >= millis;
  }
}
