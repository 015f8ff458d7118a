package dev.stator.control.placement.balance.policy.state;

import dev.stator.control.placement.balance.policy.model.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A partition during one round. */
public final class PartitionView {
  /** DynamoDB's ratio: a partition serves 3,000 read units or 1,000 write units per second. */
  public static final double READ_UNITS_PER_WRITE_UNIT = 3;

  /** A follower logs and applies a write, but does not admit, replicate or answer it. */
  private static final double FOLLOWER_WRITE_COST = 0.5;

  private final PartitionState state;
  private final PartitionHistory history;
  private final List<NodeView> replicas;
  private final List<NodeView> readyReplicas;
  private final @Nullable NodeView leader;
  private boolean busy;
  private boolean splitting;
  private boolean splitExpected;

  PartitionView(PartitionState state, PartitionHistory history, Map<String, NodeView> nodes) {
    this.state = state;
    this.history = history;
    this.replicas = new ArrayList<>();
    this.readyReplicas = new ArrayList<>();
    NodeView serving = null;
    for (var nodeId : state.record().replicas()) {
      var node = nodes.get(nodeId);
      if (node != null) {
        replicas.add(node);
        if (node.isUp() && state.readyReplicas().contains(nodeId)) {
          readyReplicas.add(node);
        }
        if (node.isUp() && nodeId.equals(state.leader())) {
          serving = node;
        }
      }
    }
    this.leader = serving;
    // A partition that is being created, or that names a replaced node, belongs to a reconciler.
    this.busy = !state.record().active() || replicas.size() < state.record().replicas().size();
  }

  public long id() {
    return state.partitionId();
  }

  /** Names the partition in a finding. */
  public String subject() {
    return "partition " + id();
  }

  public PartitionState state() {
    return state;
  }

  public PartitionHistory history() {
    return history;
  }

  public List<NodeView> replicas() {
    return replicas;
  }

  public List<String> replicaIds() {
    return state.record().replicas();
  }

  public @Nullable NodeView leader() {
    return leader;
  }

  public boolean isLedBy(NodeView node) {
    return node.equals(leader);
  }

  public List<NodeView> readyReplicas() {
    return readyReplicas;
  }

  /** Returns whether the partition has a leader and all of its replicas are ready. */
  public boolean isHealthy() {
    return leader != null && readyReplicas.size() == replicas.size();
  }

  /** Returns whether the partition has a leader and a majority of ready replicas. */
  public boolean hasMajority() {
    return leader != null && readyReplicas.size() * 2 > state.record().replicas().size();
  }

  /** Returns whether every replica is ready, except perhaps the one on {@code node}. */
  public boolean isHealthyApartFrom(NodeView node) {
    int others = readyReplicas.size() - (readyReplicas.contains(node) ? 1 : 0);
    return hasMajority() && others == replicas.size() - 1;
  }

  /** Returns whether a running or planned job, or another reconciler, works on the partition. */
  public boolean isBusy() {
    return busy;
  }

  void markBusy() {
    busy = true;
  }

  /** Returns whether a split has started whose child is not in the map yet. */
  public boolean isSplitting() {
    return splitting;
  }

  void markSplitting() {
    splitting = true;
  }

  /** Returns whether the partition is about to be split, which a long move would delay. */
  public boolean isSplitExpected() {
    return splitExpected;
  }

  public void expectSplit() {
    splitExpected = true;
  }

  /** Returns the last measured size. */
  public long sizeBytes() {
    return history.sizeBytes();
  }

  /** Returns the averaged work of the leader per second, in write units. */
  public double leaderLoad() {
    return history.writeUnits() + history.readUnits() / READ_UNITS_PER_WRITE_UNIT;
  }

  private double followerLoad() {
    return history.writeUnits() * FOLLOWER_WRITE_COST;
  }

  /** Returns what the replica adds to its node, and so what a move takes to the target. */
  public Shift replicaOn(NodeView node) {
    return isLedBy(node)
        ? new Shift(leaderLoad(), 1, sizeBytes(), 1)
        : new Shift(followerLoad(), 1, sizeBytes(), 0);
  }

  /** Returns what a transfer takes from the leader to a follower. */
  public Shift leadership() {
    return new Shift(leaderLoad() - followerLoad(), 0, 0, 1);
  }
}
