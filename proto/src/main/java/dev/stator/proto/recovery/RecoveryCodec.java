package dev.stator.proto.recovery;

import dev.stator.model.cluster.VoterTransition;
import dev.stator.model.key.KeyRange;
import dev.stator.model.recovery.AbandonedReplicas;
import dev.stator.model.recovery.FaultCause;
import dev.stator.model.recovery.RecoveryOptions;
import dev.stator.model.recovery.RecoveryPlan;
import dev.stator.model.recovery.ReplicaState;
import dev.stator.model.recovery.UnfinishedTransaction;
import dev.stator.model.transaction.TransactionId;
import dev.stator.proto.cluster.WireBytes;
import dev.stator.proto.node.FaultCauseCodec;
import dev.stator.proto.wire.AbandonedReplicasReply;
import dev.stator.proto.wire.FallbackMessage;
import dev.stator.proto.wire.InspectTransactionsReply;
import dev.stator.proto.wire.InspectTransactionsRequest;
import dev.stator.proto.wire.RecoveryPlanMessage;
import dev.stator.proto.wire.ReplicaStateMessage;
import java.util.HashMap;
import java.util.List;

/** Converts the messages of {@code recovery.proto}. */
public final class RecoveryCodec {
  private RecoveryCodec() {}

  public static RecoveryPlanMessage encode(RecoveryPlan plan) {
    var message =
        RecoveryPlanMessage.newBuilder()
            .setPartitionId(plan.partitionId())
            .setVerdict(plan.verdict().name())
            .setReason(plan.reason())
            .addAllAbandoned(plan.abandoned());
    var survivor = plan.survivor();
    if (survivor != null) {
      message.setSurvivor(encode(survivor));
    }
    var refill = plan.refill();
    if (refill != null) {
      message.setRefillNode(refill.nodeId()).setArchivedTables(refill.archivedTables());
    }
    return message.build();
  }

  public static RecoveryPlan decode(RecoveryPlanMessage message) {
    return new RecoveryPlan(
        message.getPartitionId(),
        RecoveryPlan.Verdict.valueOf(message.getVerdict()),
        message.getReason(),
        message.hasSurvivor() ? decode(message.getSurvivor()) : null,
        message.getAbandonedList(),
        message.getRefillNode().isEmpty()
            ? null
            : new RecoveryPlan.Target(message.getRefillNode(), message.getArchivedTables()));
  }

  public static FallbackMessage encodeFallback(RecoveryOptions options) {
    return FallbackMessage.newBuilder()
        .setKind(options.fallback().name())
        .addAllSkippedTables(options.skippedTables())
        .build();
  }

  public static RecoveryOptions decode(String from, FallbackMessage fallback) {
    return fallback.getKind().isEmpty()
        ? RecoveryOptions.from(from)
        : new RecoveryOptions(
            from,
            RecoveryOptions.Fallback.valueOf(fallback.getKind()),
            fallback.getSkippedTablesList());
  }

  public static InspectTransactionsRequest encodeRanges(List<KeyRange> ranges) {
    var request = InspectTransactionsRequest.newBuilder();
    for (var range : ranges) {
      var message = request.addRangesBuilder().setStart(WireBytes.out(range.start()));
      var end = range.end();
      if (end != null) {
        message.setEnd(WireBytes.out(end));
      }
    }
    return request.build();
  }

  public static List<KeyRange> decode(InspectTransactionsRequest request) {
    return request.getRangesList().stream()
        .map(each ->
            new KeyRange(
                WireBytes.in(each.getStart()), each.hasEnd() ? WireBytes.in(each.getEnd()) : null))
        .toList();
  }

  public static InspectTransactionsReply encode(UnfinishedTransaction.Listing listing) {
    var reply = InspectTransactionsReply.newBuilder().setComplete(listing.complete());
    for (var each : listing.transactions()) {
      reply
          .addTransactionsBuilder()
          .setLedgerKey(WireBytes.out(each.id().ledgerKey()))
          .setAttempt(each.id().attempt())
          .setCommitted(each.committed())
          .addAllRowKeys(each.rowKeys().stream().map(WireBytes::out).toList());
    }
    return reply.build();
  }

  public static UnfinishedTransaction.Listing decode(InspectTransactionsReply reply) {
    return new UnfinishedTransaction.Listing(
        reply.getTransactionsList().stream()
            .map(each ->
                new UnfinishedTransaction(
                    new TransactionId(WireBytes.in(each.getLedgerKey()), each.getAttempt()),
                    each.getCommitted(),
                    each.getRowKeysList().stream().map(WireBytes::in).toList()))
            .toList(),
        reply.getComplete());
  }

  public static ReplicaStateMessage encode(ReplicaState replica) {
    boolean conflict = replica.condition() == ReplicaState.Condition.CONFLICT;
    var message =
        ReplicaStateMessage.newBuilder()
            .setNodeId(replica.nodeId())
            .setPartitionId(replica.partitionId())
            .setCondition((conflict ? ReplicaState.Condition.STOPPED : replica.condition()).name())
            .setConflict(conflict)
            .setFault(replica.fault())
            .addAllVoters(replica.voters())
            .addAllJoiningVoters(replica.transition().joining())
            .addAllLeavingVoters(replica.transition().leaving())
            .setTerm(replica.term())
            .setLastTerm(replica.lastTerm())
            .setLastIndex(replica.lastIndex())
            .setAppliedIndex(replica.appliedIndex())
            .setAppliedMillis(replica.appliedMillis())
            .setLeaderContactMillis(replica.leaderContactMillis())
            .setRangeEpoch(replica.rangeEpoch());
    if (!replica.cause().equals(FaultCause.OTHER)) {
      message.setFaultCause(FaultCauseCodec.encode(replica.cause()));
    }
    var end = replica.end();
    if (end != null) {
      message.setEnd(WireBytes.out(end));
    }
    return message.build();
  }

  public static ReplicaState decode(ReplicaStateMessage message) {
    return new ReplicaState(
        message.getNodeId(),
        message.getPartitionId(),
        message.getConflict()
            ? ReplicaState.Condition.CONFLICT
            : ReplicaState.Condition.valueOf(message.getCondition()),
        message.getFault(),
        message.getVotersList(),
        message.getTerm(),
        message.getLastTerm(),
        message.getLastIndex(),
        message.getAppliedIndex(),
        message.getAppliedMillis(),
        message.getLeaderContactMillis(),
        message.getRangeEpoch(),
        message.hasEnd() ? WireBytes.in(message.getEnd()) : null,
        FaultCauseCodec.decode(message.getFaultCause(), message.getFault()),
        VoterTransition.of(message.getJoiningVotersList(), message.getLeavingVotersList()));
  }

  public static AbandonedReplicasReply encode(AbandonedReplicas abandoned) {
    var reply =
        AbandonedReplicasReply.newBuilder()
            .setClusterId(abandoned.clusterId())
            .setMapVersion(abandoned.mapVersion());
    abandoned
        .nodesByPartition()
        .forEach((id, nodeIds) ->
            reply.addPartitionsBuilder().setPartitionId(id).addAllNodeIds(nodeIds));
    return reply.build();
  }

  public static AbandonedReplicas decode(AbandonedReplicasReply reply) {
    var nodes = new HashMap<Long, List<String>>();
    reply
        .getPartitionsList()
        .forEach(each -> nodes.put(each.getPartitionId(), List.copyOf(each.getNodeIdsList())));
    return new AbandonedReplicas(reply.getClusterId(), reply.getMapVersion(), nodes);
  }
}
