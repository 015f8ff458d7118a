package dev.stator.storage.store.prefetch;

import dev.stator.model.Bytes;

/**
 * Prefetches while a significant share of reads is slow. A mean would not work: one read whose
 * thread is preempted can take as long as a thousand others.
 */
final class SlowReadPolicy implements PrefetchPolicy {
  /** Several times as long as a read from the operating system's page cache. */
  private static final long SLOW_NANOS = 200_000;

  private static final int WINDOW_READS = 256;
  private static final int SLOW_READS_TO_START = 16;

  /** Lower, partly because each prefetched row is read a second time, from the cache. */
  private static final int SLOW_READS_TO_CONTINUE = 4;

  private int reads;
  private int slowReads;
  private volatile boolean active;

  @Override
  public boolean isActive() {
    return active;
  }

  @Override
  public synchronized void recordRead(Bytes key, long nanos) {
    if (nanos >= SLOW_NANOS && ++slowReads == SLOW_READS_TO_START) {
      active = true;
    }
    if (++reads == WINDOW_READS) {
      if (slowReads < SLOW_READS_TO_CONTINUE) {
        active = false;
      }
      reads = 0;
      slowReads = 0;
    }
  }

  @Override
  public void recordPrefetch(Bytes key, long nanos) {
    recordRead(key, nanos);
  }
}
