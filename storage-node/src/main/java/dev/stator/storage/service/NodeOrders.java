package dev.stator.storage.service;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.proto.node.RunningDigest;
import dev.stator.proto.node.VersionedResult;
import dev.stator.rpc.node.NodeClient.Backfill;
import dev.stator.rpc.node.NodeClient.Cut;
import dev.stator.rpc.node.NodeClient.IndexCommand;
import dev.stator.rpc.node.NodeClient.ReplicaDigest;
import dev.stator.rpc.node.NodeClient.Shipment;
import dev.stator.rpc.node.NodeClient.Verification;
import dev.stator.storage.gsi.propagation.BackfillQuestion;
import dev.stator.storage.merge.leader.FreezeOrder;
import dev.stator.storage.merge.leader.MergeOrder;
import dev.stator.storage.snapshot.SnapshotSender;
import dev.stator.storage.split.SplitOrder;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The orders and queries that the control plane, peers and the command line send to a node. Methods
 * block and are thread-safe. Orders are idempotent.
 */
public interface NodeOrders {
  OrderResult createReplica(
      FencingToken token, PartitionRecord partition, List<PeerAddress> peers, boolean campaign);

  /**
   * @param keepsFiles whether the replica's files are set aside instead of deleted
   */
  OrderResult removeReplica(FencingToken token, long partitionId, boolean keepsFiles);

  /** Stops a replica that has diverged. It serves nothing until it is rebuilt. */
  OrderResult stopReplica(FencingToken token, long partitionId, String why);

  OrderResult changeVoters(
      FencingToken token, long partitionId, long term, List<PeerAddress> voters);

  OrderResult transferLeadership(FencingToken token, long partitionId, String to);

  /** Splits a partition that this node leads. The caller repeats the order until it is done. */
  Cut splitPartition(FencingToken token, SplitOrder order);

  /**
   * Merges a partition that this node leads with its right neighbour. The caller repeats the order
   * until it is done or rejected.
   */
  OrderResult mergePartitions(FencingToken token, MergeOrder order);

  /** Freezes a partition that this node leads, for a merge. */
  OrderResult freezePartition(FreezeOrder order);

  /**
   * The records that a trim deletes.
   *
   * @param command an encoded TrimStreams command if the result is Done, and otherwise empty
   */
  record PlannedTrim(OrderResult result, Bytes command) {
    public PlannedTrim(OrderResult refusal) {
      this(refusal, Bytes.EMPTY);
    }
  }

  /** Chooses a table's stream records in a partition that this node leads, except the newest. */
  PlannedTrim planTrim(long partitionId, long term, int tableId, long keepMillis);

  /** Proposes the command of a {@link PlannedTrim}. */
  OrderResult trimStream(long partitionId, long term, Bytes command);

  /** Flushes the replica's store. */
  OrderResult flushReplica(long partitionId);

  /** Proposes a command and returns once it is applied. */
  VersionedResult propose(FencingToken token, long partitionId, Bytes command);

  /** Like {@link #propose}, for global index rows from other partitions. */
  List<Shipment> shipIndexRows(List<IndexCommand> commands);

  /** Returns the progress of an index backfill in a partition that this node leads. */
  Backfill indexProgress(BackfillQuestion question);

  Verification verify(FencingToken token, long partitionId, long verifyId);

  ReplicaDigest digestAt(long partitionId, long verifyId);

  /** See {@link dev.stator.rpc.node.NodeClient#compareDigest}. */
  RunningDigest compareDigest(long partitionId, RunningDigest other, boolean dispute);

  /** See {@link dev.stator.rpc.node.NodeClient#seedReplica}. */
  OrderResult seedReplica(FencingToken token, PartitionRecord partition, List<PeerAddress> voters);

  NodeReport report();

  boolean seesLeader(UUID groupId, String leader);

  /**
   * Returns the replica's state and directory, or null if this node has no such replica with a
   * store.
   */
  SnapshotSender.@Nullable Source copyable(long partitionId);
}
