package dev.stator.control.core.reconcile;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the replicas of each node, including those that running jobs will add, to enforce the
 * limit that it reports. A node that is above its limit keeps its replicas but gets no new ones.
 */
public final class ReplicaCounts {
  private final Metadata metadata;
  private final NodeReports reports;
  private final Map<String, Integer> added = new HashMap<>();

  public ReplicaCounts(Metadata metadata, NodeReports reports) {
    this.metadata = metadata;
    this.reports = reports;
    metadata.runningJobs().forEach(job -> add(receivers(job.spec())));
  }

  /** Returns the nodes that will get a new replica from the job. */
  private List<String> receivers(JobSpec spec) {
    var image = metadata.image();
    return switch (spec) {
      case JobSpec.Split(var partitionId, _, var childId) -> {
        var parent = image.partition(partitionId);
        yield parent == null || image.partition(childId) != null ? List.of() : parent.replicas();
      }
      case JobSpec.Move(var partitionId, _, var to) -> {
        var partition = image.partition(partitionId);
        yield partition == null || partition.replicas().contains(to) ? List.of() : List.of(to);
      }
      case JobSpec.Merge _, JobSpec.Transfer _, JobSpec.Drain _, JobSpec.Undrain _ -> List.of();
    };
  }

  /** Counts one more replica on each of the nodes. */
  void add(List<String> nodeIds) {
    nodeIds.forEach(nodeId -> added.merge(nodeId, 1, Integer::sum));
  }

  public int of(String nodeId) {
    return metadata.replicas().of(nodeId) + added.getOrDefault(nodeId, 0);
  }

  boolean isFull(String nodeId) {
    return of(nodeId) >= reports.replicasMax(nodeId);
  }

  boolean canSplit(PartitionRecord partition) {
    return partition.replicas().stream().noneMatch(this::isFull);
  }

  /** Returns why the job would exceed the limit, or null if it would not. */
  public @Nullable String refusal(JobSpec spec) {
    for (var nodeId : receivers(spec)) {
      if (isFull(nodeId)) {
        return "Node %s has reached the limit of %d replicas. Merge partitions, or add a node and move replicas to it."
            .formatted(nodeId, reports.replicasMax(nodeId));
      }
    }
    return null;
  }
}
