package dev.stator.control.placement.balance;

import dev.stator.control.placement.balance.policy.model.KeyDistribution;
import dev.stator.control.placement.balance.policy.model.PartitionLoad;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyPattern;
import dev.stator.model.heat.KeyText;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.heat.TableHeat;
import dev.stator.model.heat.TableLookup;
import dev.stator.model.key.Keyspace;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.table.Slices;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts measured heat to the policy's input, for one round.
 *
 * <p>Vector searches are left out. A split adds to their cost, because both halves are searched,
 * and a leader transfer does not move them, because routers keep asking the same replica.
 *
 * <p>Throttling is left out unless the limits apply to the cluster's own partitions. A split does
 * not change the limits of DynamoDB's.
 */
final class PartitionLoads {
  private final ClusterImage image;
  private final boolean splitsEndThrottling;
  private final Map<Slices, Integer> partitionCounts = new HashMap<>();

  /** Built on first use, because it visits every table. */
  private @Nullable TableLookup tables;

  PartitionLoads(ClusterImage image) {
    this.image = image;
    this.splitsEndThrottling = CapacitySettings.PHYSICAL_PARTITIONS.get(image);
  }

  PartitionLoad of(PartitionHeat heat) {
    var rates = heat.rates().withoutSearches();
    return new PartitionLoad(
        rates.readUnits(),
        rates.writeUnits(),
        splitsEndThrottling ? rates.throttled() : 0,
        heat.applyBusy(),
        heat.bytes(),
        keys(heat));
  }

  private @Nullable KeyDistribution keys(PartitionHeat heat) {
    if (heat.tables().isEmpty()) {
      return null;
    }
    var busiest =
        Collections.max(
            heat.tables(),
            Comparator.comparingDouble(table -> table.rates().withoutSearches().demand()));
    // A partition limit applies to each table separately, so only that table's load must be
    // divided.
    var advice =
        splitsEndThrottling && busiest.rates().throttled() > 0 ? busiest.split() : heat.split();
    if (advice.pattern() == KeyPattern.UNKNOWN) {
      return null;
    }
    var rows = rows(busiest);
    if (rows == null) {
      return null;
    }
    return new KeyDistribution(
        tables().name(busiest.tableId(), busiest.indexId()),
        partitionCounts.computeIfAbsent(rows, this::countPartitions),
        advice.splitKey(),
        advice.leftShare(),
        describe(advice.hotKey()),
        advice.hotShare(),
        advice.pattern() == KeyPattern.INCREASING_SORT_KEY
            || advice.pattern() == KeyPattern.DECREASING_SORT_KEY);
  }

  /** Returns null if the table or index has been deleted since it was measured. */
  private @Nullable Slices rows(TableHeat heat) {
    var table = tables().table(heat.tableId());
    if (table == null) {
      return null;
    }
    if (heat.indexId() == 0) {
      return table.schema().rows();
    }
    var index = table.schema().globalIndex(heat.indexId());
    return index == null ? null : table.schema().rows(index);
  }

  private int countPartitions(Slices rows) {
    var starts = new HashSet<Bytes>();
    var partitions = image.partitions();
    for (var range : Keyspace.ranges(rows)) {
      var first = Objects.requireNonNullElse(partitions.floorKey(range.start()), range.start());
      var end = range.end();
      starts.addAll(
          (end == null ? partitions.tailMap(first) : partitions.subMap(first, end)).keySet());
    }
    return starts.size();
  }

  private String describe(@Nullable HotKey key) {
    var table = key == null ? null : tables().table(key.tableId());
    return key == null || table == null ? "" : KeyText.describe(table.schema(), key);
  }

  private TableLookup tables() {
    if (tables == null) {
      tables = TableLookup.of(image);
    }
    return tables;
  }
}
