package dev.stator.storage.store;

import dev.stator.storage.row.ValueCodec;
import dev.stator.storage.store.prefetch.RowPrefetcher;
import dev.stator.storage.store.resources.NativeLibrary;
import dev.stator.storage.store.resources.StoreSizes;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.rocksdb.Cache;
import org.rocksdb.Env;
import org.rocksdb.LRUCache;
import org.rocksdb.Priority;
import org.rocksdb.RateLimiter;
import org.rocksdb.WriteBufferManager;

/**
 * The resources that all stores of a node share: the block cache, write buffer memory, background
 * threads and a disk rate limit.
 */
public final class StoreResources implements AutoCloseable {
  /** The part of the cache in which data blocks cannot displace index and filter blocks. */
  private static final double HIGH_PRIORITY_RATIO = 0.5;

  private final StoreSizes sizes;
  private final Cache blockCache;
  private final WriteBufferManager writeBuffers;
  private final MemtableBudget memtables;
  private final RateLimiter rateLimiter;
  private final Env env;
  private final ValueCodec codec;
  private final ExecutorService prefetchPool;

  private StoreResources(StoreSizes sizes, ValueCodec codec) {
    this.codec = codec;
    this.sizes = sizes;
    this.prefetchPool = RowPrefetcher.newPool(sizes.cores());
    this.blockCache =
        new LRUCache(
            sizes.blockCacheBytes(),
            sizes.cacheShardBits(),
            /* strictCapacityLimit= */ false,
            HIGH_PRIORITY_RATIO);
    this.writeBuffers = new WriteBufferManager(sizes.memtablesBytes(), blockCache);
    this.memtables = new MemtableBudget(sizes.memtablesBytes());
    this.rateLimiter = new RateLimiter(sizes.backgroundBytesPerSecond());
    this.env = Env.getDefault();
    env.setBackgroundThreads(sizes.flushThreads(), Priority.HIGH);
    env.setBackgroundThreads(sizes.compactionThreads(), Priority.LOW);
  }

  /** Opens the resources. Every store that uses them must be closed before they are. */
  public static StoreResources open(StoreSizes sizes) {
    return open(sizes, ValueCodec.PLAIN);
  }

  /** Opens the resources for stores whose values pass through {@code codec}. */
  public static StoreResources open(StoreSizes sizes, ValueCodec codec) {
    NativeLibrary.load();
    return new StoreResources(sizes, codec);
  }

  /** Opens resources for this machine's cores. */
  public static StoreResources open(long blockCacheBytes, long memtablesBytes) {
    return open(new StoreSizes(blockCacheBytes, memtablesBytes));
  }

  public ValueCodec codec() {
    return codec;
  }

  StoreSizes sizes() {
    return sizes;
  }

  MemtableBudget memtables() {
    return memtables;
  }

  Executor prefetchPool() {
    return prefetchPool;
  }

  Cache blockCache() {
    return blockCache;
  }

  WriteBufferManager writeBuffers() {
    return writeBuffers;
  }

  RateLimiter rateLimiter() {
    return rateLimiter;
  }

  Env env() {
    return env;
  }

  /** Returns the bytes of cached blocks and write buffers. */
  public long blockCacheBytesUsed() {
    return blockCache instanceof LRUCache lru ? lru.getUsage() : 0;
  }

  @Override
  public void close() {
    prefetchPool.shutdown();
    memtables.close();
    rateLimiter.close();
    writeBuffers.close();
    blockCache.close();
  }
}
