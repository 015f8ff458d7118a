package dev.stator.router.request.pipeline;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.table.IndexSchema;
import dev.stator.proto.cluster.IndexBuild;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.request.table.TableStats;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads the item counts and sizes for table descriptions. Thread-safe.
 *
 * <p>Every call asks the leaders of the table's partitions, so a client sees its own writes. If a
 * partition does not answer quickly, as during a failover, the previous result is returned. A
 * result older than ten seconds is used only if a second, longer attempt fails too, because a
 * failed description would do more harm than a stale one.
 */
final class TableStatsReader {
  private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration BUILDS_TIMEOUT = Duration.ofMillis(250);
  private static final long STALE_SECONDS = 10;
  private static final int CACHED_TABLES_MAX = 10_000;

  private final StorageClient storage;
  private final Function<Duration, List<IndexBuild>> builds;
  private final Supplier<ClusterImage> map;
  private final Cache<Integer, Cached> cache =
      Caffeine.newBuilder().maximumSize(CACHED_TABLES_MAX).build();

  private record Cached(TableStats stats, long atNanos) {
    boolean isStale() {
      return System.nanoTime() - atNanos > TimeUnit.SECONDS.toNanos(STALE_SECONDS);
    }
  }

  /**
   * @param builds returns the progress of all index backfills, within the given timeout
   */
  TableStatsReader(
      StorageClient storage,
      Function<Duration, List<IndexBuild>> builds,
      Supplier<ClusterImage> map) {
    this.map = map;
    this.builds = builds;
    this.storage = storage;
  }

  /** Returns the table's current statistics. Blocks. */
  TableStats of(TableRecord table) {
    return switch (table.status()) {
      case CREATING, DELETING -> TableStats.NONE;
      case ACTIVE, UPDATING -> fetch(table).with(builds(table));
    };
  }

  /** The same, but in local mode the counts of global indexes include all earlier writes. */
  TableStats afterPropagation(TableRecord table) {
    storage.awaitGlobalIndexes(table.schema());
    return of(table);
  }

  private List<IndexBuild> builds(TableRecord table) {
    return table.schema().globalIndexes().stream().anyMatch(IndexSchema::backfilling)
        ? builds.apply(BUILDS_TIMEOUT).stream().filter(build -> build.isOf(table)).toList()
        : List.of();
  }

  private TableStats fetch(TableRecord table) {
    var last = cache.getIfPresent(table.schema().tableId());
    try {
      return fetch(table, FIRST_TIMEOUT);
    } catch (RequestException e) {
      if (last != null && !last.isStale()) {
        return last.stats();
      }
    }
    try {
      return fetch(table, FAILOVER_TIMEOUT);
    } catch (RequestException e) {
      return last == null ? TableStats.NONE : last.stats();
    }
  }

  private TableStats fetch(TableRecord table, Duration timeout) {
    var stats = storage.count(table.schema(), timeout);
    cache.put(table.schema().tableId(), new Cached(stats, System.nanoTime()));
    TableLookup.removeDeleted(cache.asMap().keySet(), map.get());
    return stats;
  }
}
