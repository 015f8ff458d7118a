package dev.stator.client.experiment.workload;

import dev.stator.client.experiment.bench.driver.RetryPolicy;
import dev.stator.client.experiment.result.Expectations;
import dev.stator.client.experiment.tables.InitReader;
import dev.stator.client.experiment.workload.value.ValueReader;
import dev.stator.client.experiment.yaml.YamlSource;
import dev.stator.client.experiment.yaml.YamlValue;
import dev.stator.model.table.TableSchema;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads a workload from YAML. Every mistake is a {@link CommandFailure} with exit code 2 that names
 * the file and line.
 */
public final class WorkloadFile {
  public static final String DEFAULT_REGION = "us-east-1";

  private static final List<String> KEYS =
      List.of(
          "name",
          "tables",
          "parameters",
          "values",
          "data",
          "patterns",
          "stages",
          "scale",
          "seed",
          "attempts",
          "expect");

  private WorkloadFile() {}

  /**
   * @param region the one that table definitions can refer to
   */
  public static WorkloadPlan read(Path file, String region) {
    var root = YamlSource.read(YamlSource.Kind.WORKLOAD, file).root();
    var members = root.members(KEYS);
    Path directory = YamlSource.directoryOf(file);
    var notes = new ArrayList<String>();
    var values =
        optional(members, "values")
            .map(section -> ValueReader.read(section, directory, notes::add))
            .orElse(Map.of());
    var patterns = root.require(members, "patterns");
    Function<Map<String, TableSchema>, Requests> compiler =
        schemas -> Requests.read(members.get("data"), patterns, values, schemas);
    var names =
        compiler.apply(Map.of()).patterns().stream().map(Requests.AccessPattern::name).toList();
    return new WorkloadPlan(
        optional(members, "name").map(YamlValue::text).orElse(YamlSource.baseName(file)),
        number(members, "seed", 0, Long.MAX_VALUE, 1),
        (int) number(members, "scale", 1, WorkloadPlan.SCALE_MAX, 1),
        (int) number(members, "attempts", 1, 100, RetryPolicy.SDK.attempts()),
        tables(members, directory, region),
        compiler,
        Stages.read(root.require(members, "stages")),
        optional(members, "expect")
            .map(section -> expectations(section, names))
            .orElse(Expectations.DEFAULT),
        List.copyOf(notes));
  }

  private static Optional<YamlValue> optional(Map<String, YamlValue> members, String key) {
    return Optional.ofNullable(members.get(key));
  }

  private static long number(
      Map<String, YamlValue> members, String key, long min, long max, long otherwise) {
    return optional(members, key).map(value -> value.number(min, max)).orElse(otherwise);
  }

  private static InitReader.@Nullable Source tables(
      Map<String, YamlValue> members, Path directory, String region) {
    var tables = members.get("tables");
    var parameters = members.get("parameters");
    if (tables != null) {
      return new InitReader.Source(
          tables.existingPath(directory),
          region,
          parameters == null ? Map.of() : parameters.texts());
    }
    if (parameters != null) {
      throw parameters.error("'parameters' needs 'tables'.");
    }
    return null;
  }

  private static Expectations expectations(YamlValue section, List<String> patterns) {
    var keys = new ArrayList<>(Expectations.KEYS);
    keys.add("patterns");
    var members = section.members(keys);
    var byPattern = members.remove("patterns");
    var expectations = Expectations.DEFAULT;
    for (var limit : members.entrySet()) {
      var before = expectations;
      String text = limit.getValue().text();
      expectations = limit.getValue().locate(() -> before.with(limit.getKey(), text));
    }
    if (byPattern == null) {
      return expectations;
    }
    for (var pattern : byPattern.members(patterns).entrySet()) {
      for (var limit : pattern.getValue().members(Expectations.PATTERN_KEYS).entrySet()) {
        var before = expectations;
        String text = limit.getValue().text();
        expectations =
            limit.getValue().locate(() -> before.with(pattern.getKey(), limit.getKey(), text));
      }
    }
    return expectations;
  }
}
