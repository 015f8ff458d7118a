package dev.stator.rpc.control;

import dev.stator.proto.wire.MembershipServiceGrpc;
import dev.stator.proto.wire.MembershipServiceGrpc.MembershipServiceBlockingStub;
import dev.stator.proto.wire.RemoveMemberRequest;
import dev.stator.proto.wire.RemoveNodeRequest;
import dev.stator.rpc.membership.JoinRequest;
import dev.stator.rpc.membership.MemberDescription;
import dev.stator.rpc.membership.NodeRemoval;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Adds and removes control plane members, and removes storage nodes. Calls block, can be repeated,
 * and throw {@link RefusedException} or {@link ControlPlaneUnavailableException}. Thread-safe.
 */
public final class MembershipClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final LeaderCalls calls;

  public MembershipClient(ControlPlaneClient controlPlane) {
    this.calls = controlPlane.calls();
  }

  /** Returns the leader's description, or null if the leader cannot reach the new member. */
  public @Nullable MemberDescription join(JoinRequest request) {
    var reply = leader(stub -> stub.joinMember(request.encode()));
    return reply.hasLeader() ? MemberDescription.decode(reply.getLeader()) : null;
  }

  /** Starts the removal of a member. Returns whether the removal is complete. */
  public boolean removeMember(String memberId, boolean acceptZoneRisk) {
    var request =
        RemoveMemberRequest.newBuilder()
            .setMemberId(memberId)
            .setAcceptZoneRisk(acceptZoneRisk)
            .build();
    return leader(stub -> stub.removeMember(request)).getRemoved();
  }

  /** Takes the next step of a node's removal. */
  public NodeRemoval removeNode(String nodeId, boolean acceptZoneRisk) {
    var request =
        RemoveNodeRequest.newBuilder().setNodeId(nodeId).setAcceptZoneRisk(acceptZoneRisk).build();
    return NodeRemoval.decode(leader(stub -> stub.removeNode(request)));
  }

  private <T> T leader(Function<MembershipServiceBlockingStub, T> call) {
    return calls.leader(MembershipServiceGrpc::newBlockingStub, TIMEOUT, call);
  }
}
