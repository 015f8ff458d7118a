package dev.stator.proto.node;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.model.recovery.FaultCause;
import dev.stator.proto.cluster.WireBytes;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.HeartbeatRequest;
import dev.stator.proto.wire.OrderReply;
import dev.stator.proto.wire.PeerMessage;
import dev.stator.proto.wire.ReplicaStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Orders to storage nodes and their reports, between records and messages. */
public final class NodeCodec {
  private NodeCodec() {}

  public static dev.stator.proto.wire.FencingToken encode(FencingToken token) {
    return dev.stator.proto.wire.FencingToken.newBuilder()
        .setTerm(token.term())
        .setStep(token.step())
        .setNodeId(token.nodeId())
        .build();
  }

  public static FencingToken decode(dev.stator.proto.wire.FencingToken message) {
    return new FencingToken(message.getTerm(), message.getStep(), message.getNodeId());
  }

  public static PeerMessage encode(PeerAddress peer) {
    return PeerMessage.newBuilder()
        .setNodeId(peer.nodeId())
        .setRaftAddress(peer.raftAddress())
        .setServiceAddress(peer.serviceAddress())
        .build();
  }

  public static PeerAddress decode(PeerMessage message) {
    return new PeerAddress(
        message.getNodeId(), message.getRaftAddress(), message.getServiceAddress());
  }

  public static List<PeerAddress> decodePeers(List<PeerMessage> messages) {
    return messages.stream().map(NodeCodec::decode).toList();
  }

  /**
   * {@link OrderResult.Unreachable} cannot be encoded: only a caller that gets no reply creates it.
   */
  public static OrderReply encode(OrderResult result) {
    var reply = OrderReply.newBuilder();
    switch (result) {
      case OrderResult.Done() -> reply.setDone(true);
      case OrderResult.Working(var progress) -> reply.setWorking(progress);
      case OrderResult.NotLeader(var leader) -> reply.setNotLeader(true).setLeader(orEmpty(leader));
      case OrderResult.Refused(var why) -> reply.setRefused(why);
      case OrderResult.Impossible(var why) -> reply.setImpossible(why);
      case OrderResult.Unreachable(var why) ->
          throw new IllegalArgumentException("Not an answer: " + why);
    }
    return reply.build();
  }

  public static OrderResult decode(OrderReply reply) {
    if (reply.getDone()) {
      return new OrderResult.Done();
    }
    if (!reply.getWorking().isEmpty()) {
      return new OrderResult.Working(reply.getWorking());
    }
    if (!reply.getImpossible().isEmpty()) {
      return new OrderResult.Impossible(reply.getImpossible());
    }
    return reply.getNotLeader()
        ? new OrderResult.NotLeader(orNull(reply.getLeader()))
        : new OrderResult.Refused(reply.getRefused());
  }

  public static HeartbeatRequest encode(NodeReport report) {
    var message =
        HeartbeatRequest.newBuilder()
            .setNodeId(report.nodeId())
            .setPhysicalMillis(report.physicalMillis())
            .setReplicasMax(report.replicasMax())
            .addAllPlantedBugs(report.plantedBugs())
            .setSupportedVersions(VersionCodec.encode(report.supportedVersions()));
    report.replicas().forEach(replica -> message.addReplicas(encode(replica)));
    if (!report.latency().equals(LatencyReport.NONE)) {
      message.setLatency(report.latency().encode());
    }
    var clock = report.clock();
    if (!clock.equals(ClockReport.NORMAL)) {
      message
          .getClockBuilder()
          .setUntrusted(!clock.trusted())
          .setHoldRemainingMillis(clock.holdRemainingMillis())
          .setPartitionLeadMillis(clock.partitionLeadMillis())
          .setLeadingPartitionId(clock.leadingPartitionId());
    }
    return message.build();
  }

  public static NodeReport decode(HeartbeatRequest message) {
    var clock = message.getClock();
    var names = new HashMap<String, String>();
    var voters = new HashMap<List<String>, List<String>>();
    return new NodeReport(
        message.getNodeId(),
        message.getPhysicalMillis(),
        message.getReplicasList().stream().map(each -> decode(each, names, voters)).toList(),
        VersionCodec.decode(message.getSupportedVersions()),
        message.getPlantedBugsList(),
        new ClockReport(
            !clock.getUntrusted(),
            clock.getHoldRemainingMillis(),
            clock.getPartitionLeadMillis(),
            clock.getLeadingPartitionId()),
        message.getReplicasMax() > 0 ? message.getReplicasMax() : ReplicasPerNode.DEFAULT,
        LatencyReport.decode(message.getLatency()));
  }

  static ReplicaStatus encode(ReplicaReport replica) {
    var end = replica.end();
    var progress = replica.progress();
    var message = ReplicaStatus.newBuilder();
    if (progress.lagMillis() >= 0) {
      message.setLagMillis(progress.lagMillis());
    }
    if (!replica.cause().equals(FaultCause.OTHER)) {
      message.setFaultCause(FaultCauseCodec.encode(replica.cause()));
    }
    return message
        .setPartitionId(replica.partitionId())
        .setRole(replica.role())
        .setLeader(orEmpty(replica.leader()))
        .setServing(replica.serving())
        .setTerm(replica.term())
        .setCommittedIndex(replica.committedIndex())
        .setAppliedIndex(replica.appliedIndex())
        .addAllVoters(replica.voters())
        .setLeaderContactMillis(replica.leaderContactMillis())
        .setAlive(replica.alive())
        .setRangeEpoch(replica.rangeEpoch())
        .setStart(WireBytes.out(replica.start()))
        .setEnd(WireBytes.out(end == null ? Bytes.EMPTY : end))
        .setEndUnbounded(end == null)
        .setCommandsApplied(replica.commandsApplied())
        .setReadsServed(replica.readsServed())
        .setIndexLagMillis(replica.indexLagMillis())
        .setFault(replica.fault())
        .setSnapshot(encode(replica.snapshot()))
        .setSemanticsVersion(VersionCodec.encode(replica.semanticsVersion()))
        .setVerifyingVectors(replica.verifyingVectors())
        .setVoteRestricted(progress.voteRestricted())
        .addAllAwaitedVoters(progress.awaitedVoters())
        .setUnconfirmedCopy(progress.unconfirmedCopy())
        .addAllJoiningVoters(replica.transition().joining())
        .addAllLeavingVoters(replica.transition().leaving())
        .build();
  }

  static ReplicaReport decode(ReplicaStatus message) {
    return decode(message, new HashMap<>(), new HashMap<>());
  }

  /** The replicas of one report share equal names and voter lists, to save memory. */
  private static ReplicaReport decode(
      ReplicaStatus message, Map<String, String> names, Map<List<String>, List<String>> voters) {
    return new ReplicaReport(
        message.getPartitionId(),
        names.computeIfAbsent(message.getRole(), name -> name),
        orNull(names.computeIfAbsent(message.getLeader(), name -> name)),
        message.getServing(),
        message.getTerm(),
        message.getCommittedIndex(),
        message.getAppliedIndex(),
        voters.computeIfAbsent(message.getVotersList(), List::copyOf),
        message.getLeaderContactMillis(),
        message.getAlive(),
        message.getRangeEpoch(),
        WireBytes.in(message.getStart()),
        message.getEndUnbounded() ? null : WireBytes.in(message.getEnd()),
        message.getCommandsApplied(),
        message.getReadsServed(),
        message.getIndexLagMillis(),
        message.getFault(),
        decode(message.getSnapshot()),
        VersionCodec.decode(message.getSemanticsVersion()),
        message.getVerifyingVectors(),
        new ReplicaProgress(
            message.hasLagMillis() ? message.getLagMillis() : -1,
            message.getVoteRestricted(),
            message.getAwaitedVotersList(),
            message.getUnconfirmedCopy()),
        FaultCauseCodec.decode(message.getFaultCause(), message.getFault()),
        VoterTransition.of(message.getJoiningVotersList(), message.getLeavingVotersList()));
  }

  private static ReplicaStatus.Snapshot encode(SnapshotProgress snapshot) {
    return ReplicaStatus.Snapshot.newBuilder()
        .setQueued(snapshot.queued())
        .setSnapshotId(snapshot.snapshotId())
        .setReceivedBytes(snapshot.receivedBytes())
        .setTotalBytes(snapshot.totalBytes())
        .setFailure(snapshot.failure())
        .build();
  }

  private static SnapshotProgress decode(ReplicaStatus.Snapshot message) {
    var progress =
        new SnapshotProgress(
            message.getQueued(),
            message.getSnapshotId(),
            message.getReceivedBytes(),
            message.getTotalBytes(),
            message.getFailure());
    return progress.equals(SnapshotProgress.NONE) ? SnapshotProgress.NONE : progress;
  }

  private static String orEmpty(@Nullable String text) {
    return text == null ? "" : text;
  }

  private static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
