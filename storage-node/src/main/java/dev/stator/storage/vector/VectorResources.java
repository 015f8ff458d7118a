package dev.stator.storage.vector;

import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.serving.ReadPool;
import dev.stator.storage.vector.index.BlockCache;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads, memory and counters that the vector indexes of a node share. No thread starts before
 * the first index. Thread-safe.
 *
 * <p>Open indexes and decrypted blocks each take up to an eighth of the memory account. Graph
 * builds fill it to three quarters, and the rest is left for queued keys.
 */
final class VectorResources implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(VectorResources.class);

  /** An estimate of the heap that an open index takes between updates. */
  private static final int OPEN_INDEX_BYTES = 96 << 10;

  /** Each open index maps about 30 files, and Linux allows a process 65,530 mappings. */
  private static final int OPEN_INDEXES_MAX = 512;

  final MemoryAccount memory;
  final BackgroundPacer pacer;
  final ReadPool searchers;
  final Semaphore largeScans = new Semaphore(1);
  final LongAdder searches = new LongAdder();
  final LongAdder written = new LongAdder();
  final LongAdder slowedWrites = new LongAdder();
  final LongAdder overflows = new LongAdder();
  final LongAdder failures = new LongAdder();
  final LongAdder rebuilds = new LongAdder();

  private final LongSupplier spareDiskBytes;
  private final BooleanSupplier diskExhausted;
  private final Set<LocalIndex> indexes = ConcurrentHashMap.newKeySet();
  private final AtomicInteger openIndexes = new AtomicInteger();
  private final int openIndexesMax;
  private final ScheduledThreadPoolExecutor openers;
  private final ScheduledThreadPoolExecutor updaters;
  private final ScheduledThreadPoolExecutor builders;
  private final BackgroundLoop maintenance =
      new BackgroundLoop("vector-maintenance", this::maintain);
  private @Nullable BlockCache blocks;
  private boolean started;
  private boolean closed;

  VectorResources(
      MemoryAccount memory,
      LongSupplier spareDiskBytes,
      BooleanSupplier diskExhausted,
      BackgroundPacer pacer) {
    int cores = Runtime.getRuntime().availableProcessors();
    this.memory = memory;
    this.pacer = pacer;
    this.spareDiskBytes = spareDiskBytes;
    this.diskExhausted = diskExhausted;
    this.openIndexesMax =
        Math.clamp(memory.limitBytes() / 8 / OPEN_INDEX_BYTES, 1, OPEN_INDEXES_MAX);
    this.openers = pool("vector-open-", Math.clamp(cores / 4, 2, 8));
    this.updaters = pool("vector-update-", Math.clamp(cores / 4, 2, 8));
    this.builders = pool("vector-build-", Math.clamp(cores / 2, 1, 16));
    this.searchers = ReadPool.start("vector-search-", Math.max(2, cores));
  }

  private static ScheduledThreadPoolExecutor pool(String name, int threads) {
    var pool =
        new ScheduledThreadPoolExecutor(
            threads,
            Thread.ofPlatform().name(name, 0).daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());
    pool.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return pool;
  }

  /** Returns false if the node is closing. */
  synchronized boolean register(LocalIndex index) {
    if (closed) {
      return false;
    }
    if (!started) {
      started = true;
      maintenance.start();
    }
    return indexes.add(index);
  }

  void unregister(LocalIndex index) {
    indexes.remove(index);
  }

  Collection<LocalIndex> indexes() {
    return indexes;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The task logs its failure.
  void update(Runnable task, long delayNanos) {
    updaters.schedule(logged(task), delayNanos, TimeUnit.NANOSECONDS);
  }

  void open(Runnable task) {
    openers.execute(logged(task));
  }

  void build(Runnable task) {
    builders.execute(logged(task));
  }

  private static Runnable logged(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        UnexpectedExceptions.check("vector-index", e);
        LOG.error("A task of a vector index has failed", e);
      }
    };
  }

  synchronized BlockCache blocks() {
    if (blocks == null) {
      blocks = new BlockCache(memory.limitBytes() / 8);
      memory.charge(memory.limitBytes() / 8);
    }
    return blocks;
  }

  long spareDiskBytes() {
    return spareDiskBytes.getAsLong();
  }

  boolean diskExhausted() {
    return diskExhausted.getAsBoolean();
  }

  /** The thread that exceeds the limit closes other indexes, which slows further opening. */
  void filesOpened() {
    memory.charge(OPEN_INDEX_BYTES);
    if (openIndexes.incrementAndGet() > openIndexesMax) {
      evictLeastRecentlyUsed();
    }
  }

  void filesClosed() {
    openIndexes.decrementAndGet();
    memory.release(OPEN_INDEX_BYTES);
  }

  private void evictLeastRecentlyUsed() {
    record Use(LocalIndex index, long nanos) {}
    var open =
        indexes.stream()
            .filter(index -> index.files() != null)
            .map(index -> new Use(index, index.usedNanos()))
            .sorted(Comparator.comparingLong(Use::nanos))
            .iterator();
    while (open.hasNext() && openIndexes.get() > openIndexesMax) {
      open.next().index.evict();
    }
  }

  private Duration maintain() {
    // An index that was busy when another one opened has stayed open. This comes first, because
    // maintenance starts the builder of each open index, which makes it busy again.
    if (openIndexes.get() > openIndexesMax) {
      evictLeastRecentlyUsed();
    }
    indexes.forEach(LocalIndex::maintain);
    return Duration.ofSeconds(1);
  }

  /** Closes the indexes first, because an interrupt would damage a write in progress. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    indexes.forEach(LocalIndex::close);
    maintenance.close();
    openers.shutdown();
    updaters.shutdown();
    builders.shutdown();
    searchers.close();
    synchronized (this) {
      if (blocks != null) {
        blocks = null;
        memory.release(memory.limitBytes() / 8);
      }
    }
  }
}
