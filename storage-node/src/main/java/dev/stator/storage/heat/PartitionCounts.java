package dev.stator.storage.heat;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.definition.ReadWriteUnits;
import dev.stator.model.definition.Throughput;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.throughput.LimitSettings;
import dev.stator.model.throughput.OnDemandPeak;
import dev.stator.proto.definition.TableDefinitionCodec;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The number of partitions that DynamoDB would give each table and global index, according to one
 * cluster map. Computed on first use. Thread-safe.
 */
final class PartitionCounts {
  /**
   * @param enforced whether the table's limits are enforced
   * @param untilMillis when a peak that is already stored starts to count
   */
  record Count(int partitions, boolean enforced, long untilMillis) {}

  /** For a table or index that the map does not have yet. */
  private static final Count UNKNOWN = new Count(1, true, Long.MAX_VALUE);

  private final ClusterImage image;
  private final LimitSettings settings;
  private final InstantSource clock;
  private final Map<Integer, Count> byId = new ConcurrentHashMap<>();

  /** Can be that of an earlier map, until it is first needed. */
  private volatile TableLookup tables;

  PartitionCounts(InstantSource clock) {
    this(ClusterImage.EMPTY, clock, TableLookup.of(ClusterImage.EMPTY));
  }

  private PartitionCounts(ClusterImage image, InstantSource clock, TableLookup tables) {
    this.image = image;
    this.settings = LimitSettings.of(image);
    this.clock = clock;
    this.tables = tables;
  }

  /** Returns the counts for a map, which are these if it is the same map. */
  @SuppressWarnings("ReferenceEquality")
  PartitionCounts updated(ClusterImage latest) {
    return latest == image ? this : new PartitionCounts(latest, clock, tables);
  }

  LimitSettings settings() {
    return settings;
  }

  /**
   * @param id of a table or global index
   */
  Count of(int id) {
    var count = byId.get(id);
    if (count == null || clock.millis() >= count.untilMillis) {
      count = compute(id, clock.millis());
      byId.put(id, count);
    }
    return count;
  }

  private Count compute(int id, long nowMillis) {
    var lookup = tables.updated(image);
    tables = lookup;
    var table = lookup.table(id);
    if (table == null) {
      return UNKNOWN;
    }
    var limits = TableDefinitionCodec.limits(table);
    var reads = limits.find(id, false);
    var writes = limits.find(id, true);
    if (reads == null || writes == null) {
      return UNKNOWN;
    }
    var readPeak = OnDemandPeak.stored(image, table, reads.key());
    var writePeak = OnDemandPeak.stored(image, table, writes.key());
    var warm =
        new ReadWriteUnits(reads.warm(), writes.warm())
            .max(
                new ReadWriteUnits(
                    2 * readPeak.previousAt(nowMillis), 2 * writePeak.previousAt(nowMillis)));
    return new Count(
        Throughput.partitionsFor(warm),
        limits.isEnforced(settings),
        Math.min(nextChange(readPeak, nowMillis), nextChange(writePeak, nowMillis)));
  }

  private static long nextChange(OnDemandPeak peak, long nowMillis) {
    return nowMillis < peak.latestFromMillis() ? peak.latestFromMillis() : Long.MAX_VALUE;
  }
}
