package dev.stator.client.experiment.plan;

import dev.stator.client.experiment.application.ShellCommand;
import dev.stator.client.experiment.bench.BenchWorkload;
import dev.stator.client.experiment.plan.Experiment.Cluster;
import dev.stator.client.experiment.plan.Experiment.Expected;
import dev.stator.client.experiment.plan.Experiment.Load;
import dev.stator.client.experiment.result.Expectations;
import dev.stator.client.experiment.workload.WorkloadFile;
import dev.stator.client.experiment.yaml.YamlSource;
import dev.stator.client.experiment.yaml.YamlValue;
import dev.stator.model.fault.StrictRules;
import dev.stator.model.settings.ClusterSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads an experiment from YAML. Every mistake is a {@link CommandFailure} with exit code 2 that
 * names the file and line. That includes an expectation that the load cannot measure.
 */
public final class ExperimentFile {
  private static final String DEFAULT_REGION = "us-east-1";
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);
  private static final int NODES_MAX = 12;
  private static final int ROUTERS_MAX = 6;

  private static final List<String> KEYS = List.of("name", "cluster", "load", "timeline", "expect");
  private static final List<String> LAYOUT_KEYS =
      List.of("nodes", "routers", "control-planes", "regions");
  private static final List<String> CLUSTER_KEYS =
      List.of(
          "nodes",
          "routers",
          "control-planes",
          "regions",
          "single-node",
          "init",
          "init-parameters",
          "strict",
          "strict-rules",
          "settings");
  private static final List<String> LOAD_KEYS = List.of("bench", "workload", "command", "timeout");
  private static final List<String> WRITE_CHECKS = List.of("lost", "stale", "duplicated");
  private static final List<String> EXPECT_KEYS =
      List.of(
          "lost",
          "stale",
          "duplicated",
          "failed",
          "allowed-errors",
          "longest-gap",
          "p99",
          "p50",
          "throttled",
          "sent",
          "exit-code",
          "items",
          "check");

  private ExperimentFile() {}

  public static Experiment read(Path file) {
    return read(
        YamlSource.read(YamlSource.Kind.EXPERIMENT, file),
        YamlSource.baseName(file),
        YamlSource.directoryOf(file));
  }

  /** Parses an experiment that is part of this program. */
  public static Experiment parse(String name, String yaml) {
    return read(
        new YamlSource(YamlSource.Kind.EXPERIMENT, name, yaml), name, Path.of("").toAbsolutePath());
  }

  private static Experiment read(YamlSource source, String defaultName, Path directory) {
    var root = source.root();
    var members = root.members(KEYS);
    var loadValue = members.get("load");
    if (loadValue == null) {
      throw root.error("The file needs 'load', with 'bench', 'workload' or 'command'.");
    }
    var cluster = cluster(section(members, "cluster", CLUSTER_KEYS), directory);
    var loadMembers = loadValue.members(LOAD_KEYS);
    var load = load(loadValue, loadMembers, cluster, directory);
    var timeout = value(loadMembers, "timeout", YamlValue::positiveDuration, DEFAULT_TIMEOUT);
    var timeline = members.get("timeline");
    return new Experiment(
        value(members, "name", YamlValue::text, defaultName),
        directory,
        cluster,
        load,
        timeline == null ? List.of() : new TimelineReader(cluster, load, timeout).read(timeline),
        expected(section(members, "expect", EXPECT_KEYS), load, timeout));
  }

  private static Map<String, YamlValue> section(
      Map<String, YamlValue> members, String key, List<String> keys) {
    return value(members, key, section -> section.members(keys), Map.of());
  }

  private static <T> T value(
      Map<String, YamlValue> members, String key, Function<YamlValue, T> read, T otherwise) {
    return Objects.requireNonNullElse(optional(members, key, read), otherwise);
  }

  private static <T> @Nullable T optional(
      Map<String, YamlValue> members, String key, Function<YamlValue, T> read) {
    var value = members.get(key);
    return value == null ? null : read.apply(value);
  }

  private static void forbid(Map<String, YamlValue> members, List<String> keys, String reason) {
    members.forEach((key, value) -> {
      if (keys.contains(key)) {
        throw value.error(value.subject() + " " + reason);
      }
    });
  }

  private static Cluster cluster(Map<String, YamlValue> members, Path directory) {
    boolean singleNode = value(members, "single-node", YamlValue::flag, false);
    if (singleNode) {
      forbid(members, LAYOUT_KEYS, "cannot be used with 'single-node'.");
    }
    var regions = value(members, "regions", ExperimentFile::regions, List.of(DEFAULT_REGION));
    if (regions.size() > 1) {
      forbid(
          members,
          List.of("routers"),
          "cannot be used with two regions, which have one router each.");
    }
    if (!members.containsKey("init")) {
      forbid(members, List.of("init-parameters"), "needs 'init'.");
    }
    return new Cluster(
        singleNode,
        value(members, "control-planes", ExperimentFile::controlPlanes, 1),
        value(members, "nodes", nodes -> (int) nodes.number(3, NODES_MAX), 3),
        value(
            members,
            "routers",
            routers -> (int) routers.number(1, ROUTERS_MAX),
            regions.size() > 1 ? 1 : 2),
        regions,
        value(members, "settings", ExperimentFile::settings, Map.of()),
        optional(members, "init", init -> init.existingPath(directory)),
        value(members, "init-parameters", YamlValue::texts, Map.of()),
        strictRules(members));
  }

  /** As with the server's flags, a list of rules turns strict mode on unless 'strict' is false. */
  private static @Nullable StrictRules strictRules(Map<String, YamlValue> members) {
    var rules = value(members, "strict-rules", ExperimentFile::ruleList, StrictRules.ALL);
    return value(members, "strict", YamlValue::flag, members.containsKey("strict-rules"))
        ? rules
        : null;
  }

  private static StrictRules ruleList(YamlValue value) {
    var names =
        value.oneOrMore().stream().flatMap(each -> Stream.of(each.text().split(",", -1))).toList();
    try {
      return StrictRules.parse(names);
    } catch (IllegalArgumentException e) {
      throw value.error("'strict-rules' " + e.getMessage() + ".");
    }
  }

  private static int controlPlanes(YamlValue value) {
    long count = value.count();
    if (count != 1 && count != 3) {
      throw value.error("'control-planes' must be 1 or 3.");
    }
    return (int) count;
  }

  private static List<String> regions(YamlValue value) {
    var names = new ArrayList<String>();
    for (var region : value.oneOrMore()) {
      if (!region.text().matches("[a-z]{2,8}(-[a-z]{1,20}){1,2}-\\d{1,2}")) {
        throw region.error(
            "'"
                + region.text()
                + "' is not a region name. Write a list such as [us-east-1, eu-west-1].");
      }
      names.add(region.text());
    }
    if (names.isEmpty() || names.size() > 2 || Set.copyOf(names).size() < names.size()) {
      throw value.error("'regions' must name one region, or two different ones.");
    }
    return List.copyOf(names);
  }

  private static Map<String, String> settings(YamlValue value) {
    var settings = new TreeMap<String, String>();
    value
        .members(key -> key.locate(() -> ClusterSettings.named(key.text())))
        .forEach((name, setting) -> {
          String text = setting.text();
          settings.put(name, setting.locate(() -> ClusterSettings.named(name).normalize(text)));
        });
    return settings;
  }

  private static Load load(
      YamlValue value, Map<String, YamlValue> members, Cluster cluster, Path directory) {
    if (Stream.of("bench", "workload", "command").filter(members::containsKey).count() != 1) {
      throw value.error("'load' needs either 'bench', 'workload' or 'command'.");
    }
    var command = members.get("command");
    if (command != null) {
      return new Load.Program(script(command));
    }
    var file = members.get("workload");
    if (file != null) {
      forbid(members, List.of("timeout"), "applies only to a command. A workload has 'stages'.");
      return patterns(file, cluster, directory);
    }
    var bench = value.require(members, "bench");
    forbid(members, List.of("timeout"), "applies only to a command. Give the workload --seconds.");
    var arguments = bench.words();
    var workload = bench.locate(() -> BenchWorkload.parse(arguments, cluster.settings()));
    bench.tableName(workload.table());
    if (cluster.regions().size() > 1 && !workload.onlyInserts()) {
      throw bench.error(
          "Regions replicate asynchronously, so only new items can be checked. Use the workload put without --keys, --rows or --distribution.");
    }
    return new Load.Bench(workload);
  }

  private static Load patterns(YamlValue file, Cluster cluster, Path directory) {
    if (cluster.regions().size() > 1) {
      throw file.error("'workload' cannot be used with two regions.");
    }
    var plan = WorkloadFile.read(file.existingPath(directory), cluster.regions().getFirst());
    var _ = file.locate(() -> plan.clusterSettings(cluster.settings()));
    return new Load.Patterns(plan);
  }

  private static String script(YamlValue value) {
    String script = value.text();
    return value.locate(() -> ShellCommand.checkSyntax(script));
  }

  private static Expected expected(Map<String, YamlValue> members, Load load, Duration timeout) {
    if (load instanceof Load.Program
        || (load instanceof Load.Bench(var bench) && !bench.isPaced())) {
      forbid(members, List.of("sent"), "needs a load with a rate.");
    }
    switch (load) {
      case Load.Program _ ->
          forbid(
              members,
              WRITE_CHECKS,
              "cannot be measured for a command. Check its data with 'items' or 'check'.");
      case Load.Patterns(var plan) -> {
        forbid(members, List.of("exit-code"), "needs a load with 'command'.");
        forbid(
            members,
            WRITE_CHECKS,
            "cannot be measured for a workload file. Check its data with 'items' or 'check'.");
        if (plan.requests(Map.of()).writtenTables(/* withData= */ false).isEmpty()) {
          forbid(
              members,
              List.of("longest-gap"),
              "cannot be measured, because the workload does not write.");
        }
      }
      case Load.Bench(var workload) -> {
        forbid(members, List.of("exit-code"), "needs a load with 'command'.");
        if (!workload.writes()) {
          forbid(
              members,
              List.of("longest-gap", "lost", "duplicated"),
              "cannot be measured, because the workload does not write.");
        }
        if (!workload.keepsLedger()) {
          forbid(
              members,
              WRITE_CHECKS,
              "cannot be measured, because the items of this workload are not checked.");
        }
        if (!workload.checksReads()) {
          forbid(
              members,
              List.of("stale"),
              "cannot be measured, because the workload has no strongly consistent reads of single items.");
        }
      }
    }
    return new Expected(
        value(members, "lost", YamlValue::count, 0L),
        value(members, "stale", YamlValue::count, 0L),
        value(members, "duplicated", YamlValue::count, 0L),
        optional(members, "failed", YamlValue::count),
        value(members, "allowed-errors", ExperimentFile::errorCodes, Set.of()),
        optional(members, "longest-gap", YamlValue::positiveDuration),
        optional(members, "p99", YamlValue::positiveDuration),
        limits(members, load),
        value(members, "exit-code", code -> (int) code.number(0, 255), 0),
        value(members, "items", ExperimentFile::items, Map.of()),
        optional(members, "check", ExperimentFile::script),
        timeout);
  }

  /** The experiment's limits replace those of a workload file. */
  private static Expectations limits(Map<String, YamlValue> members, Load load) {
    var limits = Expectations.DEFAULT;
    if (load instanceof Load.Patterns(var plan)) {
      var overall = new HashMap<>(plan.expectations().overall());
      overall.keySet().removeAll(members.keySet());
      limits = new Expectations(overall, plan.expectations().patterns());
    }
    for (String key : List.of("sent", "p50", "throttled")) {
      var value = members.get(key);
      if (value != null) {
        var earlier = limits;
        String text = value.text();
        limits = value.locate(() -> earlier.with(key, text));
      }
    }
    return limits;
  }

  private static Map<String, Long> items(YamlValue value) {
    var counts = new TreeMap<String, Long>();
    value
        .members(key -> key.tableName(key.text()))
        .forEach((table, count) -> counts.put(table, count.count()));
    if (counts.isEmpty()) {
      throw value.error("'items' needs a table and its number of items, such as {Orders: 500}.");
    }
    return counts;
  }

  private static Set<String> errorCodes(YamlValue value) {
    var codes = new TreeSet<String>();
    for (var code : value.oneOrMore()) {
      if (!code.text().matches("[A-Z][A-Za-z0-9]+")) {
        throw code.error(
            "'%s' is not an error code. Write a list such as [ResourceNotFoundException, TransactionConflict]."
                .formatted(code.text()));
      }
      codes.add(code.text());
    }
    return codes;
  }
}
