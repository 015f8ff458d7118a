package dev.stator.storage.store.resources;

/**
 * The memory and disk limits of a node's stores.
 *
 * @param freeDiskBytesMin writes are rejected when less is free
 * @param freeDiskFractionMin writes are rejected when a smaller fraction of the disk is free, for
 *     example 0.05
 * @param snapshotBytesPerSecond the rate at which one snapshot is sent to another node
 * @param mergeBytesMax the largest partition that a merge copies through the log
 */
public record StoreLimits(
    StoreSizes stores,
    long freeDiskBytesMin,
    double freeDiskFractionMin,
    long snapshotBytesPerSecond,
    long mergeBytesMax) {
  private static final long MIB = 1024L * 1024;

  public static final long MERGE_BYTES_MAX = 256 * MIB;

  /** For a small node. */
  public static final StoreLimits DEFAULT = of(new StoreSizes(256 * MIB, 128 * MIB), 64 * MIB);

  public StoreLimits {
    if (freeDiskBytesMin < 0
        || freeDiskFractionMin < 0
        || freeDiskFractionMin >= 1
        || snapshotBytesPerSecond <= 0
        || mergeBytesMax < 0) {
      throw new IllegalArgumentException("Limits must not be negative, a fraction must be below 1");
    }
  }

  /** Limits for this machine's cores. */
  public StoreLimits(
      long blockCacheBytes,
      long memtablesBytes,
      long freeDiskBytesMin,
      double freeDiskFractionMin,
      long snapshotBytesPerSecond,
      long mergeBytesMax) {
    this(
        new StoreSizes(blockCacheBytes, memtablesBytes),
        freeDiskBytesMin,
        freeDiskFractionMin,
        snapshotBytesPerSecond,
        mergeBytesMax);
  }

  /** Returns limits with the defaults for free disk space and merges. */
  public static StoreLimits of(StoreSizes stores, long snapshotBytesPerSecond) {
    return new StoreLimits(stores, 2048 * MIB, 0.05, snapshotBytesPerSecond, MERGE_BYTES_MAX);
  }

  public StoreLimits withFreeDisk(long bytesMin, double fractionMin) {
    return new StoreLimits(stores, bytesMin, fractionMin, snapshotBytesPerSecond, mergeBytesMax);
  }
}
