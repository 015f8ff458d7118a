package dev.stator.model.history;

import java.util.List;

/**
 * The records that changed on the leader after a cursor, in the order of their last change.
 *
 * @param next where to continue
 * @param more whether further changes are waiting
 * @param sinceMillis see {@link ClusterUsage#sinceMillis}
 * @param droppedMillis see {@link ClusterUsage#droppedMillis}
 * @param mapVersion the version of the leader's map; 0 from an earlier release
 */
public record HistoryPage(
    List<HistoryRecord> records,
    Cursor next,
    boolean more,
    long sinceMillis,
    long droppedMillis,
    long mapVersion) {
  /**
   * @param source identifies the process that numbered the changes. Any other starts from the
   *     beginning
   */
  public record Cursor(long source, long revision) {
    public static final Cursor START = new Cursor(0, 0);
  }

  public HistoryPage {
    records = List.copyOf(records);
  }
}
