package dev.stator.control.service;

import dev.stator.control.routers.dax.DaxRouterRegistry;
import dev.stator.proto.cluster.DaxCodec;
import dev.stator.proto.wire.AnnounceDaxRouterReply;
import dev.stator.proto.wire.AnnounceDaxRouterRequest;
import dev.stator.proto.wire.DaxServiceGrpc;
import io.grpc.stub.StreamObserver;

/** Receives routers' announcements of their DAX ports on the leader. */
public final class DaxEndpoint extends DaxServiceGrpc.DaxServiceImplBase {
  private final Responder responder;
  private final DaxRouterRegistry routers;

  public DaxEndpoint(Responder responder, DaxRouterRegistry routers) {
    this.responder = responder;
    this.routers = routers;
  }

  @Override
  public void announceDaxRouter(
      AnnounceDaxRouterRequest request, StreamObserver<AnnounceDaxRouterReply> observer) {
    responder.onUnconfirmedLeader(
        observer,
        () ->
            DaxCodec.encode(
                routers.announce(DaxCodec.decode(request.getRouter()), request.getServing())));
  }
}
