package dev.stator.control.placement.balance;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.placement.balance.policy.Plan;
import dev.stator.control.placement.balance.policy.model.ClusterSnapshot;
import dev.stator.control.placement.balance.policy.model.NodeState;
import dev.stator.control.placement.balance.policy.model.PartitionLoad;
import dev.stator.control.placement.balance.policy.model.PartitionState;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.settings.BalancerState;
import dev.stator.proto.balancer.BalancerStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;

/** Summarises a snapshot and its plan for the operator. */
final class StatusBuilder {
  /** Keeps the reply small when thousands of partitions have the same problem. */
  private static final int FINDINGS_MAX = 1_000;

  private StatusBuilder() {}

  static BalancerStatus build(ClusterImage image, ClusterSnapshot snapshot, Plan plan) {
    return new BalancerStatus(
        BalancerState.of(image),
        nodes(image, snapshot),
        snapshot.jobs().stream().filter(JobRecord::automatic).toList(),
        plan.actions().stream()
            .map(each -> new BalancerStatus.Action(each.job(), each.rule().name(), each.reason()))
            .toList(),
        plan.findings().stream()
            .limit(FINDINGS_MAX)
            .map(
                each -> new BalancerStatus.Finding(each.kind().name(), each.subject(), each.text()))
            .toList());
  }

  /** Updates the parts of a status that need no planning. */
  static BalancerStatus withCurrentJobs(BalancerStatus status, Metadata metadata) {
    return new BalancerStatus(
        BalancerState.of(metadata.image()),
        status.nodes(),
        metadata.jobs().values().stream().filter(JobRecord::automatic).toList(),
        status.plan(),
        status.findings());
  }

  private static List<BalancerStatus.Node> nodes(ClusterImage image, ClusterSnapshot snapshot) {
    var replicas = new HashMap<String, Integer>();
    var led = new HashMap<String, List<PartitionState>>();
    for (var partition : snapshot.partitions()) {
      partition.record().replicas().forEach(nodeId -> replicas.merge(nodeId, 1, Integer::sum));
      var leader = partition.leader();
      if (leader != null) {
        led.computeIfAbsent(leader, _ -> new ArrayList<>()).add(partition);
      }
    }
    return snapshot.nodes().stream()
        .map(node ->
            node(
                node,
                Objects.requireNonNull(image.nodes().get(node.nodeId())).az(),
                replicas.getOrDefault(node.nodeId(), 0),
                led.getOrDefault(node.nodeId(), List.of())))
        .toList();
  }

  private static BalancerStatus.Node node(
      NodeState node, String az, int replicas, List<PartitionState> led) {
    var loads = led.stream().map(PartitionState::load).filter(Objects::nonNull).toList();
    return new BalancerStatus.Node(
        node.nodeId(),
        az,
        node.alive(),
        node.draining(),
        node.silentMillis(),
        replicas,
        led.size(),
        loads.stream().mapToDouble(PartitionLoad::readUnits).sum(),
        loads.stream().mapToDouble(PartitionLoad::writeUnits).sum(),
        node.cpuBusy(),
        node.diskTotalBytes() == 0 ? 0 : 1 - (double) node.diskFreeBytes() / node.diskTotalBytes());
  }
}
