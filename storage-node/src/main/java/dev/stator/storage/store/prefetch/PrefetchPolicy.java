package dev.stator.storage.store.prefetch;

import dev.stator.model.Bytes;

/** Decides from the reads of one store whether prefetching is worth its CPU. Thread-safe. */
public interface PrefetchPolicy {
  boolean isActive();

  /** Records a read by a command that is being applied. */
  void recordRead(Bytes key, long nanos);

  /** Records a read by a prefetch. */
  void recordPrefetch(Bytes key, long nanos);
}
