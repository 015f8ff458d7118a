package dev.stator.deploy.role.inherit;

import static dev.stator.deploy.role.inherit.RouterRecord.ACCOUNT;
import static dev.stator.deploy.role.inherit.RouterRecord.KINESIS_ENDPOINT;
import static dev.stator.deploy.role.inherit.RouterRecord.REGION;
import static dev.stator.deploy.role.inherit.RouterRecord.WEB_IDENTITY;
import static dev.stator.runtime.health.Finding.Check.SETTINGS;

import dev.stator.deploy.role.options.StartupSettings;
import dev.stator.deploy.settings.Settings;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.security.ProcessRole;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** Compares the settings that a role runs with to those of its cluster. */
final class SettingDifferences {
  private static final String CLUSTER = "the cluster";
  private static final String LEADER = "the control plane's leader";

  private SettingDifferences() {}

  /**
   * @param ofRouter a router's values under the names of {@link RouterRecord}
   */
  static List<Finding> of(
      ProcessRole role, Settings running, Map<String, String> ofRouter, ClusterImage map) {
    var findings = new ArrayList<Finding>();
    if (map.partitions().isEmpty()) {
      return findings; // The records may not have been written yet.
    }
    var own = new TreeMap<>(LeaderRecord.of(running));
    var ofLeader = LeaderRecord.read(map);
    var names = new TreeSet<>(List.of(LeaderRecord.ELECTION_TIMEOUT));
    if (role == ProcessRole.ROUTER) {
      findings.addAll(router(ofRouter, map));
    } else if (role == ProcessRole.STORAGE_NODE) {
      findings.addAll(node(running.text(REGION).orElse(""), map));
      names.add(LeaderRecord.OBJECT_STORE);
    } else {
      own.putAll(StartupSettings.of(running, Map.of()));
      names.addAll(own.keySet());
      names.addAll(ofLeader.keySet());
    }
    LeaderRecord.OBJECT_STORE_OPTIONS.forEach(names::remove);
    if (role != ProcessRole.ROUTER
        && own.getOrDefault(LeaderRecord.OBJECT_STORE, "")
            .equals(ofLeader.get(LeaderRecord.OBJECT_STORE))) {
      names.addAll(LeaderRecord.OBJECT_STORE_OPTIONS);
    }
    if (!ofLeader.isEmpty()) {
      for (String name : names) {
        String whose = LeaderRecord.INHERITED.contains(name) ? CLUSTER : LEADER;
        findings.addAll(compare(List.of(name), own, ofLeader, whose));
      }
    }
    return findings;
  }

  private static List<Finding> router(Map<String, String> own, ClusterImage map) {
    var findings = new ArrayList<Finding>();
    var recorded = RouterRecord.read(map);
    var scope = RouterRecord.scope(own);
    if (!map.tables().isEmpty() && !scope.hasTables(map)) {
      String flags = RouterRecord.scope(recorded).flags();
      findings.add(
          SETTINGS.failure(
              List.of(),
              "The router finds no tables: it runs with %s, but the cluster's tables are stored under %s."
                  .formatted(scope.flags(), flags),
              "Restart it with %s. If the difference is intended, create a table through this router."
                  .formatted(flags)));
    } else {
      var names = List.of(ACCOUNT, REGION).stream().filter(recorded::containsKey).toList();
      findings.addAll(compare(names, own, recorded, CLUSTER));
    }
    if (map.properties().containsKey(RouterRecord.KEY)) {
      findings.addAll(
          compare(
              List.of(KINESIS_ENDPOINT, WEB_IDENTITY),
              own,
              recorded,
              "the router that started last"));
    }
    return findings;
  }

  private static List<Finding> node(String region, ClusterImage map) {
    String usual = NodeRegion.usual(map);
    return usual == null || usual.equals(region)
        ? List.of()
        : List.of(
            SETTINGS.warning(
                List.of(),
                "The node's region is %s, but other nodes have %s, so its zone counts as a further one."
                    .formatted(region, usual),
                "Unless that is intended, restart it with --region " + usual + "."));
  }

  private static List<Finding> compare(
      Collection<String> names, Map<String, String> own, Map<String, String> other, String whose) {
    var findings = new ArrayList<Finding>();
    for (String name : names) {
      String ownValue = own.getOrDefault(name, "");
      String otherValue = other.getOrDefault(name, "");
      if (!ownValue.equals(otherValue)) {
        findings.add(
            SETTINGS.warning(
                List.of(),
                "It runs with %s, but %s has %s."
                    .formatted(describe(name, ownValue), whose, describe(name, otherValue)),
                "Unless that is intended, give all servers the same value, and restart those that differ."));
      }
    }
    return findings;
  }

  private static String describe(String name, String value) {
    return value.isEmpty() ? "no " + name : name + " = " + value;
  }
}
