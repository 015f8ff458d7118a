package dev.stator.control.placement.balance;

import static dev.stator.runtime.health.Finding.Check.LOAD;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Presplit;
import dev.stator.control.core.reconcile.ReplicaCounts;
import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.runtime.health.Finding;
import java.util.ArrayList;
import java.util.List;

/** The health findings that call for more storage nodes or larger machines. */
public final class LoadFindings {
  private LoadFindings() {}

  /** Warns of the running nodes that have only the reserve of their replica limit left. */
  public static List<Finding> ofReplicas(Metadata metadata, NodeReports reports) {
    var counts = new ReplicaCounts(metadata, reports);
    var findings = new ArrayList<Finding>();
    for (var report : reports.latest()) {
      var node = metadata.image().nodes().get(report.nodeId());
      int replicas = counts.of(report.nodeId());
      if (node != null
          && node.takesReplicas()
          && reports.alive(node.nodeId())
          && replicas >= ReplicasPerNode.withoutReserve(report.replicasMax())) {
        findings.add(
            LOAD.warning(
                List.of(node.nodeId()),
                "The node has %d replicas and a limit of %d, so the balancer no longer splits its partitions."
                    .formatted(replicas, report.replicasMax()),
                "Add a storage node in its zone, or raise the resource that its log names after 'replicas:'."));
      }
    }
    return findings;
  }

  public static List<Finding> ofPresplits(Metadata metadata, NodeReports reports) {
    var tables = Presplit.skipped(metadata, reports);
    return tables.isEmpty()
        ? List.of()
        : List.of(
            LOAD.warning(
                tables.stream().map(table -> "table " + table.name()).sorted().toList(),
                "The table has fewer partitions than its throughput calls for. Pre-splitting has stopped, because the nodes hold half of their replica limit.",
                "Merge unused partitions or add storage nodes. Then update the table, or split it with 'stator cluster split'."));
  }

  public static List<Finding> ofCpu(Balancer balancer) {
    var partitions = balancer.saturatedPartitions();
    return partitions.isEmpty()
        ? List.of()
        : List.of(
            LOAD.warning(
                partitions,
                "The load saturates a machine's CPU. A split would not help, because no other node has idle CPU.",
                "Add cores, or a storage node on another machine in each zone. See 'stator cluster balancer status'."));
  }
}
