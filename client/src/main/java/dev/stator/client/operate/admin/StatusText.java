package dev.stator.client.operate.admin;

import dev.stator.admin.status.StatusReport;
import dev.stator.client.Columns;
import dev.stator.client.FindingsText;
import dev.stator.client.operate.admin.keys.KeysText;
import dev.stator.rpc.health.HealthReport;
import dev.stator.rpc.health.ReplicaCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Formats a status report as tables. */
final class StatusText {
  private StatusText() {}

  static String columns(StatusReport report) {
    var nodes = new ArrayList<List<String>>();
    nodes.add(List.of("NODE", "AZ", "ADDRESS", "STATE"));
    for (var node : report.nodes()) {
      nodes.add(List.of(node.nodeId(), node.az(), node.address(), state(node)));
    }
    var partitions = new ArrayList<List<String>>();
    partitions.add(
        List.of("PARTITION", "RANGE", "LEADER", "TERM", "REPLICAS  node/AZ applied lag"));
    for (var partition : report.partitions()) {
      String leader = partition.leader();
      partitions.add(
          List.of(
              Long.toString(partition.id()),
              partition.range(),
              leader != null ? leader : partition.leaderUnknown() ? "UNKNOWN" : "NONE",
              Long.toString(partition.term()),
              String.join("   ", partition.replicas().stream().map(StatusText::replica).toList())));
    }
    return "cluster %s   map version %d   control plane %s%n%n%s%n%s%s%s%s%s%s"
        .formatted(
            report.clusterId(),
            report.mapVersion(),
            report.controlPlane(),
            Columns.align(nodes),
            Columns.align(partitions),
            lags(report),
            report.jobs().isEmpty() ? "" : "\n" + JobText.columns(report.jobs()),
            report.indexBuilds().isEmpty()
                ? ""
                : "\n" + IndexBuildText.columns(report.indexBuilds()),
            KeysText.forClusterStatus(report.encryption())
                + plantedBugs(report)
                + findings(report.health()),
            report.upgradePending()
                ? "%nAn upgrade is pending; the cluster is at version %d. Run 'stator upgrade status'.%n"
                    .formatted(report.clusterVersion())
                : "");
  }

  private static String findings(HealthReport health) {
    return health.findings().isEmpty() ? "" : "\n" + FindingsText.format(health);
  }

  private static String state(StatusReport.Node node) {
    var state = node.alive() ? "alive" : "UNREACHABLE";
    if (!node.draining()) {
      return state;
    }
    return state
        + (node.replicas() == 0 ? ", drained" : ", draining: " + node.replicas() + " left");
  }

  /** Lists the partitions whose global indexes lag. */
  private static String lags(StatusReport report) {
    var text = new StringBuilder();
    for (var partition : report.partitions()) {
      if (partition.indexLagMillis() > 0) {
        text.append(
            "%nGlobal index propagation lags by %d ms on partition %d.%n"
                .formatted(partition.indexLagMillis(), partition.id()));
      }
    }
    return text.toString();
  }

  private static String plantedBugs(StatusReport report) {
    var text = new StringBuilder();
    for (var node : report.nodes()) {
      if (!node.plantedBugs().isEmpty()) {
        text.append(
            "%nWARNING: %s runs with planted bugs and may lose or corrupt data: %s%n  Restart it without the planted-bug setting.%n"
                .formatted(node.nodeId(), String.join(", ", node.plantedBugs())));
      }
    }
    return text.toString();
  }

  private static String replica(StatusReport.Replica replica) {
    return state(replica)
        + switch (replica.vote()) {
          case VOTER -> "";
          case JOINING -> " (joining)";
          case LEAVING -> " (leaving)";
          case NONE -> " (no vote)";
        };
  }

  private static String state(StatusReport.Replica replica) {
    String name = replica.nodeId() + "/" + replica.az() + " ";
    if (replica.stopped()) {
      return name + "STOPPED";
    }
    if (Set.of(
            ReplicaCondition.ISOLATED,
            ReplicaCondition.STUCK,
            ReplicaCondition.WAITING,
            ReplicaCondition.CONFLICT)
        .contains(replica.condition())) {
      return name + replica.condition();
    }
    return replica.reachable()
        ? name + replica.appliedIndex() + " lag " + replica.lag()
        : name + "unreachable";
  }
}
