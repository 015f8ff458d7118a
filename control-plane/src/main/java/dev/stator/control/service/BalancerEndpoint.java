package dev.stator.control.service;

import dev.stator.proto.balancer.BalancerCodec;
import dev.stator.proto.balancer.BalancerStatus;
import dev.stator.proto.wire.BalancerServiceGrpc;
import dev.stator.proto.wire.BalancerStatusReply;
import dev.stator.proto.wire.BalancerStatusRequest;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;

/** The balancer's gRPC service. Only the leader answers. */
public final class BalancerEndpoint extends BalancerServiceGrpc.BalancerServiceImplBase {
  private final Responder responder;
  private final Supplier<BalancerStatus> status;

  public BalancerEndpoint(Responder responder, Supplier<BalancerStatus> status) {
    this.responder = responder;
    this.status = status;
  }

  @Override
  public void balancerStatus(
      BalancerStatusRequest request, StreamObserver<BalancerStatusReply> observer) {
    responder.onUnconfirmedLeader(observer, () -> BalancerCodec.encode(status.get()));
  }
}
