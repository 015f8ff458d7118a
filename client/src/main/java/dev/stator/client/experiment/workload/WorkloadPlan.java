package dev.stator.client.experiment.workload;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.result.Expectations;
import dev.stator.client.experiment.tables.InitReader;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.table.TableSchema;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A validated workload file.
 *
 * @param scale one in this many of the stages' operations is sent
 * @param attempts of one operation, the first included
 * @param tables the files that define its tables, or null
 * @param compiler compiles the requests, and checks them against the given schemas
 * @param notes about content of its files that is ignored
 */
public record WorkloadPlan(
    String name,
    long seed,
    int scale,
    int attempts,
    InitReader.@Nullable Source tables,
    Function<Map<String, TableSchema>, Requests> compiler,
    Stages stages,
    Expectations expectations,
    List<String> notes) {
  public static final int SCALE_MAX = 10_000;

  /**
   * @throws CommandFailure with the line of a request that does not fit its table
   */
  public Requests requests(Map<String, TableSchema> schemas) {
    return compiler.apply(schemas);
  }

  /** Checks the requests for a temporary cluster, which has only these tables. */
  public void checkAgainstOnly(Map<String, TableSchema> schemas) {
    requests(schemas)
        .tables()
        .forEach((table, place) -> {
          if (!schemas.containsKey(table)) {
            throw place.error(
                schemas.isEmpty()
                    ? "The table %s is not defined. Name its definition under 'tables'."
                        .formatted(table)
                    : "The table %s is not defined. The tables are %s."
                        .formatted(table, String.join(", ", new TreeSet<>(schemas.keySet()))));
          }
        });
  }

  /** Adds the settings that a temporary cluster needs. It enforces capacity by default. */
  public Map<String, String> clusterSettings(Map<String, String> given) {
    var settings = new TreeMap<>(given);
    settings.putIfAbsent(CapacitySettings.ENFORCE.name(), "true");
    String other = settings.put(CapacitySettings.SCALE.name(), Integer.toString(scale));
    if (other != null && !other.equals(Integer.toString(scale))) {
      throw CommandFailure.usage(
          "capacity.scale is " + other + ", but the workload's scale is " + scale + ".",
          "Remove the setting, and change the workload's scale.");
    }
    return settings;
  }

  /** Returns the settings that a report shows. */
  public Map<String, String> describe() {
    return Map.of("seed", Long.toString(seed), "attempts", Integer.toString(attempts));
  }

  public WorkloadPlan with(int newScale, long newSeed) {
    return new WorkloadPlan(
        name, newSeed, newScale, attempts, tables, compiler, stages, expectations, notes);
  }
}
