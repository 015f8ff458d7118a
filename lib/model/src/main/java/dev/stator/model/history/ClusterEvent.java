package dev.stator.model.history;

import dev.stator.model.cluster.TableRecord;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the cluster's timeline. It never contains a key or value of an item. Equal events are
 * the same event, so members that derive one from the same log entry keep it once.
 *
 * @param millis since 1970, by the control plane's clock
 * @param logIndex the control plane's log entry that caused it, or 0
 * @param text one or two sentences for an operator. Only a finding can name a table other than
 *     {@code table}
 * @param nodes the IDs of the storage nodes that it concerns
 * @param partitionId the partition that it concerns, or 0
 * @param findingId equal for the start and the end of a health finding, and otherwise empty. The
 *     end has the level INFO
 */
public record ClusterEvent(
    long millis,
    long logIndex,
    Category category,
    Level level,
    String text,
    List<String> nodes,
    long partitionId,
    @Nullable Table table,
    String findingId) {
  public static final Comparator<ClusterEvent> OLDEST_FIRST =
      Comparator.comparingLong(ClusterEvent::millis).thenComparingLong(ClusterEvent::logIndex);

  private static final int TEXT_CHARS_MAX = 800;

  /** The part of the cluster that an event concerns. */
  public enum Category {
    NODES,
    CONTROL_PLANE,
    PARTITIONS,
    TABLES,
    BACKUPS,
    SETTINGS,
    UPGRADES,
    HEALTH
  }

  public enum Level {
    INFO,
    WARNING,
    ERROR
  }

  /**
   * @param id 0 if no table had this name at the time
   */
  public record Table(int id, String account, String region, String name) {
    public static Table of(TableRecord table) {
      return new Table(table.schema().tableId(), table.account(), table.region(), table.name());
    }
  }

  public ClusterEvent {
    text = text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX));
    nodes = List.copyOf(nodes);
  }

  /** Returns an event that has no time and no subject yet. */
  public static ClusterEvent of(Category category, Level level, String text) {
    return new ClusterEvent(0, 0, category, level, text, List.of(), 0, null, "");
  }

  /** Like {@link #of}, for an event that needs no attention. */
  public static ClusterEvent info(Category category, String text) {
    return of(category, Level.INFO, text);
  }

  public ClusterEvent at(long millis, long logIndex) {
    return new ClusterEvent(
        millis, logIndex, category, level, text, nodes, partitionId, table, findingId);
  }

  public ClusterEvent withNodes(List<String> nodes) {
    return new ClusterEvent(
        millis, logIndex, category, level, text, nodes, partitionId, table, findingId);
  }

  public ClusterEvent withPartition(long partitionId) {
    return new ClusterEvent(
        millis, logIndex, category, level, text, nodes, partitionId, table, findingId);
  }

  public ClusterEvent withTable(@Nullable Table table) {
    return new ClusterEvent(
        millis, logIndex, category, level, text, nodes, partitionId, table, findingId);
  }

  public ClusterEvent withFindingId(String findingId) {
    return new ClusterEvent(
        millis, logIndex, category, level, text, nodes, partitionId, table, findingId);
  }

  /** Estimates the heap that the event retains. */
  public long heapBytes() {
    return 128
        + 2L * (text.length() + findingId.length())
        + 64L * nodes.size()
        + (table == null ? 0 : 192 + table.name.length());
  }
}
