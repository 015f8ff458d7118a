package dev.stator.storage.heat;

import dev.stator.model.heat.IndexThrottle;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.table.TableSchema;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The tables whose writes this node throttles, because a partition of one of their global indexes
 * is over its limit. Thread-safe.
 *
 * <p>The rejections are counted for the index's partition, because that is the cause.
 */
final class IndexBackpressure {
  private record Pause(long partitionId, IndexThrottle cause, long untilNanos) {}

  private final LongSupplier nanoTime;
  private final Supplier<LoadSampler> newSampler;
  private final Map<Integer, Pause> byTable = new ConcurrentHashMap<>();
  private final Map<Long, LoadSampler> rejections = new ConcurrentHashMap<>();
  private final LongAdder rejected = new LongAdder();

  IndexBackpressure(LongSupplier nanoTime, Supplier<LoadSampler> newSampler) {
    this.nanoTime = nanoTime;
    this.newSampler = newSampler;
  }

  void pause(long partitionId, IndexThrottle cause) {
    var pause =
        new Pause(
            partitionId,
            cause,
            nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(cause.millis()));
    byTable.merge(
        cause.tableId(), pause, (old, _) -> old.untilNanos - pause.untilNanos > 0 ? old : pause);
  }

  boolean isPaused(int tableId) {
    var pause = byTable.get(tableId);
    return pause != null && pause.untilNanos - nanoTime.getAsLong() > 0;
  }

  /**
   * Counts the rejection of a write to a paused table. Returns the index's ID, or 0 if it is gone.
   */
  int reject(TableSchema table) {
    var pause = byTable.get(table.tableId());
    var index = pause == null ? null : table.globalIndex(pause.cause.indexId());
    if (pause == null || index == null) {
      return 0;
    }
    var access = new Access(ItemOrder.of(table, index), pause.cause.rowKey(), Access.Shape.ITEM);
    rejections
        .computeIfAbsent(pause.partitionId, _ -> newSampler.get())
        .record(access, Sample.Kind.THROTTLED_WRITE, 1);
    rejected.increment();
    return index.id();
  }

  /** Returns the number of rejections since the node started. */
  long rejected() {
    return rejected.sum();
  }

  /** Ends a window, and returns its rejections by the ID of the index's partition. */
  Map<Long, LoadWindow> drain(double seconds) {
    long now = nanoTime.getAsLong();
    byTable.values().removeIf(pause -> now - pause.untilNanos > 0);
    var windows = new HashMap<Long, LoadWindow>();
    rejections.forEach((partitionId, sampler) -> {
      var window = sampler.drain(seconds);
      if (window.counts().throttled() > 0) {
        windows.put(partitionId, window);
      } else {
        rejections.remove(partitionId);
        sampler.close();
      }
    });
    return windows;
  }
}
