package dev.stator.router.request.routing;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.fault.StoredFaults;
import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * This router's latest write to each partition of a table with global indexes, until the write is
 * known to have reached them. Thread-safe.
 */
final class PendingGsiWrites {
  /** If the indexes lag by more than this, reads stop waiting for them. */
  private static final long RETENTION_NANOS = Duration.ofSeconds(5).toNanos();

  private static final int TABLES_MAX = 10_000;

  /** A read does not wait for the writes to a table whose indexes are delayed by a fault. */
  final StoredFaults.Cache faults = new StoredFaults.Cache();

  private final Scheduler scheduler;
  private final Cache<Integer, Map<Long, Latest>> byTable =
      Caffeine.newBuilder()
          .expireAfterAccess(Duration.ofNanos(2 * RETENTION_NANOS))
          .maximumSize(TABLES_MAX)
          .build();

  /**
   * The latest write to a partition.
   *
   * @param range the partition's range when the write was acknowledged
   * @param atNanos from {@link System#nanoTime}
   */
  record Latest(long partitionId, KeyRange range, long version, long atNanos) {}

  PendingGsiWrites(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Records an acknowledged write. */
  void acknowledged(int tableId, PartitionRecord partition, long version) {
    var latest =
        new Latest(partition.partitionId(), partition.range(), version, scheduler.nanoTime());
    byTable
        .get(tableId, _ -> new ConcurrentHashMap<>())
        .merge(
            partition.partitionId(),
            latest,
            (before, now) -> before.version() > now.version() ? before : now);
  }

  /** The latest writes to the partitions of a table. */
  List<Latest> of(int tableId) {
    var writes = byTable.getIfPresent(tableId);
    if (writes == null) {
      return List.of();
    }
    writes.values().removeIf(latest -> scheduler.nanoTime() - latest.atNanos > RETENTION_NANOS);
    return List.copyOf(writes.values());
  }

  /** Records that this write and all earlier ones have reached the indexes. */
  void propagated(int tableId, Latest latest) {
    var writes = byTable.getIfPresent(tableId);
    if (writes != null) {
      writes.remove(latest.partitionId(), latest);
    }
  }
}
