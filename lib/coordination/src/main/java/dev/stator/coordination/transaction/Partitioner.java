package dev.stator.coordination.transaction;

import dev.stator.model.Bytes;

/** A process's view of the partitions. A wrong answer costs time, but is safe. */
public interface Partitioner {
  long partitionOf(Bytes key);

  /** Whether the last call to the key's partition found no leader. */
  default boolean isUnresponsive(Bytes key) {
    return false;
  }
}
