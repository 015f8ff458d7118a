package dev.stator.model.history;

import java.util.Map;

/**
 * The usage of all tables and indexes. One that is absent has served nothing. Times are in
 * milliseconds since 1970, by the clock of the control plane's leader.
 *
 * @param sinceMillis when measurement began; the start of the totals
 * @param recentSinceMillis the start of the recent usage: that of the requested period, or else 50
 *     to 60 minutes ago, or {@code sinceMillis} if that is later
 * @param untilMillis the end of the totals
 * @param droppedMillis when usage was last lost or discarded to stay within a memory limit, or 0.
 *     The counts of a period that includes this time can be too low
 * @param estimated whether some usage of the requested period is a share of a ten-minute sum
 */
public record ClusterUsage(
    long sinceMillis,
    long recentSinceMillis,
    long untilMillis,
    long droppedMillis,
    boolean estimated,
    Map<UsageKey, Periods> byKey) {

  /**
   * The usage of one table or index in the recent period, and since measurement began.
   *
   * @param addedMillis when this global index was added to its table; 0 if it was created with the
   *     table or before measurement began
   */
  public record Periods(Usage recent, Usage total, long addedMillis) {
    public static final Periods NONE = new Periods(Usage.NONE, Usage.NONE);

    public Periods(Usage recent, Usage total) {
      this(recent, total, 0);
    }
  }

  public ClusterUsage {
    byKey = Map.copyOf(byKey);
  }

  /**
   * @param index the name of a local or global index, or empty for the table
   */
  public Periods of(int tableId, String index) {
    return byKey.getOrDefault(new UsageKey(tableId, index), Periods.NONE);
  }
}
