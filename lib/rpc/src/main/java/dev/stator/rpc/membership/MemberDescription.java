package dev.stator.rpc.membership;

import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.proto.membership.MemberClock;
import dev.stator.proto.node.LatencyReport;
import dev.stator.proto.wire.DescribeMemberReply;
import java.util.List;

/**
 * What a control plane member reports about itself.
 *
 * @param folderId identifies its data directory
 * @param clusterId empty if it does not know the cluster yet
 * @param members the recorded members, or else those of its start-up flags
 * @param voters the voters of its Raft configuration
 * @param inTouch whether it leads, or has recently heard from the leader
 * @param az its availability zone, or empty
 */
public record MemberDescription(
    String memberId,
    String folderId,
    String clusterId,
    ControlPlaneMembers members,
    List<String> voters,
    boolean leads,
    boolean inTouch,
    long appliedIndex,
    MemberClock clock,
    LatencyReport latency,
    String az) {
  /** A description without latencies or a zone. */
  public MemberDescription(
      String memberId,
      String folderId,
      String clusterId,
      ControlPlaneMembers members,
      List<String> voters,
      boolean leads,
      boolean inTouch,
      long appliedIndex,
      MemberClock clock) {
    this(
        memberId,
        folderId,
        clusterId,
        members,
        voters,
        leads,
        inTouch,
        appliedIndex,
        clock,
        LatencyReport.NONE,
        "");
  }

  public MemberDescription {
    voters = List.copyOf(voters);
  }

  public MemberDescription with(MemberClock measured, LatencyReport latencies, String zone) {
    return new MemberDescription(
        memberId,
        folderId,
        clusterId,
        members,
        voters,
        leads,
        inTouch,
        appliedIndex,
        measured,
        latencies,
        zone);
  }

  public static MemberDescription decode(DescribeMemberReply reply) {
    return new MemberDescription(
        reply.getMemberId(),
        reply.getFolderId(),
        reply.getClusterId(),
        ControlPlaneMembers.parse(reply.getMembers()),
        reply.getVotersList(),
        reply.getLeads(),
        reply.getInTouch(),
        reply.getAppliedIndex(),
        new MemberClock(
            reply.getWallMillis(),
            reply.getClockOffsetMillis(),
            reply.getHeldJumpMillis(),
            reply.getHoldRemainingMillis()),
        LatencyReport.decode(reply.getLatency()),
        reply.getAz());
  }

  public DescribeMemberReply encode() {
    return DescribeMemberReply.newBuilder()
        .setMemberId(memberId)
        .setFolderId(folderId)
        .setClusterId(clusterId)
        .setMembers(members.format())
        .addAllVoters(voters)
        .setLeads(leads)
        .setInTouch(inTouch)
        .setAppliedIndex(appliedIndex)
        .setLatency(latency.encode())
        .setAz(az)
        .setWallMillis(clock.wallMillis())
        .setClockOffsetMillis(clock.offsetMillis())
        .setHeldJumpMillis(clock.heldJumpMillis())
        .setHoldRemainingMillis(clock.holdRemainingMillis())
        .build();
  }
}
