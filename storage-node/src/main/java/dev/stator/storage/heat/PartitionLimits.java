package dev.stator.storage.heat;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.heat.KeyPositions;
import dev.stator.model.key.Keyspace;
import dev.stator.runtime.memory.MemoryBudget;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One node's model of DynamoDB's partition limits. Thread-safe.
 *
 * <p>Each table and global index has as many equal {@linkplain HashRange hash ranges} as its
 * throughput implies ({@link PartitionCounts}). All replicas of the node share them, so the
 * cluster's own partitions do not change the result. The exception is a hash range whose keys have
 * leaders on several nodes: each node counts only its own calls.
 *
 * <p>With {@code capacity.physical-partitions}, each of the cluster's partitions has the limits
 * instead, and only the balancer splits it.
 */
final class PartitionLimits {
  private static final long BYTES_MAX = MemoryBudget.heapBytes() / 64;

  /**
   * @param id of a table or global index
   * @param count the number of its hash ranges, or 0 if {@code number} is a partition ID
   */
  private record RangeId(int id, int count, long number) {}

  private final Supplier<ClusterImage> map;
  private final LongSupplier nanoTime;
  private final Supplier<LoadSampler> newSampler;
  private final Map<RangeId, HashRange> ranges = new ConcurrentHashMap<>();
  private volatile PartitionCounts counts;

  /** Without memory, further ranges have no limit and none is split. */
  private volatile boolean hasMemory = true;

  PartitionLimits(
      Supplier<ClusterImage> map,
      LongSupplier nanoTime,
      InstantSource clock,
      Supplier<LoadSampler> newSampler) {
    this.map = map;
    this.nanoTime = nanoTime;
    this.newSampler = newSampler;
    this.counts = new PartitionCounts(clock);
  }

  /** Whether the limits of an access's table are enforced. */
  boolean isEnforced(Access access) {
    return counts().of(access.id()).enforced();
  }

  /**
   * @param partitionId of the replica that serves the access
   * @param transaction the attempt that the access belongs to, or null
   */
  boolean admits(long partitionId, Access access, boolean write, @Nullable Long transaction) {
    return range(partitionId, access)
        .admits(access, write, transaction, counts().settings(), nanoTime.getAsLong());
  }

  /**
   * Debits units, or refunds them if they are negative. Returns the seconds until calls are
   * admitted again, which are negative if they are now.
   *
   * @param transaction if not null, its further commands are admitted to the same partition
   */
  double debit(
      long partitionId, Access access, boolean write, double units, @Nullable Long transaction) {
    return range(partitionId, access)
        .debit(access, write, units, transaction, counts().settings(), nanoTime.getAsLong());
  }

  /** Records that the partition of an access is over its limit, which can lead to a split. */
  void markThrottled(long partitionId, Access access, boolean write) {
    if (!counts().settings().physicalPartitions()) {
      range(partitionId, access).markThrottled(access, write, nanoTime.getAsLong());
    }
  }

  /** Offers units or throttled calls for the choice of a split key. */
  void sample(long partitionId, Access access, boolean write, Sample.Kind kind, double count) {
    range(partitionId, access).sample(access, write, kind, count);
  }

  /** Splits the partitions that keep throttling, and frees the idle ones. Call it regularly. */
  void maintain() {
    var settings = counts().settings();
    long now = nanoTime.getAsLong();
    ranges.values().forEach(range -> range.splitForHeat(settings, hasMemory, now));
    ranges.values().removeIf(range -> range.isIdle(settings, now));
    hasMemory = ranges.values().stream().mapToLong(HashRange::heapBytes).sum() < BYTES_MAX;
  }

  @SuppressWarnings("ReferenceEquality")
  private PartitionCounts counts() {
    var known = counts;
    var latest = known.updated(map.get());
    if (latest != known) {
      counts = latest;
    }
    return latest;
  }

  private HashRange range(long partitionId, Access access) {
    var id = rangeId(partitionId, access);
    var range = ranges.get(id);
    if (range != null) {
      return range;
    }
    var created = new HashRange(newSampler, nanoTime.getAsLong());
    return hasMemory ? ranges.computeIfAbsent(id, _ -> created) : created;
  }

  private RangeId rangeId(long partitionId, Access access) {
    var current = counts();
    if (current.settings().physicalPartitions()) {
      return new RangeId(access.id(), 0, partitionId);
    }
    int count = current.of(access.id()).partitions();
    return new RangeId(access.id(), count, Math.unsignedMultiplyHigh(token(access), count));
  }

  /** A scan can start at the beginning of a slice, whose key has no token. */
  private static long token(Access access) {
    var key = access.key();
    if (key.length() >= Keyspace.FIXED_PREFIX) {
      // The first token of a scan's segment is rounded down.
      return Keyspace.token(key) + (access.shape() == Access.Shape.SCAN ? 1 : 0);
    }
    var slices = access.order().rows();
    return slices.count() == 1
        ? 0
        : Long.divideUnsigned(Long.MIN_VALUE, slices.count())
            * 2
            * KeyPositions.sliceOf(slices, key);
  }
}
