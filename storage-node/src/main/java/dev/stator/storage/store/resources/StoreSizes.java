package dev.stator.storage.store.resources;

import dev.stator.model.cluster.ReplicasPerNode;

/**
 * The memory, threads and files of a node's stores.
 *
 * @param blockCacheBytes shared by all stores; the memtables are charged to it
 * @param memtablesBytes the memtables of all stores together
 * @param cores the cores that flushes and compactions are sized for
 * @param openFilesPerStore the table files that one store keeps open
 * @param replicasMax the node's replica limit. Each replica has one store
 */
public record StoreSizes(
    long blockCacheBytes, long memtablesBytes, int cores, int openFilesPerStore, int replicasMax) {
  private static final long MIB = 1 << 20;

  public StoreSizes {
    if (memtablesBytes < MIB || blockCacheBytes < memtablesBytes) {
      throw new IllegalArgumentException(
          "The block cache (%d bytes) must hold the memtables (%d bytes, at least 1 MiB)"
              .formatted(blockCacheBytes, memtablesBytes));
    }
  }

  /** Sizes for this machine's cores. */
  public StoreSizes(long blockCacheBytes, long memtablesBytes) {
    this(
        blockCacheBytes,
        memtablesBytes,
        Runtime.getRuntime().availableProcessors(),
        128,
        ReplicasPerNode.DEFAULT);
  }

  /** Gives the memtables half of a small cache and a quarter of a large one, at most 8 GiB. */
  public static StoreSizes of(
      long blockCacheBytes, int cores, int openFilesPerStore, int replicasMax) {
    long memtablesBytes =
        Math.min(blockCacheBytes / 2, Math.clamp(blockCacheBytes / 4, 256 * MIB, 8_192 * MIB));
    return new StoreSizes(blockCacheBytes, memtablesBytes, cores, openFilesPerStore, replicasMax);
  }

  /** The size at which one memtable is flushed even though the node has room for more. */
  public long memtableBytes() {
    return Math.clamp(memtablesBytes / 16 / MIB, 16, 64) * MIB;
  }

  /** Four shards for each core limit lock contention. Each must have room for many large items. */
  public int cacheShardBits() {
    long shards = Math.min(Math.max(16, 4L * cores), blockCacheBytes / (4 * MIB));
    return Integer.numberOfTrailingZeros(Integer.highestOneBit(Math.clamp(shards, 1, 256)));
  }

  public int flushThreads() {
    return Math.clamp(cores / 4, 1, 8);
  }

  public int compactionThreads() {
    return Math.clamp(cores / 2, 2, 16);
  }

  /** Limits flushes and compactions, so that they do not starve the Raft log's fsyncs. */
  public long backgroundBytesPerSecond() {
    return compactionThreads() * 128L * MIB;
  }

  public String describe() {
    return ("block cache %d MiB, cache shards %d, memtables %d MiB, flush threads %d,"
            + " compaction threads %d, compaction rate %d MiB/s, open files per replica %d")
        .formatted(
            blockCacheBytes / MIB,
            1 << cacheShardBits(),
            memtablesBytes / MIB,
            flushThreads(),
            compactionThreads(),
            backgroundBytesPerSecond() / MIB,
            openFilesPerStore);
  }
}
