package dev.stator.model.settings;

import dev.stator.model.cluster.ClusterImage;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;

/** An account and a region. A router serves only the tables that were created under its own. */
public record TableScope(String account, String region) {
  /** Returns the number of tables in each scope that has any. It visits every table. */
  public static SortedMap<TableScope, Integer> countTables(ClusterImage map) {
    var counts =
        new TreeMap<TableScope, Integer>(
            Comparator.comparing(TableScope::account).thenComparing(TableScope::region));
    for (var table : map.tables().values()) {
      counts.merge(new TableScope(table.account(), table.region()), 1, Integer::sum);
    }
    return counts;
  }

  public boolean hasTables(ClusterImage map) {
    return map.tables().after(account, region, "").findAny().isPresent();
  }

  /** Returns the flags that select this scope. */
  public String flags() {
    return "--account " + account + " --region " + region;
  }
}
