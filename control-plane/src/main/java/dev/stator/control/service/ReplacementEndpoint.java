package dev.stator.control.service;

import dev.stator.control.data.clusterbackup.HeartbeatWriter;
import dev.stator.control.data.replacement.ReplacementFence;
import dev.stator.proto.wire.CheckReplacedReply;
import dev.stator.proto.wire.CheckReplacedRequest;
import dev.stator.proto.wire.ReinstateClusterReply;
import dev.stator.proto.wire.ReinstateClusterRequest;
import dev.stator.proto.wire.ReplacementServiceGrpc;
import dev.stator.rpc.control.RefusedException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;

/** The gRPC service that detects and reinstates a replaced cluster. */
public final class ReplacementEndpoint extends ReplacementServiceGrpc.ReplacementServiceImplBase {
  /** Shorter than one attempt of a caller. */
  private static final Duration STORE_TIMEOUT = Duration.ofSeconds(2);

  private final Responder responder;
  private final ReplacementFence fence;

  public ReplacementEndpoint(Responder responder, ReplacementFence fence) {
    this.responder = responder;
    this.fence = fence;
  }

  @Override
  public void checkReplaced(
      CheckReplacedRequest request, StreamObserver<CheckReplacedReply> observer) {
    responder.onLeader(
        observer,
        () -> CheckReplacedReply.newBuilder().setReplaced(fence.check(STORE_TIMEOUT)).build());
  }

  @Override
  public void reinstateCluster(
      ReinstateClusterRequest request, StreamObserver<ReinstateClusterReply> observer) {
    responder.onLeader(
        observer,
        () -> {
          try {
            if (!request.getForce()) {
              fence.requireReplacementStopped(HeartbeatWriter.TIMEOUT);
            }
            fence.reinstate();
          } catch (RefusedException e) {
            throw Responder.refused(String.valueOf(e.getMessage()));
          }
          return ReinstateClusterReply.getDefaultInstance();
        });
  }
}
