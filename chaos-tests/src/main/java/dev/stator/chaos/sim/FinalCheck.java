package dev.stator.chaos.sim;

import dev.stator.chaos.sim.check.IndexCheck;
import dev.stator.chaos.sim.check.PartitionHistory;
import dev.stator.chaos.sim.check.StoredRows;
import dev.stator.chaos.sim.check.StreamCheck;
import dev.stator.chaos.sim.check.Violations;
import dev.stator.chaos.sim.control.SimulatedControlPlane;
import dev.stator.chaos.sim.node.SimulatedNode;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.table.TableRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The checks after the cluster has converged. The running replicas of a partition must be identical
 * and have every acknowledged write. Streams and indexes must match the items, and no expired item
 * may remain.
 */
final class FinalCheck {
  private final SimulatedNode.World world;
  private final Violations violations;

  FinalCheck(SimulatedNode.World world) {
    this.world = world;
    this.violations = world.violations();
  }

  private List<OpenReplica> replicas(PartitionHistory partition) {
    return world.members().values().stream()
        .map(member -> member.replica(partition.partitionId()))
        .filter(Objects::nonNull)
        .toList();
  }

  void check() throws IOException {
    for (var member : world.members().values()) {
      world
          .cluster()
          .allowTrimBefore(member.nowMillis() - SimulatedControlPlane.STREAM_RETENTION_MILLIS);
    }
    for (var partition : world.cluster().active()) {
      if (violations.first() == null) {
        check(partition, replicas(partition));
      }
    }
    for (int voter = 0; voter < SimulatedNode.FIRST_PARTITION.replicas().size(); voter++) {
      var states = new ArrayList<PartitionStateMachine>();
      for (var partition : world.cluster().active()) {
        var replicas = replicas(partition);
        states.add(replicas.get(voter % replicas.size()).state());
      }
      StreamCheck.check(violations, world.cluster(), states);
    }
  }

  private void check(PartitionHistory partition, List<OpenReplica> replicas) throws IOException {
    var who = "of partition " + partition.partitionId();

    var first = replicas.getFirst().state();
    first.flush();
    for (var replica : replicas) {
      var state = replica.state();
      state.flush();
      violations.check(
          state.applied().equals(first.applied()),
          "a replica " + who + " ended with " + state.applied() + ", one with " + first.applied());
      violations.check(
          StoredRows.all(state).equals(StoredRows.all(first)),
          "two replicas " + who + " ended with different rows");
      violations.check(
          StoredRows.equal(partition.rowsAt(partition.lastIndex()), StoredRows.items(state)),
          "a replica " + who + " ended with other rows than the model");
    }
    var versions = new TreeMap<Integer, Long>();
    TableRows.schemas(first.store()).forEach((id, schema) -> versions.put(id, schema.version()));
    violations.check(
        versions.equals(partition.model().tables()),
        "a replica " + who + " has the tables " + versions + ", not " + partition.model().tables());
    IndexCheck.checkGlobalIndexes(violations, "a replica " + who, first, world.cluster());
    IndexCheck.checkLocalState(violations, "a replica " + who, first, partition.model().rows());
    checkNothingIsDue(partition);
  }

  private void checkNothingIsDue(PartitionHistory partition) {
    long now =
        world.members().values().stream().mapToLong(SimulatedNode::nowMillis).min().orElseThrow();
    var model = partition.model();
    model
        .rows()
        .forEach((key, row) ->
            violations.check(!model.isDue(key, row, now), "TTL did not delete " + row));
  }
}
