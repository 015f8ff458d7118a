package dev.stator.control.core.nodes;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.proto.node.VersionedResult;
import dev.stator.proto.vector.VectorIndexStatus;
import dev.stator.rpc.node.NodeClient.Backfill;
import dev.stator.rpc.node.NodeClient.Cut;
import dev.stator.rpc.node.NodeClient.ReplicaDigest;
import dev.stator.rpc.node.NodeClient.Verification;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends one leader term's orders to storage nodes. Calls are idempotent, block for a bounded time
 * and never throw.
 */
public interface OrderClient {
  /**
   * @param peers all voters of a new group; empty to join a running one
   * @param campaign the node is the group's first leader
   */
  OrderResult createReplica(
      NodeRecord node, PartitionRecord partition, List<PeerAddress> peers, boolean campaign);

  /**
   * Creates a voter's first replica as a copy of the first of {@code voters}. Repeat while the
   * answer is {@link OrderResult.Working}.
   */
  OrderResult seedReplica(NodeRecord node, PartitionRecord partition, List<PeerAddress> voters);

  /** Stops a replica that differs from the majority, so that it is rebuilt. */
  OrderResult stopReplica(NodeRecord node, long partitionId, String why);

  /**
   * Deletes the node's replica. The node never bootstraps that group again. The caller must know
   * that a majority without it holds all its acknowledged writes (INV-13).
   */
  OrderResult removeReplica(NodeRecord node, long partitionId);

  /** Like {@link #removeReplica} where that is not known: the node keeps the files. */
  OrderResult setAsideReplica(NodeRecord node, long partitionId);

  /** Makes the node's replica the only voter, as the recovery with this Raft term orders. */
  OrderResult promoteSurvivor(NodeRecord node, long partitionId, long recoveryTerm);

  /** Ends the merges and closes the stream shards that a promoted survivor has left open. */
  OrderResult resumeSurvivor(NodeRecord node, ResumeOrder order);

  /** Sent to the partition's leader. Waits until a new voter has caught up. */
  OrderResult changeVoters(NodeRecord node, long partitionId, List<PeerAddress> voters);

  /** Sent to the partition's leader. */
  OrderResult transferLeadership(NodeRecord node, long partitionId, String toNode);

  /**
   * Asks the partition's leader to split it. Repeat while the answer is {@link
   * OrderResult.Working}.
   *
   * @param partition its record in the map
   * @param at first row key of the child, or empty to split near the middle
   */
  Cut splitPartition(
      NodeRecord node, long jobId, PartitionRecord partition, Bytes at, long childId);

  /**
   * Asks the left partition's leader to merge the right one into it. Repeat while the answer is
   * {@link OrderResult.Working}. A refused merge leaves nothing behind.
   *
   * @param left as recorded in the map
   * @param cancel cancel the merge unless it has already committed
   */
  OrderResult mergePartitions(
      NodeRecord node, long jobId, PartitionRecord left, PartitionRecord right, boolean cancel);

  /** Sent to the partition's leader. Done means that the command was applied. */
  OrderResult propose(NodeRecord node, long partitionId, Bytes command);

  /** Like {@link #propose}, and also returns the version in the outcome. */
  VersionedResult proposeForVersion(NodeRecord node, long partitionId, Bytes command);

  /**
   * Asks the partition's leader for its backfill progress.
   *
   * @param partition its record in the map
   */
  Backfill indexProgress(NodeRecord node, PartitionRecord partition, int tableId, int indexId);

  /**
   * Returns the state of a vector index on the node's replica, or null if it does not answer.
   *
   * @param from a row key of the table in the partition
   */
  @Nullable VectorIndexStatus vectorStatus(
      NodeRecord node, long partitionId, int tableId, long indexId, Bytes from);

  /**
   * Sent to the partition's leader, which asks every replica, through the log, for a digest of its
   * rows.
   */
  Verification verify(NodeRecord node, long partitionId, long verifyId);

  /** The digest of the node's replica, or null when it does not answer. */
  @Nullable ReplicaDigest digest(NodeRecord node, long partitionId, long verifyId);

  /** Returns the node's current report, or null if it does not answer. */
  @Nullable NodeReport status(NodeRecord node);

  /** Queries one replica. Returns null if the node does not answer or has no such replica. */
  default @Nullable ReplicaReport replicaStatus(NodeRecord node, long partitionId) {
    var report = status(node);
    return report == null || !report.nodeId().equals(node.nodeId())
        ? null
        : report.replicas().stream()
            .filter(replica -> replica.partitionId() == partitionId)
            .findFirst()
            .orElse(null);
  }
}
