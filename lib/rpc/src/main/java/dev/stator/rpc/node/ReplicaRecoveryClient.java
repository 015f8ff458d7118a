package dev.stator.rpc.node;

import dev.stator.model.key.KeyRange;
import dev.stator.model.recovery.AbandonedReplicas;
import dev.stator.model.recovery.ReplicaState;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.model.recovery.UnfinishedTransaction;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.recovery.RecoveryCodec;
import dev.stator.proto.wire.AbandonedReplicasRequest;
import dev.stator.proto.wire.InspectReplicasRequest;
import dev.stator.proto.wire.PromoteSurvivorRequest;
import dev.stator.proto.wire.ReplicaRecoveryServiceGrpc;
import dev.stator.runtime.grpc.StatusText;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Client for a storage node's part in a partition recovery. Calls block. Thread-safe. */
public final class ReplicaRecoveryClient {
  private final Channel channel;
  private final Duration deadline;

  public ReplicaRecoveryClient(Channel channel, Duration deadline) {
    this.channel = channel;
    this.deadline = deadline;
  }

  /** Returns the node's replicas, or null if it does not answer or another node has its address. */
  public @Nullable List<ReplicaState> inspect(String nodeId) {
    try {
      var reply = stub().inspectReplicas(InspectReplicasRequest.getDefaultInstance());
      return reply.getNodeId().equals(nodeId)
          ? reply.getReplicasList().stream().map(RecoveryCodec::decode).toList()
          : null;
    } catch (StatusRuntimeException e) {
      return null;
    }
  }

  /**
   * Returns the unfinished transactions that touch one of the ranges, or null without an answer.
   */
  public UnfinishedTransaction.@Nullable Listing transactions(List<KeyRange> ranges) {
    try {
      return RecoveryCodec.decode(stub().inspectTransactions(RecoveryCodec.encodeRanges(ranges)));
    } catch (StatusRuntimeException e) {
      return null;
    }
  }

  public OrderResult promoteSurvivor(FencingToken token, long partitionId, long term) {
    return send(request(token, partitionId, term));
  }

  public OrderResult resumeSurvivor(FencingToken token, ResumeOrder order) {
    var request = request(token, order.partitionId(), order.term());
    request
        .getResumeBuilder()
        .setEndedBeforeJobId(order.endedBeforeJobId())
        .setMayUnfreeze(order.mayUnfreeze());
    return send(request);
  }

  private static PromoteSurvivorRequest.Builder request(
      FencingToken token, long partitionId, long term) {
    return PromoteSurvivorRequest.newBuilder()
        .setPartitionId(partitionId)
        .setTerm(term)
        .setToken(NodeCodec.encode(token));
  }

  private OrderResult send(PromoteSurvivorRequest.Builder request) {
    try {
      return NodeCodec.decode(stub().promoteSurvivor(request.build()));
    } catch (StatusRuntimeException e) {
      return new OrderResult.Unreachable(StatusText.of(e.getStatus()));
    }
  }

  /** Returns null if the node does not answer. A node of an earlier release knows of none. */
  public @Nullable AbandonedReplicas abandonedReplicas() {
    try {
      return RecoveryCodec.decode(
          stub().abandonedReplicas(AbandonedReplicasRequest.getDefaultInstance()));
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode() == Status.Code.UNIMPLEMENTED
          ? AbandonedReplicas.UNKNOWN
          : null;
    }
  }

  private ReplicaRecoveryServiceGrpc.ReplicaRecoveryServiceBlockingStub stub() {
    return ReplicaRecoveryServiceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }
}
