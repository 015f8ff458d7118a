package dev.stator.model.history;

import dev.stator.model.Bytes;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyLoad;
import dev.stator.model.heat.NodeProcess;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One piece of the history. The control plane's leader creates and replaces records, and the other
 * members copy them. Times are in milliseconds since 1970, by the leader's clock.
 */
public sealed interface HistoryRecord {
  /** The traffic of all routers during one step, and the provisioned capacity of all tables. */
  record TrafficStep(
      long startMillis, Traffic traffic, long provisionedReadUnits, long provisionedWriteUnits)
      implements HistoryRecord {}

  /** The mean load by key during one column of the heat map. */
  record HeatFrame(long startMillis, long lengthMillis, KeyLoad load) implements HistoryRecord {}

  /**
   * A split, which created the right partition, or a merge, which removed it.
   *
   * @param key the first bytes of the right partition's start key
   */
  record BoundaryChange(long millis, boolean split, long leftId, long rightId, Bytes key)
      implements HistoryRecord {}

  /**
   * The usage of a table or index during one period.
   *
   * @param startMillis the start of the period, or {@link #TOTAL}
   */
  record UsagePeriod(UsageKey key, long startMillis, Usage usage) implements HistoryRecord {
    /** The period since measurement began. */
    public static final long TOTAL = 0;
  }

  /** The usage of the busiest tables and indexes during one step, without peaks. */
  record UsageStep(long startMillis, Map<UsageKey, Usage> byKey) implements HistoryRecord {

    public UsageStep {
      byKey = Map.copyOf(byKey);
    }
  }

  /** The highest rates of the hottest keys during one step. */
  record KeyPeakStep(long startMillis, List<HotKey> keys) implements HistoryRecord {

    public KeyPeakStep {
      keys = List.copyOf(keys);
    }
  }

  /** When a global index was added to an existing table. */
  record IndexAdded(UsageKey key, long millis) implements HistoryRecord {}

  /** The last report of a router that the history includes, and when it arrived. */
  record RouterCursor(String routerId, long sequence, long millis) implements HistoryRecord {}

  /** The traffic of a table or index during one step. A step without traffic has no record. */
  record TableStep(UsageKey key, long startMillis, long lengthMillis, Traffic traffic)
      implements HistoryRecord {}

  /** When the traffic of some table was last discarded to stay within a memory limit. */
  record TableStepsDropped(long millis) implements HistoryRecord {}

  /**
   * The load of a storage node during one step.
   *
   * @param samples how many measurements the sums include
   * @param sums by the name of the series
   */
  record NodeStep(String nodeId, long startMillis, int samples, Map<String, Double> sums)
      implements HistoryRecord {
    public NodeStep {
      sums = Map.copyOf(sums);
    }
  }

  /**
   * What the leader last knew about a storage node. A new leader reports only what differs from it.
   *
   * @param downSinceMillis 0 while the node is up
   * @param process null if the node has not described it
   */
  record NodeStatus(String nodeId, long downSinceMillis, @Nullable NodeProcess process)
      implements HistoryRecord {}

  /** An entry of the timeline. */
  record Event(ClusterEvent event) implements HistoryRecord {}
}
