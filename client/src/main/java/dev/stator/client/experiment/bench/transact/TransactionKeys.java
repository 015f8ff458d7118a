package dev.stator.client.experiment.bench.transact;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.bench.transact.TransactionSettings.Placement;
import java.util.Arrays;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Chooses the items of each transaction. Every key belongs to one worker, and a worker runs one
 * transaction at a time, so transactions conflict only on the one shared key. Thread-safe.
 */
public final class TransactionKeys {
  private final TransactionSettings settings;
  private final int workerCount;

  /** The keys of each partition. The first key of the first partition is the shared one. */
  private final int[][] keys;

  /**
   * @param partitionOfKey the partition ID of each key from 0 to {@code keyCount - 1}
   */
  public TransactionKeys(
      TransactionSettings settings,
      int keyCount,
      int workerCount,
      LongUnaryOperator partitionOfKey) {
    this.settings = settings;
    this.workerCount = workerCount;
    var byPartition = new TreeMap<Long, IntStream.Builder>();
    for (int key = 0; key < keyCount; key++) {
      byPartition
          .computeIfAbsent(partitionOfKey.applyAsLong(key), id -> IntStream.builder())
          .add(key);
    }
    this.keys =
        byPartition.values().stream().map(each -> each.build().toArray()).toArray(int[][]::new);
    if (settings.placement() == Placement.SPREAD && settings.items() > 1 && keys.length == 1) {
      throw CommandFailure.usage(
          "The table has one partition, so items cannot be spread.",
          "Use a new table with --partitions, or use --placement single.");
    }
    int needed = Math.ceilDiv(settings.items(), partitionsPerTransaction());
    if (Arrays.stream(keys).anyMatch(partition -> keysPerWorker(partition) < needed)) {
      throw CommandFailure.usage(
          "Each connection needs " + needed + " keys of its own in each partition.",
          "Increase --keys.");
    }
  }

  private int keysPerWorker(int[] partition) {
    return (partition.length - 1) / workerCount;
  }

  public TransactionSettings settings() {
    return settings;
  }

  /** Has no meaning for {@link Placement#ANY}. */
  public int partitionsPerTransaction() {
    return settings.placement() == Placement.SPREAD ? Math.min(settings.items(), keys.length) : 1;
  }

  /** Fills {@code chosen} with the distinct keys of the worker's next transaction. */
  public void choose(int worker, RandomGenerator random, long[] chosen) {
    boolean contended = random.nextDouble(100) < settings.contentionPercent();
    int firstPartition = contended ? 0 : random.nextInt(keys.length);
    int partitions = partitionsPerTransaction();
    for (int part = 0; part < partitions; part++) {
      int[] partition = keys[(firstPartition + part) % keys.length];
      int slots = keysPerWorker(partition);
      int slot = random.nextInt(slots);
      for (int item = part; item < chosen.length; item += partitions) {
        chosen[item] = partition[1 + slot * workerCount + worker];
        slot = (slot + 1) % slots;
      }
    }
    if (contended) {
      chosen[0] = keys[0][0];
    }
  }
}
