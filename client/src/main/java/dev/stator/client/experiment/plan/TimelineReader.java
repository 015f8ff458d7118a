package dev.stator.client.experiment.plan;

import dev.stator.client.experiment.bench.BenchWorkload;
import dev.stator.client.experiment.fault.IoFaultKind;
import dev.stator.client.experiment.plan.Experiment.Load;
import dev.stator.client.experiment.yaml.YamlValue;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.client.support.cluster.SingleNodeServer;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.fault.ApiFault;
import dev.stator.model.fault.FaultKind;
import dev.stator.model.settings.Quantity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the steps of a timeline, and checks them against the cluster and the load. */
final class TimelineReader {
  private static final int ADDED_NODES_MAX = 6;
  private static final List<String> ACTIONS =
      List.of(
          "kill",
          "pause",
          "restart",
          "split",
          "add-node",
          "disconnect",
          "fault",
          "slow-disk",
          "stall-disk",
          "slow-link",
          "cut-link");
  private static final List<String> FAULT_KEYS =
      List.of("table", "operations", "probability", "seed", "delay");
  private static final List<String> KEYS =
      Stream.of(List.of("at", "for", "region", "to"), ACTIONS, FAULT_KEYS)
          .flatMap(List::stream)
          .toList();

  private final Experiment.Cluster cluster;
  private final @Nullable BenchWorkload workload;
  private final Duration end;
  private final String endSetting;
  private final Map<String, Integer> addedNodes = new HashMap<>();

  TimelineReader(Experiment.Cluster cluster, Load load, Duration commandTimeout) {
    this.cluster = cluster;
    this.workload = load instanceof Load.Bench bench ? bench.workload() : null;
    this.end =
        switch (load) {
          case Load.Bench(var built) -> built.duration();
          case Load.Patterns(var plan) -> plan.stages().duration();
          case Load.Program _ -> commandTimeout;
        };
    this.endSetting =
        switch (load) {
          case Load.Bench _ -> "--seconds";
          case Load.Patterns _ -> "the workload's 'stages'";
          case Load.Program _ -> "'timeout'";
        };
  }

  /** Returns the steps by time. Steps with the same time keep their order. */
  List<Step> read(YamlValue timeline) {
    // A step can name a node that an earlier one adds.
    var entries = new ArrayList<>(timeline.list());
    entries.sort(Comparator.comparing(this::time));
    var steps = new ArrayList<Step>();
    for (var entry : entries) {
      var step = step(steps.size(), entry);
      for (var earlier : steps) {
        if (overlaps(earlier, step)) {
          throw entry.error(
              "The same fault from line "
                  + earlier.line()
                  + " still lasts at this time. End it earlier with 'for'.");
        }
      }
      steps.add(step);
    }
    return List.copyOf(steps);
  }

  /** The later of two such faults would replace the earlier one, or be ended by it. */
  private static boolean overlaps(Step earlier, Step later) {
    var duration = earlier.duration();
    if (duration != null && earlier.at().plus(duration).compareTo(later.at()) <= 0) {
      return false;
    }
    if (earlier.action() instanceof Step.Inject(var one)
        && later.action() instanceof Step.Inject(var other)) {
      return one.id().equals(other.id()) && earlier.region().equals(later.region());
    }
    return earlier.action() instanceof Step.Disconnect && later.action() instanceof Step.Disconnect;
  }

  private Duration time(YamlValue entry) {
    var at = entry.members(KEYS).get("at");
    if (at == null) {
      throw entry.error("The step needs a time, such as 'at: 5s'.");
    }
    if (at.duration().compareTo(end) >= 0) {
      throw at.error(
          "The load ends after %s, before this step. Increase %s."
              .formatted(Quantity.formatMillis(end.toMillis()), endSetting));
    }
    return at.duration();
  }

  private Step step(int number, YamlValue entry) {
    var members = entry.members(KEYS);
    var actions = members.keySet().stream().filter(ACTIONS::contains).toList();
    if (actions.size() != 1) {
      throw entry.error("The step needs exactly one of " + String.join(", ", ACTIONS) + ".");
    }
    String key = actions.getFirst();
    members.forEach((other, value) -> {
      if (!other.equals(key) && !accepts(key, other)) {
        throw value.error("'" + other + "' cannot be used with '" + key + "'.");
      }
    });
    var lasts = members.get("for");
    var duration = lasts == null ? null : lasts.positiveDuration();
    var regionValue = members.get("region");
    String region =
        regionValue == null
            ? cluster.regions().getFirst()
            : region(regionValue, regionValue.text());
    var action = action(key, members, region);
    if (action instanceof Step.Stop(var _, var target) && target.kind() == Target.Kind.REGION) {
      if (regionValue != null) {
        throw regionValue.error("The target already names a region.");
      }
      region = target.name();
    }
    return new Step(number, entry.line(), time(entry), duration, region, action);
  }

  private static boolean accepts(String action, String key) {
    return switch (key) {
      case "at" -> true;
      case "for" -> !List.of("restart", "split", "add-node").contains(action);
      case "region" -> !action.equals("disconnect");
      case "to" -> List.of("slow-link", "cut-link").contains(action);
      case "delay" -> List.of("fault", "slow-disk", "slow-link").contains(action);
      default -> action.equals("fault");
    };
  }

  private Step.Action action(String key, Map<String, YamlValue> members, String region) {
    var value = Objects.requireNonNull(members.get(key));
    return switch (key) {
      case "kill" -> new Step.Stop(Step.Signal.KILL, target(value, region));
      case "pause" -> new Step.Stop(Step.Signal.PAUSE, target(value, region));
      case "restart" -> new Step.Stop(Step.Signal.RESTART, target(value, region));
      case "slow-disk" -> ioFault(IoFaultKind.SLOW_DISK, value, members, region);
      case "stall-disk" -> ioFault(IoFaultKind.STALL_DISK, value, members, region);
      case "slow-link" -> ioFault(IoFaultKind.SLOW_LINK, inCluster(value), members, region);
      case "cut-link" -> ioFault(IoFaultKind.CUT_LINK, inCluster(value), members, region);
      case "split" -> new Step.Split(table(inCluster(value), value.text()));
      case "add-node" -> addNode(inCluster(value), region);
      case "disconnect" -> disconnect(value);
      default -> new Step.Inject(fault(value, members));
    };
  }

  private Step.Action ioFault(
      IoFaultKind kind, YamlValue value, Map<String, YamlValue> members, String region) {
    var target = targetWithinRegion(value, region);
    var to = members.get("to");
    var peer = to == null ? null : targetWithinRegion(to, region);
    boolean named = target.kind() == Target.Kind.PROCESS;
    if (kind.isDisk()
        && named
        && names(ServerRole.ROUTER, cluster.routers()).contains(target.name())) {
      throw value.error("A router stores no data. Name a storage node or a control plane member.");
    }
    if (!kind.isDisk()
        && (peer == null ? target.kind() == Target.Kind.ALL : named && target.equals(peer))) {
      throw value.error("The link has no other end. Name one with 'to'.");
    }
    var given = members.get("delay");
    var delay = given == null ? IoFaultKind.DELAY_DEFAULT : given.positiveDuration();
    if (given != null && delay.compareTo(IoFaultKind.DELAY_MAX) > 0) {
      throw given.error("'delay' must be at most 1m.");
    }
    return new Step.IoFault(kind, target, peer, delay);
  }

  private Target targetWithinRegion(YamlValue value, String region) {
    var target = target(value, region);
    if (target.kind() == Target.Kind.REGION) {
      throw value.error(
          "This fault applies within a region. Use the key 'region', or 'disconnect: regions'.");
    }
    return target;
  }

  private YamlValue inCluster(YamlValue value) {
    if (cluster.singleNode()) {
      throw value.error(value.subject() + " cannot be used with 'single-node'.");
    }
    return value;
  }

  private Step.Action addNode(YamlValue value, String region) {
    if (addedNodes.merge(region, 1, Integer::sum) > ADDED_NODES_MAX) {
      throw value.error("An experiment adds at most " + ADDED_NODES_MAX + " nodes to a region.");
    }
    return new Step.AddNode(zone(value, value.text().replaceFirst("^zone\\s+", "")));
  }

  private Step.Action disconnect(YamlValue value) {
    if (!value.text().equals("regions") || cluster.regions().size() != 2) {
      throw value.error("Write 'disconnect: regions', and give the cluster two 'regions'.");
    }
    return new Step.Disconnect();
  }

  private Target target(YamlValue value, String region) {
    var words = value.words();
    String name = String.join(" ", words.subList(1, words.size()));
    var processes = processes(region);
    if (value.text().equals("all")) {
      return new Target(Target.Kind.ALL, "");
    }
    if (processes.contains(value.text())) {
      return new Target(Target.Kind.PROCESS, value.text());
    }
    if (words.getFirst().equals("node") && name.startsWith("n") && processes.contains(name)) {
      return new Target(Target.Kind.PROCESS, name);
    }
    if (cluster.singleNode()) {
      throw value.error("With 'single-node', the target must be n1 or all.");
    }
    return switch (words.getFirst()) {
      case "leader" -> new Target(Target.Kind.LEADER, tableOrDefault(value, name));
      case "follower" -> new Target(Target.Kind.FOLLOWER, tableOrDefault(value, name));
      case "zone" -> new Target(Target.Kind.ZONE, zone(value, name));
      case "region" -> new Target(Target.Kind.REGION, region(value, name));
      case String word when word.equals("control-plane-leader") && name.isEmpty() ->
          new Target(Target.Kind.CONTROL_PLANE_LEADER, "");
      case String word when word.equals("control-plane") && name.isEmpty() ->
          new Target(Target.Kind.CONTROL_PLANE, "");
      default ->
          throw value.error(
              "There is no target '%s'. Use leader, follower, zone ZONE, region REGION, control-plane-leader, control-plane, all or one of %s."
                  .formatted(value.text(), String.join(", ", processes)));
    };
  }

  private List<String> processes(String region) {
    if (cluster.singleNode()) {
      return List.of(SingleNodeServer.NAME);
    }
    return Stream.of(
            names(ServerRole.CONTROL_PLANE, cluster.controlPlanes()),
            names(ServerRole.STORAGE_NODE, cluster.nodes() + addedNodes.getOrDefault(region, 0)),
            names(ServerRole.ROUTER, cluster.routers()))
        .flatMap(List::stream)
        .toList();
  }

  private static List<String> names(ServerRole role, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(role::member).toList();
  }

  private static String zone(YamlValue value, String name) {
    String zone = name.toUpperCase(Locale.ROOT);
    if (!ThrowawayCluster.ZONES.contains(zone)) {
      throw value.error(
          "There is no zone '"
              + name
              + "'. The zones are "
              + String.join(", ", ThrowawayCluster.ZONES)
              + ".");
    }
    return zone;
  }

  private String region(YamlValue value, String name) {
    if (!cluster.regions().contains(name)) {
      throw value.error(
          "There is no region '"
              + name
              + "'. The cluster has "
              + String.join(" and ", cluster.regions())
              + ".");
    }
    return name;
  }

  private String tableOrDefault(YamlValue value, String name) {
    if (!name.isEmpty()) {
      return table(value, name);
    }
    if (workload == null) {
      throw value.error(
          "Name the table that the load uses, such as '" + value.text() + " Orders'.");
    }
    return workload.table();
  }

  private String table(YamlValue value, String name) {
    if (workload != null && cluster.init() == null && !name.equals(workload.table())) {
      throw value.error(
          "There is no table '" + name + "'. The workload uses " + workload.table() + ".");
    }
    return value.tableName(name);
  }

  private ApiFault fault(YamlValue kindValue, Map<String, YamlValue> members) {
    String id = kindValue.text();
    var kind = kindValue.locate(() -> FaultKind.of(id));
    var lasts = members.get("for");
    var duration = lasts == null ? ApiFault.DURATION_MAX : lasts.positiveDuration();
    var fields = new HashMap<>(Map.of("kind", id, "duration", duration.toMillis() + "ms"));
    if (kind.hasDelay() && members.containsKey("delay")) {
      fields.put("delay", "1ms"); // Replaced below.
    }
    // The fields are added one by one, so that an error names the line of the wrong one.
    var fault = kindValue.locate(() -> ApiFault.parse(fields));
    for (String key : FAULT_KEYS) {
      var value = members.get(key);
      if (value != null) {
        fields.put(key, faultField(key, value));
        fault = value.locate(() -> ApiFault.parse(fields));
      }
    }
    return fault;
  }

  private String faultField(String key, YamlValue value) {
    return switch (key) {
      case "table" -> table(value, value.text());
      case "operations" ->
          value.oneOrMore().stream().map(YamlValue::text).collect(Collectors.joining(","));
      default -> value.text();
    };
  }
}
