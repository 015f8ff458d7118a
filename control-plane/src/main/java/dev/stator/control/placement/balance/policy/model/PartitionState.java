package dev.stator.control.placement.balance.policy.model;

import dev.stator.model.cluster.PartitionRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A partition in a {@link ClusterSnapshot}.
 *
 * @param leader the node that serves the partition, or null if none does
 * @param readyReplicas the voters that run on a live node and follow the log: not stopped, not
 *     missing and not receiving a snapshot
 * @param startMadeByBalancer the balancer or a pre-split created the boundary at the partition's
 *     first key, and no table's throughput needs it, so a merge may remove it
 * @param bulkPutRunning a merge would have to copy the job's receipts while the partition is frozen
 * @param load null until the leader has measured the partition's current key range. An idle
 *     partition has a load with rates of zero.
 */
public record PartitionState(
    PartitionRecord record,
    @Nullable String leader,
    List<String> readyReplicas,
    boolean startMadeByBalancer,
    boolean bulkPutRunning,
    @Nullable PartitionLoad load) {
  public PartitionState {
    readyReplicas = List.copyOf(readyReplicas);
  }

  public long partitionId() {
    return record.partitionId();
  }
}
