package dev.stator.admin.overview;

import dev.stator.admin.status.StatusReport;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.proto.balancer.BalancerStatus;
import dev.stator.proto.node.NodeReport;
import dev.stator.rpc.health.ClusterSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The nodes, partitions and jobs of a cluster at one moment. Building one takes time in proportion
 * to the number of replicas.
 *
 * @param notice why the state of nodes and partitions is unknown, or null if it is known
 * @param controlPlaneLeader the member's ID, or null if there is none
 * @param nodes by zone and ID, without those that were replaced
 * @param partitions in key order
 * @param jobs oldest first
 * @param balancer null without a control plane leader
 */
public record ClusterOverview(
    ClusterImage image,
    @Nullable String notice,
    @Nullable String controlPlaneLeader,
    List<NodeOverview> nodes,
    List<PartitionOverview> partitions,
    List<JobRecord> jobs,
    @Nullable BalancerStatus balancer) {
  /** Six heartbeats. The control plane itself waits longer before it acts. */
  private static final long SILENCE_MILLIS_MAX = 3_000;

  /** The reports of this many partitions are in memory at a time. */
  private static final int PAGE_PARTITIONS = 10_000;

  /** Returns an overview of only the map. */
  public static ClusterOverview ofMap(ClusterImage image, String notice) {
    var partitions =
        image.partitions().values().stream()
            .map(partition -> new PartitionOverview(partition, null, null))
            .toList();
    var nodes = nodes(image, partitions, Map.of(), Map.of());
    return new ClusterOverview(image, notice, null, nodes, partitions, List.of(), null);
  }

  /** Combines the leader's report with a map, which may be slightly older or newer. */
  public static ClusterOverview of(LeaderReport report, ClusterImage image) {
    var records = List.copyOf(image.partitions().values());
    var members = report.members().apply(page(records, 0));
    String leader = members.leader();
    var contacts = index(report.balancer().nodes(), BalancerStatus.Node::nodeId);
    if (contacts.values().stream().anyMatch(node -> state(node) == NodeOverview.State.UNKNOWN)) {
      var map =
          ofMap(
              image,
              "The control plane has a new leader, which is waiting for the nodes' heartbeats.");
      return new ClusterOverview(
          image, map.notice, leader, map.nodes, map.partitions, report.jobs(), report.balancer());
    }
    var heat = index(report.heat().partitions(), PartitionHeat::partitionId);
    var partitions = new ArrayList<PartitionOverview>();
    for (int from = 0; from < records.size(); from += PAGE_PARTITIONS) {
      var page = page(records, from);
      members = from == 0 ? members : report.members().apply(page);
      var reports = index(members.reports(), NodeReport::nodeId);
      reports.keySet().removeIf(nodeId -> state(contacts.get(nodeId)) != NodeOverview.State.UP);
      var snapshot = new ClusterSnapshot(image, reports);
      page.forEach(each ->
          partitions.add(
              new PartitionOverview(
                  each, StatusReport.partition(snapshot, each), heat.get(each.partitionId()))));
    }
    var nodes = nodes(image, partitions, contacts, index(report.heat().nodes(), NodeHeat::nodeId));
    return new ClusterOverview(
        image, null, leader, nodes, partitions, report.jobs(), report.balancer());
  }

  private static List<PartitionRecord> page(List<PartitionRecord> records, int from) {
    return records.subList(from, Math.min(records.size(), from + PAGE_PARTITIONS));
  }

  /** Returns the partition with this ID, or null. */
  public @Nullable PartitionOverview partition(long partitionId) {
    return partitions.stream().filter(each -> each.id() == partitionId).findFirst().orElse(null);
  }

  private static List<NodeOverview> nodes(
      ClusterImage image,
      List<PartitionOverview> partitions,
      Map<String, BalancerStatus.Node> contacts,
      Map<String, NodeHeat> heat) {
    var replicas = new HashMap<String, Integer>();
    var leaders = new HashMap<String, Integer>();
    var loads = new HashMap<String, HeatRates>();
    for (var partition : partitions) {
      partition.record().replicas().forEach(nodeId -> replicas.merge(nodeId, 1, Integer::sum));
      String leader = partition.leader();
      if (leader != null) {
        leaders.merge(leader, 1, Integer::sum);
        loads.merge(leader, partition.rates(), HeatRates::plus);
      }
    }
    return image.nodes().values().stream()
        .filter(node -> node.replacedBy() == null)
        .sorted(
            Comparator.comparing(NodeRecord::az)
                .thenComparingInt(node -> node.nodeId().length())
                .thenComparing(NodeRecord::nodeId))
        .map(node -> {
          var contact = contacts.get(node.nodeId());
          var state = state(contact);
          return new NodeOverview(
              node,
              state,
              contact == null ? 0 : contact.silentMillis(),
              replicas.getOrDefault(node.nodeId(), 0),
              leaders.getOrDefault(node.nodeId(), 0),
              loads.getOrDefault(node.nodeId(), HeatRates.ZERO),
              state == NodeOverview.State.UP ? heat.get(node.nodeId()) : null);
        })
        .toList();
  }

  private static NodeOverview.State state(BalancerStatus.@Nullable Node contact) {
    if (contact == null) {
      return NodeOverview.State.UNKNOWN;
    }
    if (contact.silentMillis() > SILENCE_MILLIS_MAX) {
      return NodeOverview.State.DOWN;
    }
    return contact.alive() ? NodeOverview.State.UP : NodeOverview.State.UNKNOWN;
  }

  private static <K, V> Map<K, V> index(List<V> values, Function<V, K> key) {
    var index = new HashMap<K, V>();
    values.forEach(value -> index.put(key.apply(value), value));
    return index;
  }
}
