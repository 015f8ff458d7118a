package dev.stator.control.placement.balance;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Placement;
import dev.stator.control.core.reconcile.Presplit;
import dev.stator.control.core.reconcile.replica.ReplicaRepairReconciler;
import dev.stator.control.placement.balance.policy.model.ClusterSnapshot;
import dev.stator.control.placement.balance.policy.model.NodeState;
import dev.stator.control.placement.balance.policy.model.PartitionState;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.heat.ClusterHeat;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds the policy's input from the metadata, the heartbeats and the measured heat. */
final class SnapshotBuilder {
  private final NodeReports reports;
  private final Function<ClusterImage, ClusterHeat> heatSource;

  SnapshotBuilder(NodeReports reports, Function<ClusterImage, ClusterHeat> heatSource) {
    this.reports = reports;
    this.heatSource = heatSource;
  }

  /**
   * @param listening how long this leader has been receiving heartbeats
   * @param refused the previous round's actions that were refused
   */
  ClusterSnapshot build(Metadata metadata, Duration listening, List<JobSpec> refused) {
    var image = metadata.image();
    var heat = heatSource.apply(image);
    return new ClusterSnapshot(
        nodes(metadata, heat, listening),
        partitions(image, heat),
        List.copyOf(metadata.jobs().values()),
        refused,
        image.clusterVersion());
  }

  private List<NodeState> nodes(Metadata metadata, ClusterHeat heat, Duration listening) {
    var image = metadata.image();
    var nodes = new ArrayList<NodeState>();
    for (var node : new TreeMap<>(image.nodes()).values()) {
      if (node.replacedBy() == null) {
        nodes.add(node(node, heat.nodes().get(node.nodeId()), listening));
      } else if (metadata.replicas().of(node.nodeId()) > 0) {
        // Its replicas are normally copied to its successor. If that is silent too, they are
        // rebuilt like those of any silent node.
        var successor = ReplicaRepairReconciler.successor(image, node).nodeId();
        if (!reports.alive(successor)) {
          nodes.add(
              new NodeState(
                  node.nodeId(),
                  Placement.zone(node),
                  false,
                  false,
                  silentMillis(successor, listening),
                  0,
                  0,
                  0,
                  0,
                  false,
                  reports.replicasMax(node.nodeId())));
        }
      }
    }
    return nodes;
  }

  private NodeState node(NodeRecord node, @Nullable NodeHeat heat, Duration listening) {
    return new NodeState(
        node.nodeId(),
        Placement.zone(node),
        node.draining(),
        reports.alive(node.nodeId()),
        silentMillis(node.nodeId(), listening),
        heat == null ? 0 : heat.cpu(),
        heat == null ? 0 : heat.busyCpu(),
        heat == null ? 0 : heat.diskTotalBytes(),
        heat == null ? 0 : heat.diskTotalBytes() - heat.diskUsedBytes(),
        reports.unfitToLead(node.nodeId()),
        reports.replicasMax(node.nodeId()));
  }

  private long silentMillis(String nodeId, Duration listening) {
    var since = reports.sinceLastContact(nodeId);
    return since == null ? listening.toMillis() : Math.min(since.toMillis(), listening.toMillis());
  }

  private static List<KeyRange> bulkPutRanges(ClusterImage image) {
    var ranges = new ArrayList<KeyRange>();
    for (var job : DataJob.active(image)) {
      var table = image.table(job.account(), job.region(), job.tableName());
      if (job.kind() == DataJob.Kind.BULK_PUT && table != null) {
        ranges.addAll(Keyspace.tableRanges(table.schema()));
      }
    }
    return ranges;
  }

  private List<PartitionState> partitions(ClusterImage image, ClusterHeat heat) {
    var health = new ReplicaHealth(reports);
    var loads = new PartitionLoads(image);
    // A table's throughput can rise and come to need a boundary that the balancer made earlier.
    var provisioned = Presplit.boundaries(image);
    var bulkPuts = bulkPutRanges(image);
    var partitions = new ArrayList<PartitionState>();
    for (var partition : image.partitions().values()) {
      var leader = health.leader(partition);
      var measured = heat.partitions().get(partition.partitionId());
      partitions.add(
          new PartitionState(
              partition,
              leader,
              health.ready(partition, leader),
              partition.automaticBoundary() && !provisioned.contains(partition.start()),
              !bulkPuts.isEmpty() && bulkPuts.stream().anyMatch(partition.range()::overlaps),
              measured == null ? null : loads.of(measured)));
    }
    return partitions;
  }
}
