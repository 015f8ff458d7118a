package dev.stator.storage.partition;

import dev.stator.model.Bytes;

/** The feature that keeps the locks of transactions in memory. */
public interface LockUsage extends PartitionFeature {
  /** The memory of a partition's locks at which further prepares are throttled. */
  long BYTES_MAX = 4 << 20;

  /** Returns the memory that the lock of a row takes. */
  static long bytesOf(Bytes rowKey) {
    return rowKey.length() + 192L;
  }

  /** Returns the memory that the partition's locks take. Callable from any thread. */
  long lockBytes();
}
