package dev.stator.model.cluster;

import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Small, durable facts that every process receives with the cluster map, such as settings and
 * scaling policies. Immutable. Keys and values are text that only their owner interprets, so they
 * pass unchanged through processes of other versions. {@link PropertyFamily} lists all keys, and
 * says how to add one.
 */
public final class ClusterProperties {
  public static final ClusterProperties EMPTY =
      new ClusterProperties(
          TreePMap.empty(), 0, new long[PropertyFamily.values().length], TableKeyIndex.EMPTY);

  /** The first cluster version that has properties. */
  public static final int SINCE_VERSION = 2;

  /** Starts every key that belongs to a table. */
  public static final String TABLE_PREFIX = "table/";

  /** Marks a new table's property that does not belong to the table, such as its data job. */
  public static final String ABSOLUTE = "/";

  private static final char SEPARATOR = '|';
  private static final int ENTRY_BYTES = 160;

  private final TreePMap<String, String> values;
  private final long heapBytes;

  /** By the ordinal of the family. Never modified. */
  private final long[] familyBytes;

  private final TableKeyIndex tableKeys;

  private ClusterProperties(
      TreePMap<String, String> values,
      long heapBytes,
      long[] familyBytes,
      TableKeyIndex tableKeys) {
    this.tableKeys = tableKeys;
    this.familyBytes = familyBytes;
    this.values = values;
    this.heapBytes = heapBytes;
  }

  /** Returns the key of a property that is removed with its table. */
  public static String tableKey(TableRecord table, String suffix) {
    return TABLE_PREFIX
        + ClusterImage.tableKey(table.account(), table.region(), table.name())
        + SEPARATOR
        + table.tableUuid()
        + SEPARATOR
        + suffix;
  }

  /**
   * Returns the key of a property that is created together with a table.
   *
   * @param name a suffix for {@link #tableKey}, or {@link #ABSOLUTE} followed by a whole key
   */
  public static String keyOfNewTable(TableRecord table, String name) {
    return keyOfNewTable(
        ClusterImage.tableKey(table.account(), table.region(), table.name()),
        table.tableUuid(),
        name);
  }

  /** Like {@link #keyOfNewTable(TableRecord, String)}, for a {@link ClusterImage#tableKey}. */
  public static String keyOfNewTable(String tableKey, String tableUuid, String name) {
    return name.startsWith(ABSOLUTE)
        ? name.substring(ABSOLUTE.length())
        : TABLE_PREFIX + tableKey + SEPARATOR + tableUuid + SEPARATOR + name;
  }

  /** Returns the suffix that was given to {@link #tableKey}, or null for any other key. */
  static @Nullable String tableSuffix(String key) {
    if (!key.startsWith(TABLE_PREFIX)) {
      return null;
    }
    int end = key.indexOf(SEPARATOR, key.indexOf(SEPARATOR) + 1);
    return end < 0 ? null : key.substring(end + 1);
  }

  /** Returns the table that a key belongs to, or null if there is none. */
  public static @Nullable TableRecord tableOf(ClusterImage image, String key) {
    return tableOf(image.tables()::get, key);
  }

  /** Like {@link #tableOf(ClusterImage, String)}, with tables by {@link ClusterImage#tableKey}. */
  public static @Nullable TableRecord tableOf(
      Function<String, @Nullable TableRecord> tables, String key) {
    int end = key.indexOf(SEPARATOR);
    if (end < 0 || !key.startsWith(TABLE_PREFIX)) {
      return null;
    }
    var table = tables.apply(key.substring(TABLE_PREFIX.length(), end));
    return table != null && key.startsWith(tableKey(table, "")) ? table : null;
  }

  public static NavigableMap<String, String> withPrefix(ClusterImage image, String prefix) {
    return image.propertySet().withPrefix(prefix);
  }

  public NavigableMap<String, String> withPrefix(String prefix) {
    return values.subMap(prefix, true, prefix + Character.MAX_VALUE, true);
  }

  public NavigableMap<String, String> values() {
    return values;
  }

  /** Returns the keys of a family that belong to tables, in order, without reading other keys. */
  public SortedSet<String> tableKeys(PropertyFamily family) {
    return tableKeys.of(family);
  }

  /** Returns the keys that belong to global indexes, in order. */
  SortedSet<String> indexKeys() {
    return tableKeys.ofIndexes();
  }

  /** Returns these properties with a key set, or removed if the value is null. */
  public ClusterProperties with(String key, @Nullable String value) {
    long growth = heapBytes(key, value) - heapBytes(key, values.get(key));
    var family = PropertyFamily.of(key);
    long[] byFamily = familyBytes.clone();
    if (family != null) {
      byFamily[index(family)] += growth;
    }
    return new ClusterProperties(
        value == null ? values.minus(key) : values.plus(key, value),
        heapBytes + growth,
        byFamily,
        tableKeys.with(key, family, value != null));
  }

  public long heapBytes() {
    return heapBytes;
  }

  /** Returns the estimated heap of one family's properties. */
  public long heapBytes(PropertyFamily family) {
    return familyBytes[index(family)];
  }

  @SuppressWarnings("EnumOrdinal") // The index is never stored or sent.
  private static int index(PropertyFamily family) {
    return family.ordinal();
  }

  /** Estimates the heap of one property. Metadata limits use it in apply, so it must not change. */
  public static long heapBytes(String key, @Nullable String value) {
    return value == null ? 0 : ENTRY_BYTES + (long) key.length() + value.length();
  }
}
