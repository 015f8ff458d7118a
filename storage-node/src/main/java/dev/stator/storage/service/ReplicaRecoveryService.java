package dev.stator.storage.service;

import dev.stator.model.recovery.ResumeOrder;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.recovery.RecoveryCodec;
import dev.stator.proto.wire.AbandonedReplicasReply;
import dev.stator.proto.wire.AbandonedReplicasRequest;
import dev.stator.proto.wire.InspectReplicasReply;
import dev.stator.proto.wire.InspectReplicasRequest;
import dev.stator.proto.wire.InspectTransactionsReply;
import dev.stator.proto.wire.InspectTransactionsRequest;
import dev.stator.proto.wire.OrderReply;
import dev.stator.proto.wire.PromoteSurvivorRequest;
import dev.stator.proto.wire.ReplicaRecoveryServiceGrpc;
import dev.stator.storage.recovery.SurvivorPromoter;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves a node's part in a partition recovery over gRPC. */
public final class ReplicaRecoveryService
    extends ReplicaRecoveryServiceGrpc.ReplicaRecoveryServiceImplBase {
  private final Supplier<@Nullable SurvivorPromoter> promoter;

  /**
   * @param promoter returns null until the node has an identity
   */
  public ReplicaRecoveryService(Supplier<@Nullable SurvivorPromoter> promoter) {
    this.promoter = promoter;
  }

  @Override
  public void inspectReplicas(
      InspectReplicasRequest request, StreamObserver<InspectReplicasReply> reply) {
    answer(
        reply,
        node ->
            InspectReplicasReply.newBuilder()
                .setNodeId(node.nodeId())
                .addAllReplicas(node.inspect().stream().map(RecoveryCodec::encode).toList())
                .build());
  }

  @Override
  public void inspectTransactions(
      InspectTransactionsRequest request, StreamObserver<InspectTransactionsReply> reply) {
    answer(reply, node -> RecoveryCodec.encode(node.transactions(RecoveryCodec.decode(request))));
  }

  @Override
  public void promoteSurvivor(PromoteSurvivorRequest request, StreamObserver<OrderReply> reply) {
    var token = NodeCodec.decode(request.getToken());
    if (request.hasResume()) {
      var resume = request.getResume();
      var order =
          new ResumeOrder(
              request.getPartitionId(),
              request.getTerm(),
              resume.getEndedBeforeJobId(),
              resume.getMayUnfreeze());
      answer(reply, node -> NodeCodec.encode(node.resume(token, order)));
      return;
    }
    answer(
        reply,
        node -> NodeCodec.encode(node.promote(token, request.getPartitionId(), request.getTerm())));
  }

  @Override
  public void abandonedReplicas(
      AbandonedReplicasRequest request, StreamObserver<AbandonedReplicasReply> reply) {
    answer(reply, node -> RecoveryCodec.encode(node.fence().known()));
  }

  private <T> void answer(StreamObserver<T> reply, Function<SurvivorPromoter, T> work) {
    var node = promoter.get();
    if (node == null || node.fence().known().mapVersion() == 0) {
      reply.onError(
          Status.UNAVAILABLE
              .withDescription("the node has no cluster map yet")
              .asRuntimeException());
      return;
    }
    reply.onNext(work.apply(node));
    reply.onCompleted();
  }
}
