package dev.stator.model.history;

import dev.stator.model.heat.HotKey;
import java.util.List;

/**
 * A period of the load history, and its hottest keys.
 *
 * @param span the period, limited to {@code kept}; empty if it lies outside
 * @param kept the time for which the history has the routers' reports
 * @param pendingMillis the time until the reports cover the requested end, or else the present
 * @param otherLoadShare the share of the kept load that lies outside the period, from 0 to 1
 * @param routerStopped whether a router sent its last report during the period
 * @param keyPeaks the highest rate of each key, hottest first
 */
public record LoadPeriod(
    TimeSpan span,
    TimeSpan kept,
    long pendingMillis,
    double otherLoadShare,
    boolean routerStopped,
    List<HotKey> keyPeaks) {

  /**
   * Selects a period. The load decides an end that is 0.
   *
   * @param tableId the table whose load and keys count, or 0 for all
   */
  public record Query(long fromMillis, long toMillis, int tableId) {}

  public LoadPeriod {
    keyPeaks = List.copyOf(keyPeaks);
  }
}
