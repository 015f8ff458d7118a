package dev.stator.chaos.sim.node;

import dev.stator.chaos.sim.check.CheckedStateMachine;
import dev.stator.chaos.sim.check.IndexProgressCheck;
import dev.stator.replication.Peer;
import dev.stator.replication.ReplicatedLog;
import dev.stator.replication.ReplicatedState;
import dev.stator.replication.Replication;
import dev.stator.storage.partition.PartitionStateMachine;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/** Opens each of a node's Raft groups with a {@link CheckedStateMachine}. */
final class CheckedReplication implements Replication {
  private final Replication real;
  private final SimulatedNode node;
  private final SimulatedNode.World world;
  private final Map<UUID, CheckedStateMachine> states = new HashMap<>();

  CheckedReplication(Replication real, SimulatedNode node, SimulatedNode.World world) {
    this.real = real;
    this.node = node;
    this.world = world;
  }

  /** Sets the state machine that the group is next opened with. */
  void register(UUID groupId, long partitionId, PartitionStateMachine state) {
    states.put(
        groupId,
        new CheckedStateMachine(
            node.node(),
            state,
            partitionId,
            world.cluster(),
            world.violations(),
            world.simulation().random()));
  }

  @Override
  @SuppressWarnings("unchecked") // All groups of a node are partitions.
  public <R> ReplicatedLog<R> open(UUID groupId, List<Peer> peers, ReplicatedState<R> state)
      throws IOException {
    node.haltIfCrashed();
    try {
      var log = real.open(groupId, peers, Objects.requireNonNull(states.remove(groupId)));
      return (ReplicatedLog<R>) IndexProgressCheck.wrap(log, world.violations());
    } catch (IOException | RuntimeException e) {
      world.violations().report(node.node() + " could not open a replica", e);
      throw e;
    }
  }

  @Override
  public void remove(UUID groupId) throws IOException {
    real.remove(groupId);
  }

  @Override
  public void closeGroup(UUID groupId) throws IOException {
    real.closeGroup(groupId);
  }

  @Override
  public Set<UUID> unopened() throws IOException {
    return real.unopened();
  }

  @Override
  public void close() {
    real.close();
  }
}
