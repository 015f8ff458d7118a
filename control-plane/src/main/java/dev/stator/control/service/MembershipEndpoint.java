package dev.stator.control.service;

import dev.stator.control.cluster.membership.MemberChanges;
import dev.stator.control.cluster.membership.NodeRemover;
import dev.stator.proto.wire.DescribeMemberReply;
import dev.stator.proto.wire.DescribeMemberRequest;
import dev.stator.proto.wire.JoinMemberReply;
import dev.stator.proto.wire.JoinMemberRequest;
import dev.stator.proto.wire.MembershipServiceGrpc;
import dev.stator.proto.wire.RemoveMemberReply;
import dev.stator.proto.wire.RemoveMemberRequest;
import dev.stator.proto.wire.RemoveNodeReply;
import dev.stator.proto.wire.RemoveNodeRequest;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.control.RefusedException.ZoneRiskException;
import dev.stator.rpc.membership.JoinRequest;
import dev.stator.rpc.membership.MemberDescription;
import dev.stator.runtime.grpc.RpcCaller;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** The gRPC service that adds and removes control plane members, and removes storage nodes. */
public final class MembershipEndpoint extends MembershipServiceGrpc.MembershipServiceImplBase {
  private final Responder responder;
  private final MemberChanges changes;
  private final Supplier<MemberDescription> description;
  private final NodeRemover nodes;

  public MembershipEndpoint(
      Responder responder,
      MemberChanges changes,
      Supplier<MemberDescription> description,
      NodeRemover nodes) {
    this.responder = responder;
    this.changes = changes;
    this.description = description;
    this.nodes = nodes;
  }

  @Override
  public void describeMember(
      DescribeMemberRequest request, StreamObserver<DescribeMemberReply> observer) {
    responder.onAnyMember(observer, () -> description.get().encode());
  }

  @Override
  public void joinMember(JoinMemberRequest request, StreamObserver<JoinMemberReply> observer) {
    RpcCaller.auditResource("member " + request.getMemberId());
    onLeader(
        observer,
        () ->
            changes.join(JoinRequest.decode(request))
                ? JoinMemberReply.newBuilder().setLeader(changes.describe().encode()).build()
                : JoinMemberReply.getDefaultInstance());
  }

  @Override
  public void removeMember(
      RemoveMemberRequest request, StreamObserver<RemoveMemberReply> observer) {
    RpcCaller.auditResource("member " + request.getMemberId());
    onLeader(
        observer,
        () ->
            RemoveMemberReply.newBuilder()
                .setRemoved(changes.remove(request.getMemberId(), request.getAcceptZoneRisk()))
                .build());
  }

  @Override
  public void removeNode(RemoveNodeRequest request, StreamObserver<RemoveNodeReply> observer) {
    RpcCaller.auditResource("node " + request.getNodeId());
    onLeader(
        observer, () -> nodes.remove(request.getNodeId(), request.getAcceptZoneRisk()).encode());
  }

  private <T> void onLeader(StreamObserver<T> observer, Callable<T> handler) {
    responder.onLeader(
        observer,
        () -> {
          try {
            return handler.call();
          } catch (ZoneRiskException e) {
            throw e.toStatus();
          } catch (RefusedException e) {
            throw Responder.refused(String.valueOf(e.getMessage()));
          }
        });
  }
}
