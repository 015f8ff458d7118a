package dev.stator.model.throughput;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.definition.TableDefinition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The throughput limits of one revision of a table. It does not retain the table's record.
 *
 * @param enforceTag the value of {@link #ENFORCE_TAG}, or null
 * @param reads the table's limit first, and then those of its global indexes
 * @param writes in the same order
 */
public record TableLimits(
    long revision,
    long schemaVersion,
    @Nullable Boolean enforceTag,
    List<ThroughputLimit> reads,
    List<ThroughputLimit> writes) {
  /** Overrides the cluster's setting for one table. */
  public static final String ENFORCE_TAG = "stator:enforce-capacity";

  /**
   * @param pending the definition of an update in progress, which can have a new index
   */
  public static TableLimits of(
      TableRecord table, TableDefinition current, @Nullable TableDefinition pending) {
    var tag = current.tags().get(ENFORCE_TAG);
    return new TableLimits(
        table.revision(),
        table.schema().version(),
        (tag != null && isEnforceValue(tag)) ? Boolean.valueOf(tag) : null,
        limits(table, current, pending, false),
        limits(table, current, pending, true));
  }

  public static boolean isEnforceValue(String value) {
    return value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false");
  }

  private static List<ThroughputLimit> limits(
      TableRecord table,
      TableDefinition current,
      @Nullable TableDefinition pending,
      boolean write) {
    var tableKey = ClusterImage.tableKey(table.account(), table.region(), table.name());
    var limits = new ArrayList<ThroughputLimit>();
    limits.add(
        ThroughputLimit.of(
            new CapacityKey(tableKey, table.schema().tableId(), write),
            "",
            current.billing(),
            current.throughput()));
    for (var index : table.schema().globalIndexes()) {
      var source = pending != null && current.globalIndex(index.name()) == null ? pending : current;
      var definition = source.globalIndex(index.name());
      if (definition != null) {
        limits.add(
            ThroughputLimit.of(
                new CapacityKey(tableKey, index.id(), write),
                index.name(),
                source.billing(),
                definition.ownThroughput()));
      }
    }
    return List.copyOf(limits);
  }

  /** Whether these limits are of this record of the table, or of a later one. */
  public boolean covers(TableRecord table) {
    return revision >= table.revision() && schemaVersion >= table.schema().version();
  }

  /** Returns these limits with the scale factor and the quota of the settings. */
  public TableLimits with(LimitSettings settings) {
    return reads.getFirst().hasSettings(settings)
        ? this
        : new TableLimits(
            revision,
            schemaVersion,
            enforceTag,
            reads.stream().map(limit -> limit.with(settings)).toList(),
            writes.stream().map(limit -> limit.with(settings)).toList());
  }

  public boolean isEnforced(LimitSettings settings) {
    return enforceTag != null ? enforceTag : settings.enforce();
  }

  public boolean provisioned() {
    return reads.getFirst().provisioned();
  }

  public List<ThroughputLimit> all(boolean write) {
    return write ? writes : reads;
  }

  /** Returns the limit of the table or global index with this ID, or null. */
  public @Nullable ThroughputLimit find(int id, boolean write) {
    for (var limit : all(write)) {
      if (limit.key().id() == id) {
        return limit;
      }
    }
    return null;
  }
}
