package dev.stator.control.placement.balance.policy.model;

import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import java.util.List;

/**
 * The policy's input: the cluster as the control plane's leader sees it at one moment.
 *
 * @param nodes the storage nodes, without those that were replaced or removed
 * @param partitions all partitions, in key order
 * @param jobs the running and the recently ended jobs of every origin. They must include the jobs
 *     that were submitted after the previous round.
 * @param refused the previous round's actions that were refused at submission
 */
public record ClusterSnapshot(
    List<NodeState> nodes,
    List<PartitionState> partitions,
    List<JobRecord> jobs,
    List<JobSpec> refused,
    int clusterVersion) {
  public ClusterSnapshot {
    nodes = List.copyOf(nodes);
    partitions = List.copyOf(partitions);
    jobs = List.copyOf(jobs);
    refused = List.copyOf(refused);
  }
}
