package dev.stator.storage.heat;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.throughput.LimitSettings;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One of the equal hash ranges of a table or global index. It starts as one of DynamoDB's
 * partitions, and models DynamoDB's split for heat: a partition that keeps throttling is divided
 * where {@link SplitAdvisor} would divide it. Thread-safe.
 */
final class HashRange {
  /** Throttling that pauses for longer than this starts the split delay again. */
  private static final long THROTTLING_GAP_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  /** Splits are kept for this long after the last call. */
  private static final long SPLIT_IDLE_NANOS_MAX = TimeUnit.HOURS.toNanos(24);

  /** Two buckets with the most unpaid costs. */
  private static final int PARTITION_BYTES = 4 << 10;

  private static final class ModelPartition {
    final PartitionBucket reads;
    final PartitionBucket writes;
    @Nullable Throttling throttling;

    ModelPartition(long nowNanos) {
      reads = new PartitionBucket(false, nowNanos);
      writes = new PartitionBucket(true, nowNanos);
    }

    PartitionBucket bucket(boolean write) {
      return write ? writes : reads;
    }
  }

  /** A period in which a partition throttles reads or writes, and a sample of their keys. */
  private static final class Throttling {
    final boolean write;
    final LoadSampler sampler;
    final long startNanos;
    long lastNanos;

    Throttling(boolean write, LoadSampler sampler, long startNanos) {
      this.write = write;
      this.sampler = sampler;
      this.startNanos = startNanos;
      this.lastNanos = startNanos;
    }
  }

  private final Supplier<LoadSampler> newSampler;

  /** By the first key, as {@link #inTokenOrder} returns it. */
  private final NavigableMap<Bytes, ModelPartition> partitions = new TreeMap<>();

  private long usedNanos;

  HashRange(Supplier<LoadSampler> newSampler, long nowNanos) {
    this.newSampler = newSampler;
    this.usedNanos = nowNanos;
    partitions.put(Bytes.EMPTY, new ModelPartition(nowNanos));
  }

  synchronized boolean admits(
      Access access,
      boolean write,
      @Nullable Long transaction,
      LimitSettings settings,
      long nowNanos) {
    return partitionOf(access).bucket(write).admits(transaction, settings, nowNanos);
  }

  /** See {@link PartitionLimits#debit}. */
  synchronized double debit(
      Access access,
      boolean write,
      double units,
      @Nullable Long transaction,
      LimitSettings settings,
      long nowNanos) {
    usedNanos = nowNanos;
    var bucket = partitionOf(access).bucket(write);
    if (transaction != null) {
      bucket.remember(transaction);
    }
    bucket.debit(units, settings, nowNanos);
    return bucket.secondsOverLimit(settings, nowNanos);
  }

  /** Starts or continues a period of throttling. */
  synchronized void markThrottled(Access access, boolean write, long nowNanos) {
    var partition = partitionOf(access);
    if (partition.throttling == null) {
      partition.throttling = new Throttling(write, newSampler.get(), nowNanos);
    } else if (partition.throttling.write == write) {
      partition.throttling.lastNanos = nowNanos;
    }
  }

  /** Samples an access if its partition throttles. A scan moves on, so it is ignored. */
  synchronized void sample(Access access, boolean write, Sample.Kind kind, double count) {
    var throttling = partitionOf(access).throttling;
    if (throttling != null && throttling.write == write && access.shape() != Access.Shape.SCAN) {
      throttling.sampler.record(
          new Access(access.order(), inTokenOrder(access), access.shape()), kind, count);
    }
  }

  /** Ends the periods of throttling that are over, and splits for those that have lasted. */
  synchronized void splitForHeat(LimitSettings settings, boolean hasMemory, long nowNanos) {
    for (var start : List.copyOf(partitions.keySet())) {
      var partition = Objects.requireNonNull(partitions.get(start));
      var throttling = partition.throttling;
      if (throttling == null) {
        continue;
      }
      long nanos = throttling.lastNanos - throttling.startNanos;
      boolean lasted = nanos >= settings.splitDelay().toNanos();
      if (lasted && hasMemory) {
        var samples = throttling.sampler.drain(nanos / 1e9).samples();
        var range = new KeyRange(start, partitions.higherKey(start));
        var key = SplitAdvisor.advise(samples, range, 1, nanos / 1e9).splitKey();
        if (key != null) {
          partitions.put(start, new ModelPartition(nowNanos));
          partitions.put(key, new ModelPartition(nowNanos));
        }
      }
      if (lasted || nowNanos - throttling.lastNanos > THROTTLING_GAP_NANOS_MAX) {
        throttling.sampler.close();
        partition.throttling = null;
      }
    }
  }

  /** Whether a new instance can replace this one. */
  synchronized boolean isIdle(LimitSettings settings, long nowNanos) {
    long keptNanos = partitions.size() == 1 ? THROTTLING_GAP_NANOS_MAX : SPLIT_IDLE_NANOS_MAX;
    return nowNanos - usedNanos > keptNanos
        && partitions.values().stream()
            .allMatch(each ->
                each.throttling == null
                    && each.reads.isIdle(settings, nowNanos)
                    && each.writes.isIdle(settings, nowNanos));
  }

  synchronized long heapBytes() {
    return partitions.keySet().stream().mapToLong(key -> PARTITION_BYTES + key.length()).sum();
  }

  private ModelPartition partitionOf(Access access) {
    var key = partitions.size() == 1 ? Bytes.EMPTY : inTokenOrder(access);
    return Objects.requireNonNull(partitions.floorEntry(key)).getValue();
  }

  /** Gives a key the ID of the first slice, so that the keys of all slices sort by token. */
  private static Bytes inTokenOrder(Access access) {
    var key = access.key();
    return key.length() < Keyspace.FIXED_PREFIX
        ? Bytes.EMPTY
        : Bytes.wrap(ByteBuffer.wrap(key.toArray()).putInt(access.order().rows().id()).array());
  }
}
