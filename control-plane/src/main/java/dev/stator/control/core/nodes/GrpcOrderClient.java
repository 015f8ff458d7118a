package dev.stator.control.core.nodes;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.proto.node.VersionedResult;
import dev.stator.proto.vector.VectorIndexStatus;
import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.NodeClient.Backfill;
import dev.stator.rpc.node.NodeClient.Cut;
import dev.stator.rpc.node.NodeClient.ReplicaDigest;
import dev.stator.rpc.node.NodeClient.Verification;
import dev.stator.rpc.node.NodeUnreachableException;
import dev.stator.rpc.node.ReplicaRecoveryClient;
import dev.stator.rpc.vector.VectorStatusClient;
import io.grpc.Channel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends orders over gRPC, with the fencing token of one leader term. */
public final class GrpcOrderClient implements OrderClient {
  private static final Duration DEADLINE = Duration.ofSeconds(3);
  private static final Duration CREATE_DEADLINE = Duration.ofSeconds(20);
  private static final Duration PROMOTE_DEADLINE = Duration.ofSeconds(30);

  private final Function<String, Channel> channels;
  private final long term;
  private final AtomicLong steps;

  /**
   * @param term the Raft term in which this process leads the control plane
   * @param steps numbers all orders of this process
   */
  public GrpcOrderClient(Function<String, Channel> channels, long term, AtomicLong steps) {
    this.channels = channels;
    this.term = term;
    this.steps = steps;
  }

  @Override
  public OrderResult createReplica(
      NodeRecord node, PartitionRecord partition, List<PeerAddress> peers, boolean campaign) {
    return client(node, CREATE_DEADLINE).createReplica(token(node), partition, peers, campaign);
  }

  @Override
  public OrderResult seedReplica(
      NodeRecord node, PartitionRecord partition, List<PeerAddress> voters) {
    return client(node, DEADLINE).seedReplica(token(node), partition, voters);
  }

  @Override
  public OrderResult stopReplica(NodeRecord node, long partitionId, String why) {
    return client(node, DEADLINE).stopReplica(token(node), partitionId, why);
  }

  @Override
  public OrderResult removeReplica(NodeRecord node, long partitionId) {
    return client(node, CREATE_DEADLINE).removeReplica(token(node), partitionId);
  }

  @Override
  public OrderResult setAsideReplica(NodeRecord node, long partitionId) {
    return client(node, CREATE_DEADLINE).setAsideReplica(token(node), partitionId);
  }

  @Override
  public OrderResult resumeSurvivor(NodeRecord node, ResumeOrder order) {
    return new ReplicaRecoveryClient(channels.apply(node.serviceAddress()), PROMOTE_DEADLINE)
        .resumeSurvivor(token(node), order);
  }

  @Override
  public OrderResult promoteSurvivor(NodeRecord node, long partitionId, long recoveryTerm) {
    return new ReplicaRecoveryClient(channels.apply(node.serviceAddress()), PROMOTE_DEADLINE)
        .promoteSurvivor(token(node), partitionId, recoveryTerm);
  }

  @Override
  public OrderResult changeVoters(NodeRecord node, long partitionId, List<PeerAddress> voters) {
    var replica = replicaStatus(node, partitionId);
    if (replica == null) {
      return new OrderResult.Unreachable(node.nodeId() + " does not report the partition");
    }
    return replica.serving()
        ? client(node, CREATE_DEADLINE)
            .changeVoters(token(node), partitionId, replica.term(), voters)
        : new OrderResult.NotLeader(replica.leader());
  }

  @Override
  public OrderResult transferLeadership(NodeRecord node, long partitionId, String toNode) {
    return client(node, CREATE_DEADLINE).transferLeadership(token(node), partitionId, toNode);
  }

  @Override
  public Cut splitPartition(
      NodeRecord node, long jobId, PartitionRecord partition, Bytes at, long childId) {
    return client(node, DEADLINE)
        .splitPartition(
            token(node), jobId, partition.partitionId(), partition.rangeEpoch(), at, childId);
  }

  @Override
  public OrderResult mergePartitions(
      NodeRecord node, long jobId, PartitionRecord left, PartitionRecord right, boolean cancel) {
    return client(node, DEADLINE).mergePartitions(token(node), jobId, left, right, cancel);
  }

  @Override
  public OrderResult propose(NodeRecord node, long partitionId, Bytes command) {
    return client(node, DEADLINE).proposeCommand(token(node), partitionId, command);
  }

  @Override
  public VersionedResult proposeForVersion(NodeRecord node, long partitionId, Bytes command) {
    return client(node, DEADLINE).proposeForVersion(token(node), partitionId, command);
  }

  @Override
  public Backfill indexProgress(
      NodeRecord node, PartitionRecord partition, int tableId, int indexId) {
    return client(node, DEADLINE)
        .indexProgress(partition.partitionId(), partition.rangeEpoch(), tableId, indexId);
  }

  @Override
  public @Nullable VectorIndexStatus vectorStatus(
      NodeRecord node, long partitionId, int tableId, long indexId, Bytes from) {
    return new VectorStatusClient(channels.apply(node.serviceAddress()), DEADLINE)
        .status(partitionId, tableId, indexId, from);
  }

  @Override
  public Verification verify(NodeRecord node, long partitionId, long verifyId) {
    return client(node, DEADLINE).verify(token(node), partitionId, verifyId);
  }

  @Override
  public @Nullable ReplicaDigest digest(NodeRecord node, long partitionId, long verifyId) {
    try {
      return client(node, DEADLINE).digestAt(partitionId, verifyId);
    } catch (NodeUnreachableException e) {
      return null;
    }
  }

  @Override
  public @Nullable NodeReport status(NodeRecord node) {
    try {
      return client(node, DEADLINE).status();
    } catch (NodeUnreachableException e) {
      return null;
    }
  }

  private NodeClient client(NodeRecord node, Duration deadline) {
    return new NodeClient(channels.apply(node.serviceAddress()), deadline);
  }

  private FencingToken token(NodeRecord node) {
    return new FencingToken(term, steps.incrementAndGet(), node.nodeId());
  }
}
