package dev.stator.control.service;

import dev.stator.control.core.metadata.MetadataCommand.AdmitMember;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.control.core.reconcile.ReconcileContext.DeposedException;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.proto.wire.FetchStateRequest;
import dev.stator.proto.wire.GreetReply;
import dev.stator.proto.wire.GreetRequest;
import dev.stator.proto.wire.MemberSeesLeaderReply;
import dev.stator.proto.wire.MemberSeesLeaderRequest;
import dev.stator.proto.wire.MemberServiceGrpc;
import dev.stator.proto.wire.StateChunk;
import dev.stator.rpc.membership.MemberProbe;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The gRPC service between control plane members: admission and snapshot transfer. */
public final class MemberEndpoint extends MemberServiceGrpc.MemberServiceImplBase {
  private final Leadership leadership;
  private final Supplier<ControlPlaneMembers> members;
  private final MetadataState state;
  private final MemberProbe probe;
  private final Supplier<String> clusterSeen;
  private final BooleanSupplier knowsOfCluster;
  private final BiPredicate<UUID, String> seesLeader;

  /**
   * @param members all members of the control plane
   * @param clusterSeen id of the cluster that this member's folder is bound to, or empty
   * @param knowsOfCluster whether this member waits for a restore or is called by a cluster, so
   *     that the others must not form one
   * @param seesLeader tests whether this process follows a given leader of a group
   */
  public MemberEndpoint(
      Leadership leadership,
      Supplier<ControlPlaneMembers> members,
      MetadataState state,
      MemberProbe probe,
      Supplier<String> clusterSeen,
      BooleanSupplier knowsOfCluster,
      BiPredicate<UUID, String> seesLeader) {
    this.leadership = leadership;
    this.members = members;
    this.state = state;
    this.probe = probe;
    this.clusterSeen = clusterSeen;
    this.knowsOfCluster = knowsOfCluster;
    this.seesLeader = seesLeader;
  }

  @Override
  public void fetchState(FetchStateRequest request, StreamObserver<StateChunk> observer) {
    StateSender.start(state::writeTo, (ServerCallStreamObserver<StateChunk>) observer);
  }

  @Override
  public void seesLeader(
      MemberSeesLeaderRequest request, StreamObserver<MemberSeesLeaderReply> observer) {
    boolean sees = seesLeader.test(UUID.fromString(request.getGroupId()), request.getLeader());
    observer.onNext(MemberSeesLeaderReply.newBuilder().setSees(sees).build());
    observer.onCompleted();
  }

  /**
   * Admits a member, and returns whether it is a voter. A member that lost its folder has forgotten
   * its votes. It is first removed from the voters, then its new folder is recorded, and only then
   * may it join and become a voter again. A folder that returns with its log keeps its vote.
   */
  private boolean admit(GreetRequest request) throws InterruptedException {
    long term = leadership.servingTerm();
    var id = request.getMemberId();
    if (!stays(id)) {
      // It may still be a voter, so it must not start from an empty directory.
      throw new DeposedException(id + " is not a member");
    }
    var known = state.metadata().members().getOrDefault(id, "");
    boolean lost =
        !known.equals(request.getFolderId())
            && (request.getAutomatic() || (request.getRejoins() && !known.isEmpty()));
    if (lost && !request.getAutomatic() && members.get().recorded()) {
      throw new DeposedException(id + " must be removed, and join with a new ID");
    }
    if (lost && !leadership.setVoter(term, id, /* votes= */ false, members.get())) {
      throw new DeposedException("the lost member is still a voter");
    }
    String replaced = lost || request.getHasLog() ? known : "";
    leadership.propose(term, Bytes.EMPTY, new AdmitMember(id, request.getFolderId(), replaced));
    boolean votes = leadership.status().voters().contains(id);
    boolean here = request.getFolderId().equals(state.metadata().members().get(id));
    return votes
        || (request.getWantsVote()
            && here
            && stays(id)
            && leadership.setVoter(term, id, /* votes= */ true, members.get()));
  }

  /**
   * Returns why a rejoin without an operator must wait, or an empty string. The caller may be a
   * second process with the member's ID, which must not take the place of the first.
   */
  private String rejoinRefusal(GreetRequest request) {
    var id = request.getMemberId();
    var member = members.get().find(id);
    if (member == null
        || !(request.getMayRejoin() || request.getAutomatic())
        || request.getFolderId().equals(state.metadata().members().get(id))) {
      return "";
    }
    if (leadership.isResponding(id)) {
      return "the leader has just heard from another process as member %s. If that still runs, stop it, or give this member its own --id"
          .formatted(id);
    }
    var reached = probe.describe(member.serviceAddress());
    return reached != null && reached.folderId().equals(request.getFolderId())
        ? ""
        : "the leader does not reach this process at %s, the address of member %s. Check --id, --host, DNS and the firewall"
            .formatted(member.serviceAddress(), id);
  }

  private boolean stays(String memberId) {
    var member = members.get().find(memberId);
    return member != null && member.stays();
  }

  /** The leader of a formed cluster admits a member that it does not know yet. */
  @Override
  public void greet(GreetRequest request, StreamObserver<GreetReply> observer) {
    var reply = GreetReply.newBuilder();
    try {
      if (leadership.serving() && !state.metadata().image().clusterId().isEmpty()) {
        reply.setRefusal(rejoinRefusal(request));
        if (reply.getRefusal().isEmpty()) {
          reply.setVotes(admit(request)).setLeads(true);
        }
      }
    } catch (DeposedException e) {
      // This member does not lead, so it cannot admit the caller.
    } catch (InterruptedException e) {
      observer.onError(Status.UNAVAILABLE.withCause(e).asRuntimeException());
      return;
    }
    var listed = members.get();
    if (!listed.recorded()) {
      listed.all().forEach(member -> reply.addListedMembers(member.id()));
    }
    var metadata = state.metadata();
    var cluster =
        metadata.image().clusterId().isEmpty() ? clusterSeen.get() : metadata.image().clusterId();
    observer.onNext(
        reply
            .setFresh(cluster.isEmpty() && !knowsOfCluster.getAsBoolean())
            .setGeneration(RestorePoint.of(metadata.image()).generation())
            .setClusterId(cluster)
            .setKnownFolderId(metadata.members().getOrDefault(request.getMemberId(), ""))
            .build());
    observer.onCompleted();
  }
}
