package dev.stator.model.cluster;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The keys of the tables' properties by family. Immutable.
 *
 * <p>Several loops look for one kind of property after every change of the map. If they read the
 * keys of all tables, creating or restoring many tables would take quadratic time.
 *
 * @param ofIndexes the keys that belong to global indexes, of any family
 */
record TableKeyIndex(
    TreePMap<PropertyFamily, TreePSet<String>> byFamily, TreePSet<String> ofIndexes) {
  static final TableKeyIndex EMPTY = new TableKeyIndex(TreePMap.empty(), TreePSet.empty());

  TreePSet<String> of(PropertyFamily family) {
    return Objects.requireNonNullElse(byFamily.get(family), TreePSet.<String>empty());
  }

  /** Adds or removes a key, if it belongs to a table. */
  TableKeyIndex with(String key, @Nullable PropertyFamily family, boolean present) {
    String suffix = ClusterProperties.tableSuffix(key);
    if (suffix == null) {
      return this;
    }
    return new TableKeyIndex(
        family == null ? byFamily : byFamily.plus(family, with(of(family), key, present)),
        IndexProperties.isOfIndex(suffix) ? with(ofIndexes, key, present) : ofIndexes);
  }

  private static TreePSet<String> with(TreePSet<String> keys, String key, boolean present) {
    return present ? keys.plus(key) : keys.minus(key);
  }
}
