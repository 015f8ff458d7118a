package dev.stator.storage.stream.feed;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps the backlogs of all replicas on a node from filling its disk. They have no limit until the
 * disk is nearly full. Then they must fit the spare space that is left, so that writes continue.
 */
final class NodeBacklogLimit {
  /** Ordinary rounds need this much, even on a full disk. */
  private static final long BUDGET_BYTES_MIN = 64 << 20;

  private NodeBacklogLimit() {}

  /**
   * Returns a limit for as few partitions as possible, or none if the backlogs fit.
   *
   * @param backlogs the size of each backlog that is not empty, by partition ID
   * @param spareDiskBytes how much more the node can store before it refuses writes
   * @param minimumDiskBytes the free space at which it does
   */
  static Map<Long, Long> limits(
      Map<Long, Long> backlogs, long spareDiskBytes, long minimumDiskBytes) {
    if (spareDiskBytes >= Math.max(BUDGET_BYTES_MIN, minimumDiskBytes)) {
      return Map.of();
    }
    long budget = budget(spareDiskBytes);
    long total = total(backlogs);
    var others = new HashMap<>(backlogs);
    var limits = new HashMap<Long, Long>();
    while (total > budget) {
      long largest = Collections.max(others.entrySet(), Map.Entry.comparingByValue()).getKey();
      // An equal share, not 0, so that the report of a lagging follower stops no healthy consumer.
      limits.put(largest, budget / others.size());
      total -= others.getOrDefault(largest, 0L);
      others.remove(largest);
    }
    return Map.copyOf(limits);
  }

  /** Whether the backlogs take over half of the room that they have before they are limited. */
  static boolean isNear(Map<Long, Long> backlogs, long spareDiskBytes, long minimumDiskBytes) {
    return total(backlogs) > budget(spareDiskBytes - minimumDiskBytes);
  }

  private static long budget(long bytes) {
    return Math.max(BUDGET_BYTES_MIN, bytes);
  }

  private static long total(Map<Long, Long> backlogs) {
    return backlogs.values().stream().mapToLong(Long::longValue).sum();
  }
}
