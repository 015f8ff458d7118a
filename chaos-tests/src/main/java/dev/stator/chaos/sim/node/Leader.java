package dev.stator.chaos.sim.node;

import dev.stator.chaos.sim.check.PartitionHistory;
import dev.stator.storage.replica.OpenReplica;
import org.jspecify.annotations.Nullable;

/** A replica that currently serves its partition. */
public record Leader(SimulatedNode member, OpenReplica replica) {

  /** Returns null if no replica serves. */
  public static @Nullable Leader of(SimulatedNode.World world, PartitionHistory partition) {
    for (var member : world.members().values()) {
      var replica = member.replica(partition.partitionId());
      if (replica != null && replica.partition().log().servingTerm() != 0) {
        return new Leader(member, replica);
      }
    }
    return null;
  }
}
