package dev.stator.admin.doctor;

import static dev.stator.runtime.health.Finding.Check.ZONES;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.rpc.health.Server;
import dev.stator.rpc.health.Survey;
import dev.stator.rpc.health.ZoneTolerance;
import dev.stator.rpc.health.ZoneToleranceRules;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.security.ProcessRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks that the cluster survives the loss of one zone or machine. Only storage nodes declare a
 * zone, so a member or router is in the zone of the storage nodes on its machine, if there are any.
 */
final class ZoneRules {
  private static final int ZONES_NEEDED = ZoneToleranceRules.ZONES_NEEDED;

  private ZoneRules() {}

  static List<Finding> check(Survey survey) {
    if (isLocalMode(survey)) {
      return List.of(
          ZONES.warning(
              List.of(),
              "This is 'stator local', so the loss of one process or disk stops all servers.",
              "That suits development and tests. For data that you cannot lose, deploy a cluster on three machines."));
    }
    var drained = survey.drained();
    var nodes =
        survey.servers(ProcessRole.STORAGE_NODE).stream()
            .filter(node -> !drained.contains(node.name()))
            .toList();
    var zones = group(nodes, Server::az);
    var findings = new ArrayList<Finding>();
    boolean hasPartitions = !survey.snapshot().image().partitions().isEmpty();
    if (hasPartitions) {
      findings.addAll(nodes(nodes, zones));
      findings.addAll(replicas(survey));
    }
    var machines = group(nodes, Server::machine);
    Function<Server, String> location =
        server -> {
          var local =
              group(machines.getOrDefault(server.machine(), List.of()), Server::az).keySet();
          return local.size() == 1 ? local.iterator().next() : server.machine();
        };
    if (ZoneToleranceRules.members(survey.members()).isEmpty()) {
      findings.addAll(members(survey.servers(ProcessRole.CONTROL_PLANE), location));
    }
    var routers = survey.servers(ProcessRole.ROUTER);
    if (routers.size() == 1
        || group(routers, location).values().stream()
            .anyMatch(each -> each.size() == routers.size())) {
      findings.add(
          ZONES.warning(
              Survey.names(routers),
              "The loss of one zone or machine stops all routers.",
              "Run a router in each zone."));
    }
    return !hasPartitions
        ? findings
        : ZONES.orOk(
            findings,
            "%s nodes are in %s zones, and no zone holds a majority of any partition's replicas."
                .formatted(nodes.size(), zones.size()));
  }

  /** Recognizes {@code stator local} by the names of the directories in its data directory. */
  static boolean isLocalMode(Survey survey) {
    var paths =
        survey.facts().values().stream()
            .map(facts -> facts.disk().path())
            .collect(Collectors.toSet());
    return group(survey.servers(), Server::machine).size() == 1
        && paths.stream()
            .filter(path -> path.endsWith("/node-a"))
            .map(path -> path.substring(0, path.lastIndexOf('/')))
            .anyMatch(data -> paths.contains(data + "/control-plane"));
  }

  /** Leaves out the servers whose key is empty, which means unknown. */
  private static Map<String, List<Server>> group(
      List<Server> servers, Function<Server, String> key) {
    return servers.stream()
        .filter(server -> !key.apply(server).isEmpty())
        .collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()));
  }

  private static List<Finding> nodes(List<Server> nodes, Map<String, List<Server>> zones) {
    var findings = new ArrayList<Finding>();
    var counts = new TreeMap<String, Integer>();
    zones.forEach((zone, members) -> counts.put(zone, members.size()));
    if (zones.size() < ZONES_NEEDED) {
      findings.add(
          ZONES.warning(
              List.of(),
              "Storage nodes are in fewer than three zones: " + counts + ".",
              "Start storage nodes with another --az."));
    } else if (zones.size() == ZONES_NEEDED
        && Collections.max(counts.values()) >= 2 * Collections.min(counts.values())) {
      findings.add(
          ZONES.warning(
              List.of(),
              "Zones have uneven numbers of nodes: " + counts + ".",
              "Add nodes to the smallest zone. It holds a replica of every partition, so it limits the cluster."));
    }
    for (var together : group(nodes, Server::machine).values()) {
      if (group(together, Server::az).size() > 1) {
        findings.add(
            ZONES.warning(
                Survey.names(together),
                "These nodes claim different zones but run on one machine.",
                "In production, give --az the real zone or rack of each machine."));
      }
    }
    return findings;
  }

  /** {@link ZoneToleranceRules} reports the partitions that have enough replicas. */
  private static List<Finding> replicas(Survey survey) {
    var findings = new ArrayList<Finding>();
    for (int count = 1; count < ZONES_NEEDED; count++) {
      var partitionIds = partitionsWith(survey, count);
      if (!partitionIds.isEmpty()) {
        findings.add(
            ZONES.warning(
                List.of(),
                (count == 1 ? "There is only one replica of " : "There are only two replicas of ")
                    + ZoneTolerance.listPartitions(partitionIds)
                    + ".",
                "For data that you cannot lose, create a cluster with --replicas 3."));
      }
    }
    return findings;
  }

  private static List<Long> partitionsWith(Survey survey, int replicas) {
    return survey.snapshot().image().partitions().values().stream()
        .filter(partition -> partition.replicas().size() == replicas)
        .map(PartitionRecord::partitionId)
        .toList();
  }

  private static List<Finding> members(List<Server> members, Function<Server, String> location) {
    if (members.size() < ZONES_NEEDED) {
      return List.of(
          ZONES.warning(
              Survey.names(members),
              "The control plane has fewer than three members, so it tolerates no failure.",
              "Add members in other zones with 'stator control-plane --join'."));
    }
    var byLocation = group(members, location);
    return new ZoneTolerance(members.stream().map(location).toList())
        .criticalZones().stream()
            .filter(byLocation::containsKey)
            .map(byLocation::get)
            .map(together ->
                ZONES.warning(
                    Survey.names(together),
                    "These members share a zone or machine, whose loss stops the control plane.",
                    "Replace members with new ones in other zones; see 'stator cluster members --help'."))
            .toList();
  }
}
