package dev.stator.model.cluster;

import dev.stator.model.table.IndexSchema;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keys of the cluster properties that belong to a table or to one of its global indexes. The key of
 * an index contains its ID, so a new index with the name of a deleted one starts without
 * properties.
 */
public final class IndexProperties {
  private static final String INDEX = "index/";

  private IndexProperties() {}

  /**
   * @param index null for the table itself
   */
  public static String key(TableRecord table, @Nullable IndexSchema index, String name) {
    return ClusterProperties.tableKey(table, index == null ? name : prefix(index) + name);
  }

  /** Returns the global index with this name, or null. */
  public static @Nullable IndexSchema globalIndex(TableRecord table, String indexName) {
    return table.schema().globalIndexes().stream()
        .filter(index -> index.name().equals(indexName))
        .findFirst()
        .orElse(null);
  }

  /** Returns the tables that have, or whose indexes have, a property of the families, in order. */
  public static List<TableRecord> tablesWith(ClusterImage image, PropertyFamily... families) {
    var tables = new TreeMap<String, TableRecord>();
    for (var family : families) {
      for (String key : image.propertySet().tableKeys(family)) {
        var table = ClusterProperties.tableOf(image, key);
        if (table != null) {
          tables.put(ClusterProperties.tableKey(table, ""), table);
        }
      }
    }
    return List.copyOf(tables.values());
  }

  /** Returns the keys that belong to deleted indexes. */
  public static List<String> orphans(ClusterImage image) {
    return image.propertySet().indexKeys().stream()
        .filter(key -> {
          var table = ClusterProperties.tableOf(image, key);
          return table != null
              && table.schema().globalIndexes().stream()
                  .noneMatch(index -> key.startsWith(key(table, index, "")));
        })
        .toList();
  }

  static boolean isOfIndex(String suffix) {
    return suffix.startsWith(INDEX);
  }

  /** Returns the name that was given to {@link #key}, from the suffix of a table's property. */
  static String withoutIndex(String suffix) {
    return suffix.startsWith(INDEX)
        ? suffix.substring(suffix.indexOf('/', INDEX.length()) + 1)
        : suffix;
  }

  private static String prefix(IndexSchema index) {
    return INDEX + Integer.toHexString(index.id()) + "/";
  }
}
