package dev.stator.storage.serving;

import dev.stator.storage.partition.PartitionFeature;

/** The feature that knows since when the change feed has recorded each table. */
public interface FeedCoverage extends PartitionFeature {
  /**
   * Whether the feed has recorded a table without a gap since a version. A recovery or refill after
   * that version makes this false. Callable from any thread.
   */
  boolean hasRecordedSince(int tableId, long version);
}
