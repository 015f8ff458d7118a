package dev.stator.model.heat;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableMap;
import dev.stator.model.cluster.TableRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the tables of one cluster map by the IDs that measurements carry. Immutable. */
public final class TableLookup {
  private final TableMap tables;
  private final Map<Integer, TableRecord> byId = new HashMap<>();

  private TableLookup(TableMap tables) {
    this.tables = tables;
    for (var table : tables.values()) {
      byId.put(table.schema().tableId(), table);
      table.schema().globalIndexes().forEach(index -> byId.put(index.id(), table));
    }
  }

  /** Takes time in proportion to the number of tables. */
  public static TableLookup of(ClusterImage image) {
    return new TableLookup(image.tables());
  }

  /**
   * Removes the IDs of deleted tables from the keys of a cache, once they are the majority. Called
   * after each insertion, it therefore takes constant time on average.
   */
  public static void removeDeleted(Set<Integer> tableIds, ClusterImage image) {
    if (tableIds.size() > 2 * image.tables().size()) {
      var tables = of(image);
      tableIds.removeIf(id -> tables.table(id) == null);
    }
  }

  /** Returns the lookup for another map, which is this one if no table has changed. */
  @SuppressWarnings("ReferenceEquality")
  public TableLookup updated(ClusterImage image) {
    return image.tables() == tables ? this : of(image);
  }

  /** Returns the table with this ID, or the table of the global index with this ID, or null. */
  public @Nullable TableRecord table(int id) {
    return byId.get(id);
  }

  /** Returns {@code table} or {@code table/index}, or the ID in hex if it is not in the map. */
  public String name(int tableId, int indexId) {
    int id = indexId == 0 ? tableId : indexId;
    var table = byId.get(id);
    if (table == null) {
      return "%08x".formatted(id);
    }
    var index = table.schema().globalIndex(id);
    return index == null ? table.name() : table.name() + "/" + index.name();
  }
}
