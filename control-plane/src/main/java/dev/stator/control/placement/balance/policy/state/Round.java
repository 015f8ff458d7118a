package dev.stator.control.placement.balance.policy.state;

import dev.stator.control.core.metadata.NodePeers;
import dev.stator.control.placement.balance.policy.model.Action;
import dev.stator.control.placement.balance.policy.model.ClusterSnapshot;
import dev.stator.control.placement.balance.policy.model.Finding;
import dev.stator.control.placement.balance.policy.model.NodeState;
import dev.stator.control.placement.balance.policy.model.PolicySettings;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The working state of one round of the policy. Running jobs and the actions planned so far are
 * counted as if they had finished, so that rules do not correct the same imbalance twice.
 */
public final class Round {
  private final PolicySettings settings;
  private final History history;
  private final long nowMillis;
  private final Map<String, NodeView> nodes = new LinkedHashMap<>();
  private final Map<Long, PartitionView> partitions = new LinkedHashMap<>();
  private final Map<JobKind, Integer> jobsByKind = new EnumMap<>(JobKind.class);
  private final NodePeers peers = new NodePeers(this::countPeers);
  private final List<Action> actions = new ArrayList<>();
  private final List<Finding> findings = new ArrayList<>();

  /**
   * @param history already includes the snapshot
   */
  public Round(ClusterSnapshot snapshot, PolicySettings settings, History history, long nowMillis) {
    this.settings = settings;
    this.history = history;
    this.nowMillis = nowMillis;
    // Sorted, so that ties do not depend on the caller's order.
    snapshot.nodes().stream()
        .sorted(Comparator.comparing(NodeState::nodeId))
        .forEach(node -> nodes.put(node.nodeId(), new NodeView(node, history.node(node.nodeId()))));
    for (var state : snapshot.partitions()) {
      var partition = new PartitionView(state, history.partition(state.partitionId()), nodes);
      partitions.put(partition.id(), partition);
      partition.replicas().forEach(node -> node.hold(partition));
    }
    snapshot.jobs().stream().filter(JobRecord::runs).forEach(job -> account(job.spec()));
  }

  public PolicySettings settings() {
    return settings;
  }

  public History history() {
    return history;
  }

  public long nowMillis() {
    return nowMillis;
  }

  public Collection<NodeView> nodes() {
    return nodes.values();
  }

  public NodePeers peers() {
    return peers;
  }

  private Map<String, Integer> countPeers(String nodeId) {
    var node = nodes.get(nodeId);
    return node == null
        ? Map.of()
        : NodePeers.count(
            nodeId, node.partitions().stream().map(each -> each.state().record()).toList());
  }

  /** Returns the partitions in key order. */
  public Collection<PartitionView> partitions() {
    return partitions.values();
  }

  public @Nullable PartitionView partition(long partitionId) {
    return partitions.get(partitionId);
  }

  /** Returns whether no node has joined, gone silent or come back within the settle time. */
  public boolean isSettled() {
    return nodes().stream()
        .allMatch(node -> nowMillis - node.changedMillis() >= settings.settleMillis());
  }

  /** Returns whether the node is in the zone that is preferred for leaders. */
  public boolean isPreferred(NodeView node) {
    return !settings.leaderZone().isEmpty()
        && ("/" + node.zone()).endsWith("/" + settings.leaderZone());
  }

  /**
   * Rebalancing gives no work to a node that is unfit to lead, and takes none out of the preferred
   * zone.
   */
  public boolean mayShift(NodeView source, NodeView target) {
    return !target.state().unfitToLead() && (isPreferred(target) || !isPreferred(source));
  }

  /** Returns the number of running and planned jobs of a kind. */
  public int jobs(JobKind kind) {
    return jobsByKind.getOrDefault(kind, 0);
  }

  /** Returns whether the cluster-wide limit allows another job. */
  public boolean hasSlot(JobKind kind) {
    return jobs(kind) < settings.jobsMax();
  }

  /** Returns whether the cluster-wide limit and the node's limit allow another job. */
  public boolean hasSlot(JobKind kind, NodeView node) {
    return node.jobs(kind) < settings.jobsPerNode() && hasSlot(kind);
  }

  /** Returns whether the partition is free of jobs and not backing off from this kind of job. */
  public boolean mayStart(JobKind kind, PartitionView partition) {
    return !partition.isBusy() && !partition.history().retryDelay(kind).isActive(nowMillis);
  }

  public void plan(JobSpec job, Action.Rule rule, String reason) {
    actions.add(new Action(job, rule, reason));
    account(job);
  }

  public void report(Finding.Kind kind, String subject, String text) {
    findings.add(new Finding(kind, subject, text));
  }

  public List<Action> actions() {
    return actions;
  }

  public List<Finding> findings() {
    return findings;
  }

  private void account(JobSpec job) {
    var kind = JobKind.of(job, history::isUp);
    if (kind == null) {
      return;
    }
    jobsByKind.merge(kind, 1, Integer::sum);
    job.partitions().stream()
        .map(partitions::get)
        .filter(Objects::nonNull)
        .forEach(PartitionView::markBusy);
    switch (job) {
      case JobSpec.Move move -> accountMove(move, kind);
      case JobSpec.Transfer transfer -> accountTransfer(transfer);
      case JobSpec.Split split -> accountSplit(split);
      case JobSpec.Merge merge -> accountMerge(merge);
      case JobSpec.Drain _, JobSpec.Undrain _ -> {}
    }
  }

  private void accountMove(JobSpec.Move move, JobKind kind) {
    var partition = partitions.get(move.partitionId());
    var source = nodes.get(move.from());
    var target = nodes.get(move.to());
    if (partition == null || source == null || target == null) {
      return;
    }
    target.countJob(kind);
    // A rebuild costs its silent source nothing; the leader sends the data.
    var sender = kind == JobKind.REBUILD ? partition.leader() : source;
    if (sender != null) {
      sender.countJob(kind);
    }
    if (partition.replicas().contains(source) && !partition.replicas().contains(target)) {
      source.shiftTo(target, partition.replicaOn(source));
      peers.add(partition.replicaIds(), source.id(), target.id());
    }
  }

  private void accountTransfer(JobSpec.Transfer transfer) {
    var partition = partitions.get(transfer.partitionId());
    var leader = partition == null ? null : partition.leader();
    var target = nodes.get(transfer.to());
    if (partition != null && leader != null && target != null && !leader.equals(target)) {
      leader.countJob(JobKind.TRANSFER);
      target.countJob(JobKind.TRANSFER);
      leader.shiftTo(target, partition.leadership());
    }
  }

  private void accountSplit(JobSpec.Split split) {
    var parent = partitions.get(split.partitionId());
    if (parent == null) {
      return;
    }
    countAtLeader(parent, JobKind.SPLIT);
    if (!partitions.containsKey(split.childId())) {
      parent.markSplitting();
      parent.replicas().forEach(node -> node.expect(1, 0));
    }
  }

  private void accountMerge(JobSpec.Merge merge) {
    var left = partitions.get(merge.leftId());
    var right = partitions.get(merge.rightId());
    if (left != null && right != null) {
      countAtLeader(left, JobKind.MERGE);
      left.replicas().forEach(node -> node.expect(0, right.sizeBytes()));
    }
  }

  private static void countAtLeader(PartitionView partition, JobKind kind) {
    var leader = partition.leader();
    if (leader != null) {
      leader.countJob(kind);
    }
  }
}
