package dev.stator.router.request.pipeline;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Ticker;
import dev.stator.model.stream.Shard;
import dev.stator.router.request.plan.StreamPlan;
import dev.stator.router.request.table.TableStream;
import dev.stator.runtime.memory.MemoryBudget;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reuses a stream's list of shards between the pages of a listing. Thread-safe.
 *
 * <p>New shards sort after all listed ones, so an older list lacks shards only at its end. The
 * first and the last page always ask the partitions. A page in between can show a shard that has
 * since closed or expired.
 */
final class ShardPages {
  static final Duration REUSE_PERIOD = Duration.ofSeconds(5);

  /** A list that fits in one page of the default size is not kept. */
  private static final int UNCACHED_SHARDS_MAX = 100;

  private static final int HEAP_FRACTION = 64;
  private static final int SHARD_BYTES = 200;

  /** Identifies a list. Disabling a stream closes its shards, so the status is included. */
  record Key(String tableUuid, String label, TableStream.Status status) {}

  private final Cache<Key, List<Shard>> lists;

  ShardPages(Ticker ticker) {
    this.lists =
        Caffeine.newBuilder()
            .maximumWeight(MemoryBudget.heapBytes() / HEAP_FRACTION / SHARD_BYTES)
            .weigher((Key _, List<Shard> shards) -> shards.size())
            .expireAfterWrite(REUSE_PERIOD)
            .ticker(ticker)
            .executor(Runnable::run)
            .build();
  }

  /**
   * @param listShards asks the partitions
   */
  List<Shard> read(Key stream, StreamPlan.ShardPage page, Supplier<List<Shard>> listShards) {
    var cached = page.after() == null ? null : lists.getIfPresent(stream);
    if (cached != null) {
      var selected = page.select(cached);
      if (selected.size() > page.limit()) {
        return selected;
      }
    }
    var shards = listShards.get();
    if (shards.size() > UNCACHED_SHARDS_MAX) {
      lists.put(stream, shards);
    } else {
      lists.invalidate(stream);
    }
    return page.select(shards);
  }
}
