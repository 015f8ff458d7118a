package dev.stator.storage.store.prefetch;

import dev.stator.model.Bytes;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToIntFunction;

/**
 * Reads rows of one store in parallel, so that apply finds them in the block cache. The values and
 * any read errors are discarded, and apply reads each row itself. Its results therefore do not
 * depend on what was prefetched (INV-2).
 *
 * <p>Used by the apply thread only, unless a method says otherwise.
 */
public final class RowPrefetcher {
  static final int PARALLEL_READS_MAX = 32;

  /** A prefetch stops here, because more rows could evict its first ones from the cache. */
  static final long BYTES_MAX = 16 << 20;

  /** The estimated part of a cached block that belongs to other rows. */
  private static final int ROW_OVERHEAD_BYTES = 4 << 10;

  private final Executor pool;
  private final ToIntFunction<Bytes> loader;
  private PrefetchPolicy policy = new SlowReadPolicy();
  private volatile long applyThreadId;

  /**
   * @param pool may discard tasks
   * @param loader reads a row into the cache, and returns its length
   */
  public RowPrefetcher(Executor pool, ToIntFunction<Bytes> loader) {
    this.pool = pool;
    this.loader = loader;
  }

  /** Creates a node's pool. It has no queue, and no threads while nothing is prefetched. */
  public static ExecutorService newPool(int cores) {
    return new ThreadPoolExecutor(
        0,
        Math.clamp(cores / 2, 2, 8) * PARALLEL_READS_MAX,
        10,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        Thread.ofPlatform().name("row-prefetch-", 0).daemon().factory(),
        new ThreadPoolExecutor.DiscardPolicy());
  }

  public void setPolicy(PrefetchPolicy policy) {
    this.policy = policy;
  }

  /** Whether apply should call {@link #prefetch}. */
  public boolean isActive() {
    return policy.isActive();
  }

  /** Measures the calling thread's reads until {@link #endEntry}. */
  public void beginEntry() {
    applyThreadId = Thread.currentThread().threadId();
  }

  public void endEntry() {
    applyThreadId = 0;
  }

  /** Returns the start time for {@link #endRead}. Callable from any thread. */
  public long beginRead() {
    return isApplying() ? System.nanoTime() : 0;
  }

  /** Callable from any thread. */
  public void endRead(Bytes key, long startNanos) {
    if (isApplying()) {
      policy.recordRead(key, System.nanoTime() - startNanos);
    }
  }

  private boolean isApplying() {
    return Thread.currentThread().threadId() == applyThreadId;
  }

  /** Returns when the rows are read. The caller reads too, so it never waits for a free thread. */
  public void prefetch(Collection<Bytes> keys) {
    if (keys.isEmpty()) {
      return;
    }
    var reads = new Reads(List.copyOf(keys));
    for (int i = 1; i < Math.min(keys.size(), PARALLEL_READS_MAX) && reads.hasNext(); i++) {
      pool.execute(reads);
    }
    reads.run();
    reads.finished.acquireUninterruptibly();
  }

  /** The reads of one prefetch. Each thread takes the next key until none is left. */
  private final class Reads implements Runnable {
    private final List<Bytes> keys;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger finishedKeys = new AtomicInteger();
    private final Semaphore finished = new Semaphore(0);

    Reads(List<Bytes> keys) {
      this.keys = keys;
    }

    boolean hasNext() {
      return next.get() < keys.size();
    }

    @Override
    public void run() {
      for (int i = next.getAndIncrement(); i < keys.size(); i = next.getAndIncrement()) {
        try {
          read(keys.get(i));
        } finally {
          if (finishedKeys.incrementAndGet() == keys.size()) {
            finished.release();
          }
        }
      }
    }

    private void read(Bytes key) {
      if (bytes.get() < BYTES_MAX) {
        long startNanos = System.nanoTime();
        bytes.addAndGet(loader.applyAsInt(key) + (long) ROW_OVERHEAD_BYTES);
        policy.recordPrefetch(key, System.nanoTime() - startNanos);
      }
    }
  }
}
