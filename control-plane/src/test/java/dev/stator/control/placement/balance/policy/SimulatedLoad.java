package dev.stator.control.placement.balance.policy;

import dev.stator.control.placement.balance.policy.model.KeyDistribution;
import dev.stator.control.placement.balance.policy.model.PartitionLoad;
import java.util.Random;

/** Measures simulated partitions: their background load, one hot range of keys, and noise. */
final class SimulatedLoad {
  private static final double NOISE = 0.2;
  private static final double WRITE_UNITS_OF_APPLY_THREAD = 5_000;

  private final Random random;
  private long hotStart;
  private long hotEnd = 1;
  private double hotWriteUnits;

  /** Whether the sampler recognises the hot range as increasing sort keys. */
  boolean increasing;

  /** The share of the time that each apply thread waits for a core. */
  double applyWait;

  double partitionLimit = Double.MAX_VALUE;

  SimulatedLoad(Random random) {
    this.random = random;
  }

  /** Spreads writes evenly over a range of keys, which stands for one table. */
  void setHotRange(long start, long keys, double writeUnits) {
    hotStart = start;
    hotEnd = start + keys;
    hotWriteUnits = writeUnits;
  }

  boolean isInHotRange(SimulatedPartition partition) {
    return hotWritesBelow(partition, partition.end) > 0;
  }

  /** Returns the accepted writes per second, without noise. */
  double writeUnits(SimulatedPartition partition) {
    return Math.min(partitionLimit, writesBelow(partition, partition.end));
  }

  private double hotWritesBelow(SimulatedPartition partition, long key) {
    long keys = Math.min(key, hotEnd) - Math.max(partition.start, hotStart);
    return hotWriteUnits * Math.max(0, keys) / (hotEnd - hotStart);
  }

  private double writesBelow(SimulatedPartition partition, long key) {
    double share = (double) (key - partition.start) / (partition.end - partition.start);
    return partition.writeUnits * share + hotWritesBelow(partition, key);
  }

  PartitionLoad measure(SimulatedPartition partition, int hotPartitions, int allPartitions) {
    double offered = writesBelow(partition, partition.end);
    double noisy = offered * noise();
    double accepted = Math.min(noisy, partitionLimit);
    KeyDistribution keys = null;
    if (isInHotRange(partition)) {
      long median = median(partition, offered);
      boolean oneKey = hotEnd - hotStart == 1;
      keys =
          new KeyDistribution(
              "hot",
              hotPartitions,
              SimulatedPartition.key(median),
              writesBelow(partition, median) / offered,
              oneKey || increasing ? "pk=" + hotStart : "",
              oneKey || increasing ? hotWriteUnits / offered : 0,
              increasing);
    } else if (offered + partition.readUnits > 0) {
      var middle = SimulatedPartition.key((partition.start + partition.end) / 2);
      keys = new KeyDistribution("background", allPartitions, middle, 0.5, "", 0, false);
    }
    return new PartitionLoad(
        partition.readUnits * noise(),
        accepted,
        noisy - accepted,
        Math.min(1, applyWait + accepted / WRITE_UNITS_OF_APPLY_THREAD),
        partition.bytes,
        keys);
  }

  private long median(SimulatedPartition partition, double offered) {
    long low = partition.start;
    long high = partition.end;
    while (high - low > 1) {
      long middle = (low + high) / 2;
      if (writesBelow(partition, middle) <= offered / 2) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private double noise() {
    return Math.max(0, random.nextGaussian(1, NOISE));
  }
}
