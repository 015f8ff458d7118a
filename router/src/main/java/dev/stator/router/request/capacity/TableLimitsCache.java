package dev.stator.router.request.capacity;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.throughput.LimitSettings;
import dev.stator.model.throughput.TableLimits;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.runtime.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The decoded limits of the tables in use, and whether they are enforced. Thread-safe. */
final class TableLimitsCache {
  private static final int TABLE_BYTES = 200;
  private static final int LIMIT_PAIR_BYTES = 200;
  private static final int HEAP_FRACTION = 32;

  private final Supplier<ClusterImage> map;
  private final Cache<Integer, TableLimits> byTableId =
      Caffeine.newBuilder()
          .maximumWeight(MemoryBudget.heapBytes() / HEAP_FRACTION)
          .<Integer, TableLimits>weigher((_, limits) ->
              TABLE_BYTES + tableKey(limits).length() + LIMIT_PAIR_BYTES * limits.reads().size())
          .executor(Runnable::run)
          .build();
  private volatile ParsedSettings parsed =
      new ParsedSettings(ClusterProperties.EMPTY, LimitSettings.DEFAULT);

  private record ParsedSettings(ClusterProperties source, LimitSettings settings) {}

  TableLimitsCache(Supplier<ClusterImage> map) {
    this.map = map;
  }

  @SuppressWarnings("ReferenceEquality")
  TableLimits of(TableRecord table) {
    Integer id = table.schema().tableId();
    var cached = byTableId.getIfPresent(id);
    var decoded =
        cached != null && cached.covers(table) ? cached : TableDefinitionCodec.limits(table);
    var limits = decoded.with(settings());
    if (limits != cached) {
      byTableId.put(id, limits);
      TableLookup.removeDeleted(byTableId.asMap().keySet(), map.get());
    }
    return limits;
  }

  /** Older control planes and storage nodes know neither usage reports nor partition limits. */
  boolean isSupported() {
    return map.get().clusterVersion() >= ClusterProperties.SINCE_VERSION;
  }

  boolean isEnforced(TableLimits limits) {
    return limits.isEnforced(settings());
  }

  @SuppressWarnings("ReferenceEquality") // The properties are the same object until one changes.
  private LimitSettings settings() {
    var image = map.get();
    var known = parsed;
    if (known.source != image.propertySet()) {
      known = new ParsedSettings(image.propertySet(), LimitSettings.of(image));
      parsed = known;
    }
    return known.settings;
  }

  /** Returns the current records of the cached tables, and removes the deleted ones. */
  List<TableRecord> tables() {
    var image = map.get();
    var tables = new ArrayList<TableRecord>();
    byTableId
        .asMap()
        .forEach((id, limits) -> {
          var table = image.tables().get(tableKey(limits));
          if (table != null && table.schema().tableId() == id) {
            tables.add(table);
          } else {
            byTableId.invalidate(id);
          }
        });
    return tables;
  }

  private static String tableKey(TableLimits limits) {
    return limits.reads().getFirst().key().table();
  }
}
