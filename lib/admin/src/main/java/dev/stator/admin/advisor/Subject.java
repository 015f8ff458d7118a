package dev.stator.admin.advisor;

import dev.stator.admin.advisor.cost.Workload;
import dev.stator.admin.heat.NamedKey;
import dev.stator.admin.heat.PartitionShare;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.definition.Throughput;
import dev.stator.model.history.ClusterUsage;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.Usage;
import dev.stator.model.history.UsageKey;
import dev.stator.model.table.IndexSchema;
import dev.stator.proto.definition.TableDefinitionCodec;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The measurements of one table or index.
 *
 * @param index null for the table
 */
record Subject(Measurements all, TableRecord table, @Nullable IndexSchema index) {
  private static final double PEAK_SECONDS = TrafficReport.STEP_MILLIS / 1e3;

  boolean isLocalIndex() {
    return index != null && index.local();
  }

  /** Whether this is a global index that was added to its table after measurement began. */
  boolean isAddedIndex() {
    return periods().addedMillis() != 0;
  }

  /** Returns "table" or "index". */
  String noun() {
    return index == null ? "table" : "index";
  }

  @Nullable String indexName() {
    return index == null ? null : index.name();
  }

  Subject ofTable() {
    return new Subject(all, table, null);
  }

  UsageKey key() {
    return new UsageKey(table.schema().tableId(), index == null ? "" : index.name());
  }

  Usage recent() {
    return periods().recent();
  }

  Usage total() {
    return periods().total();
  }

  Duration recentPeriod() {
    return all.period();
  }

  Duration totalPeriod() {
    return periodSince(all.usage().sinceMillis());
  }

  /** Returns the time since a moment, or since the table or index was created if that is later. */
  Duration periodSince(long startMillis) {
    return all.since(
        Math.max(startMillis, Math.max(table.createdMillis(), periods().addedMillis())));
  }

  /** Returns the mean and the peak of the period, multiplied by the scale. */
  Workload.Units reads() {
    return rates(recent().readUnits(), recent().peakReadUnits());
  }

  /** See {@link #reads}. */
  Workload.Units writes() {
    return rates(recent().writeUnits(), recent().peakWriteUnits());
  }

  /** A short period can lack a whole step, and then its mean is above that of each step. */
  private Workload.Units rates(double units, double peak) {
    double seconds = all.period().toMillis() / 1e3;
    return new Workload.Units(
        all.scale() * units / seconds,
        all.scale() * Math.max(peak, units / Math.max(PEAK_SECONDS, seconds)));
  }

  /** Returns the hottest keys with their measured peaks, hottest first. */
  List<NamedKey> keys() {
    return all.keys().getOrDefault(key(), List.of());
  }

  /** Returns the share of a partition's limit that a key used at its peak. */
  double share(NamedKey key) {
    return new PartitionShare(all.scale()).of(key.perSecond());
  }

  /** Returns the current settings of this global index, or else of the table. */
  Throughput throughput() {
    var definition = TableDefinitionCodec.current(table);
    var global = index == null ? null : definition.globalIndex(index.name());
    return global == null ? definition.throughput() : global.ownThroughput();
  }

  /** Returns null if the size is unknown. A local index counts as part of its table. */
  StoredSizes.@Nullable Size size() {
    if (isLocalIndex()) {
      return null;
    }
    return all.sizes().byId().get(index == null ? table.schema().tableId() : index.id());
  }

  Finding finding(
      Finding.Kind kind,
      Finding.Severity severity,
      double weight,
      Duration period,
      Finding.Text text,
      List<Finding.Key> keys) {
    return new Finding(kind, severity, weight, table, indexName(), period, text, keys);
  }

  private ClusterUsage.Periods periods() {
    return all.usage().byKey().getOrDefault(key(), ClusterUsage.Periods.NONE);
  }
}
