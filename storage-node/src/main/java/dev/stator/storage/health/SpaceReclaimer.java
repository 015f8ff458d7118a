package dev.stator.storage.health;

import dev.stator.model.key.KeyRange;
import dev.stator.runtime.text.Figures;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.PartitionStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts the deleted ranges of one row family. RocksDB would keep their files until later writes
 * cause a compaction, and a full disk allows no writes. Used by one thread.
 */
public final class SpaceReclaimer {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaimer.class);

  /** A smaller estimate may be only a block that the range shares with live rows. */
  private static final long RANGE_BYTES_MIN = 1 << 20;

  /** A reader's snapshot can keep a compaction from freeing anything. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

  private record Attempt(long remainingBytes, long atNanos) {}

  private final RowFamily family;
  private final KeyRange all;
  private final Map<Long, Attempt> attempts = new HashMap<>();

  /**
   * @param all the keys that the family can have
   */
  public SpaceReclaimer(RowFamily family, KeyRange all) {
    this.family = family;
    this.all = all;
  }

  /**
   * Compacts the ranges between the live ones, if they take enough space. Blocks.
   *
   * @param live disjoint ranges. An omission costs time, but deletes nothing
   * @return the estimated bytes that were freed
   */
  public long reclaim(long partitionId, PartitionStore store, List<KeyRange> live, long bytesMin) {
    long now = System.nanoTime();
    attempts.values().removeIf(attempt -> now - attempt.atNanos > RETRY_NANOS);
    var dead =
        gaps(live).stream()
            .filter(gap -> store.approximateFileBytes(family, gap) >= RANGE_BYTES_MIN)
            .toList();
    long bytes = bytes(store, dead);
    var last = attempts.get(partitionId);
    if (dead.isEmpty()
        || bytes < bytesMin
        || (last != null && bytes < last.remainingBytes + RANGE_BYTES_MIN)) {
      return 0;
    }
    try {
      store.compact(family, dead);
    } catch (StoreException e) {
      LOG.warn("The deleted rows of partition {} could not be compacted", partitionId, e);
    }
    long remaining = bytes(store, dead);
    attempts.put(partitionId, new Attempt(remaining, System.nanoTime()));
    long freed = Math.max(0, bytes - remaining);
    LOG.info(
        "Freed {} of deleted {} rows in partition {}", Figures.size(freed), family, partitionId);
    return freed;
  }

  /** Lets the next attempt run at once, because more rows can be freed than at the last. */
  void resetRetryDelay(long partitionId) {
    attempts.remove(partitionId);
  }

  private long bytes(PartitionStore store, List<KeyRange> ranges) {
    return ranges.stream().mapToLong(range -> store.approximateFileBytes(family, range)).sum();
  }

  private List<KeyRange> gaps(List<KeyRange> live) {
    var gaps = new ArrayList<>(List.of(all));
    for (var range : live.stream().sorted(Comparator.comparing(KeyRange::start)).toList()) {
      if (!gaps.isEmpty()) {
        gaps.addAll(gaps.removeLast().minus(range));
      }
    }
    return gaps;
  }
}
