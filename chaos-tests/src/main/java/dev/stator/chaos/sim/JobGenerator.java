package dev.stator.chaos.sim;

import dev.stator.chaos.sim.model.OperationGenerator;
import dev.stator.chaos.sim.node.SimulatedNode;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Submits random splits, merges and moves to the control plane until the faults end. */
final class JobGenerator {
  private static final long INTERVAL_NANOS_MAX = 400_000_000;
  private static final int PARTITIONS_MAX = 4;
  private static final int RUNNING_MAX = 2;
  private static final int SPLIT_IN_THE_MIDDLE_ONE_IN = 3;
  private static final int AUTOMATIC_ONE_IN = 3;

  private final SimulatedNode.World world;
  private final OperationGenerator operations;
  private final boolean withMerges;
  private final Random random;

  JobGenerator(SimulatedNode.World world, OperationGenerator operations, boolean withMerges) {
    this.world = world;
    this.operations = operations;
    this.withMerges = withMerges;
    this.random = world.simulation().random();
  }

  void submitNext() {
    if (!world.simulation().rough()) {
      return;
    }
    var metadata = world.controlPlane().metadata();
    var job = metadata.runningJobs().size() < RUNNING_MAX ? draw(metadata.image()) : null;
    if (job != null) {
      // The balancer's jobs have shorter timeouts, and its merges can be cancelled.
      var origin = random.nextInt(AUTOMATIC_ONE_IN) == 0 ? JobRecord.BALANCER : "operator";
      world
          .controlPlane()
          .submit(new MetadataCommand.SubmitJob(job, origin, JobRecord.ZONE_RISK_ACCEPTED));
    }
    world.simulation().later(random.nextLong(INTERVAL_NANOS_MAX), this::submitNext);
  }

  private @Nullable JobSpec draw(ClusterImage map) {
    var partition = any(List.copyOf(map.partitions().values()));
    return switch (random.nextInt(withMerges ? 8 : 4)) {
      case 0 -> move(partition);
      case 1, 2, 3 -> map.partitions().size() < PARTITIONS_MAX ? split(map, partition) : null;
      default -> merge(map, partition);
    };
  }

  private JobSpec move(PartitionRecord partition) {
    var others = new ArrayList<>(world.members().keySet());
    others.removeAll(partition.replicas());
    return new JobSpec.Move(partition.partitionId(), any(partition.replicas()), any(others));
  }

  /** A split in the middle fails while the partition has too few items. */
  private JobSpec split(ClusterImage map, PartitionRecord partition) {
    if (random.nextInt(SPLIT_IN_THE_MIDDLE_ONE_IN) == 0) {
      return new JobSpec.Split(partition.partitionId(), null, 0);
    }
    var key = operations.anySplitKey();
    return new JobSpec.Split(Objects.requireNonNull(map.partitionOf(key)).partitionId(), key, 0);
  }

  private static @Nullable JobSpec merge(ClusterImage map, PartitionRecord left) {
    var right = left.end() == null ? null : map.partitionOf(left.end());
    return right == null ? null : new JobSpec.Merge(left.partitionId(), right.partitionId());
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
