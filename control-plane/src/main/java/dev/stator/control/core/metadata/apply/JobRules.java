package dev.stator.control.core.metadata.apply;

import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.MetadataResult.Done;
import dev.stator.control.core.metadata.MetadataResult.Refused;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobRecord.State;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.proto.recovery.CopyBack;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The life cycle of jobs: RUNNING, then DONE or FAILED. These rules reject a job that the metadata
 * alone shows to be invalid. They do not know which nodes are alive.
 */
final class JobRules {
  private static final Done DONE = new Done();
  private static final int RUNNING_MAX = 1_000;

  private JobRules() {}

  static MetadataResult submit(MetadataDraft draft, SubmitJob command) {
    var same = derivedBefore(draft, command);
    if (same != null) {
      return new MetadataResult.Job(same);
    }
    var refusal = refusal(draft, command.spec());
    if (refusal != null) {
      return new Refused(refusal);
    }
    if (removesFixedBoundary(draft, command)) {
      return new Refused("The balancer merges only partitions that it has split.");
    }
    if (draft.jobs().values().stream().filter(JobRecord::runs).count() >= RUNNING_MAX) {
      return new Refused(
          RUNNING_MAX + " jobs are under way or wait for their turn: try again later.");
    }
    long jobId = draft.drawJobId();
    var spec = begun(draft, jobId, command.spec());
    var job = JobRecord.of(jobId, spec, command.origin(), command.reason(), draft.millis());
    draft.put(job);
    if (job.spec() instanceof JobSpec.Undrain) {
      draft.put(job.ended(State.DONE, "", draft.retentionStartMillis()));
    }
    return new MetadataResult.Job(Objects.requireNonNull(draft.jobs().get(jobId)));
  }

  private static boolean removesFixedBoundary(MetadataDraft draft, SubmitJob command) {
    return command.origin().startsWith(JobRecord.BALANCER)
        && command.spec() instanceof JobSpec.Merge(_, var rightId)
        && !Objects.requireNonNull(draft.partition(rightId)).automaticBoundary();
  }

  /** Finds a running job with the same origin, which an earlier leader may have submitted. */
  private static @Nullable JobRecord derivedBefore(MetadataDraft draft, SubmitJob command) {
    return command.origin().isEmpty()
        ? null
        : draft.jobs().values().stream()
            .filter(job ->
                job.runs()
                    && job.origin().equals(command.origin())
                    && job.spec().partitions().containsAll(command.spec().partitions()))
            .findFirst()
            .orElse(null);
  }

  /**
   * Applies the immediate effects of starting a job, and returns the spec with its allocated IDs.
   */
  private static JobSpec begun(MetadataDraft draft, long jobId, JobSpec spec) {
    return switch (spec) {
      case JobSpec.Split(var partitionId, var at, var childId) ->
          new JobSpec.Split(partitionId, at, draft.drawPartitionId());
      case JobSpec.Drain(var nodeId) -> {
        setDraining(draft, nodeId, true);
        yield spec;
      }
      case JobSpec.Undrain(var nodeId) -> {
        setDraining(draft, nodeId, false);
        endDrain(draft, nodeId, "Undone by job " + jobId + ".");
        yield spec;
      }
      case JobSpec.Merge merge -> merge;
      case JobSpec.Move move -> move;
      case JobSpec.Transfer transfer -> transfer;
    };
  }

  private static void setDraining(MetadataDraft draft, String nodeId, boolean draining) {
    var node = draft.node(nodeId);
    if (node != null && node.draining() != draining) {
      draft.put(node.withDraining(draining));
    }
  }

  private static void endDrain(MetadataDraft draft, String nodeId, String why) {
    var drain = runningDrain(draft, nodeId);
    if (drain != null) {
      draft.put(drain.ended(State.FAILED, why, draft.retentionStartMillis()));
    }
  }

  private static @Nullable JobRecord runningDrain(MetadataDraft draft, String nodeId) {
    return draft.jobs().values().stream()
        .filter(job -> job.runs() && job.spec().equals(new JobSpec.Drain(nodeId)))
        .findFirst()
        .orElse(null);
  }

  static MetadataResult note(MetadataDraft draft, long jobId, String progress) {
    var job = draft.jobs().get(jobId);
    if (job != null && job.runs()) {
      draft.put(job.withProgress(progress));
    }
    return DONE;
  }

  /**
   * @param failure why it failed, or empty if it succeeded
   */
  static MetadataResult end(MetadataDraft draft, long jobId, String failure) {
    var job = draft.jobs().get(jobId);
    if (job == null || !job.runs()) {
      return DONE;
    }
    boolean done = failure.isEmpty();
    draft.put(job.ended(done ? State.DONE : State.FAILED, failure, draft.retentionStartMillis()));
    if (done && job.spec() instanceof JobSpec.Transfer(var partitionId, var to)) {
      var partition = draft.partition(partitionId);
      // Otherwise leader balancing would undo the transfer.
      if (partition != null && partition.replicas().contains(to)) {
        draft.put(partition.withFirstLeader(to));
      }
    }
    return DONE;
  }

  // ----------------------------------------------------------------------------------------------
  // refusals

  private static @Nullable String refusal(MetadataDraft draft, JobSpec spec) {
    for (long partitionId : spec.partitions()) {
      var partition = draft.partition(partitionId);
      if (partition == null) {
        return "There is no partition " + partitionId + ".";
      }
      if (!partition.active()) {
        return "Partition " + partitionId + " is still being created.";
      }
      // A merge would leave the rows of both partitions with the left one's few replicas.
      var recovery = PartitionRecovery.of(draft.properties(), partitionId);
      if (spec instanceof JobSpec.Merge
          && recovery != null
          && recovery.phase() != PartitionRecovery.Phase.DONE) {
        return "Partition " + partitionId + " has not regained its replicas after a recovery.";
      }
      if (spec instanceof JobSpec.Merge
          && CopyBack.overlaps(draft.properties(), partition.range())) {
        return "Partition "
            + partitionId
            + " waits for the items of a global table from other regions.";
      }
      // A split is accepted and waits, because the creation of a table can depend on it.
      if (recovery != null && recovery.refilling() && !(spec instanceof JobSpec.Split)) {
        return "Partition " + partitionId + " is being refilled.";
      }
    }
    return switch (spec) {
      case JobSpec.Split split -> refusal(draft, split);
      case JobSpec.Merge(var leftId, var rightId) -> {
        var left = draft.partition(leftId);
        var right = draft.partition(rightId);
        yield left != null && right != null && Objects.equals(left.end(), right.start())
            ? null
            : PartitionRules.notNeighbours(leftId, rightId);
      }
      case JobSpec.Move move -> refusal(draft, move);
      case JobSpec.Transfer(var partitionId, var to) ->
          holds(draft, partitionId, to) ? null : lacks(draft, partitionId, to);
      case JobSpec.Drain(var nodeId) -> {
        var drain = runningDrain(draft, nodeId);
        yield drain == null
            ? unusable(draft, nodeId)
            : nodeId + " is being drained by job " + drain.jobId() + ".";
      }
      case JobSpec.Undrain(var nodeId) -> unusable(draft, nodeId);
    };
  }

  private static @Nullable String refusal(MetadataDraft draft, JobSpec.Split split) {
    var partition = draft.partition(split.partitionId());
    var at = split.at();
    return at == null
            || (partition != null && partition.contains(at) && !at.equals(partition.start()))
        ? null
        : "The key "
            + at.hex()
            + " is not inside partition "
            + split.partitionId()
            + ": it must lie behind the partition's first key and before its end.";
  }

  private static @Nullable String refusal(MetadataDraft draft, JobSpec.Move move) {
    var target = draft.node(move.to());
    if (!holds(draft, move.partitionId(), move.from())) {
      return lacks(draft, move.partitionId(), move.from());
    }
    if (holds(draft, move.partitionId(), move.to())) {
      return move.to() + " has a replica of partition " + move.partitionId() + " already.";
    }
    if (PartitionRecovery.isAbandoned(draft.properties(), move.partitionId(), move.to())) {
      return move.to()
          + " still has an abandoned replica of the partition. Try again once that is deleted.";
    }
    if (target != null && target.draining()) {
      return move.to() + " is drained: it takes no replicas until it is undrained.";
    }
    return unusable(draft, move.to());
  }

  private static boolean holds(MetadataDraft draft, long partitionId, String nodeId) {
    var partition = draft.partition(partitionId);
    return partition != null && partition.replicas().contains(nodeId);
  }

  private static String lacks(MetadataDraft draft, long partitionId, String nodeId) {
    var partition = Objects.requireNonNull(draft.partition(partitionId));
    return "%s has no replica of partition %d, which is on %s."
        .formatted(nodeId, partitionId, String.join(", ", partition.replicas()));
  }

  private static @Nullable String unusable(MetadataDraft draft, String nodeId) {
    var node = draft.node(nodeId);
    if (node == null) {
      return "There is no node " + nodeId + ".";
    }
    return node.replacedBy() == null
        ? null
        : nodeId + " was replaced by " + node.replacedBy() + ", which takes over its replicas.";
  }
}
