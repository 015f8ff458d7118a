package dev.stator.storage.recovery;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.model.key.KeyRange;
import dev.stator.model.recovery.AbandonedReplicas;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.ReplicaState;
import dev.stator.model.recovery.ReplicaState.Condition;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.model.recovery.UnfinishedTransaction;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.RepairIndex;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.proto.recovery.UsedVersions;
import dev.stator.replication.Faults;
import dev.stator.replication.GroupRecovery;
import dev.stator.replication.LogPosition;
import dev.stator.runtime.diagnostics.SystemError;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.OrderTokens;
import dev.stator.storage.replica.ReplicaFaults;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.row.StoredPosition;
import dev.stator.storage.store.StoreResources;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Describes this node's replicas for a recovery plan, and promotes the chosen survivor. */
public final class SurvivorPromoter {
  private static final Logger LOG = LoggerFactory.getLogger(SurvivorPromoter.class);

  private final String nodeId;
  private final Replicas replicas;
  private final StoreResources resources;
  private final GroupRecovery groups;
  private final ReplicaFence fence;
  private final OrderTokens tokens;
  private final LostKeys lostKeys;
  private volatile Set<Long> suspended = Set.of();
  private volatile List<CopyBack> copyBacks = List.of();
  private volatile MissingItems missingItems = new MissingItems(ClusterImage.EMPTY, List.of());

  public SurvivorPromoter(
      NodeIdentity node,
      Replicas replicas,
      OrderTokens tokens,
      StoreResources resources,
      GroupRecovery groups,
      LostKeys lostKeys) {
    this.resources = resources;
    this.lostKeys = lostKeys;
    this.nodeId = node.nodeId();
    this.replicas = replicas;
    this.groups = groups;
    this.tokens = tokens;
    this.fence = new ReplicaFence(node, replicas, groups);
  }

  public String nodeId() {
    return nodeId;
  }

  public ReplicaFence fence() {
    return fence;
  }

  /** Takes the recoveries from a new cluster map. Call it before the replicas get that map. */
  public void learn(ClusterImage image) {
    copyBacks = CopyBack.all(image.propertySet());
    missingItems = new MissingItems(image, copyBacks);
    suspended =
        PartitionRecovery.all(image.propertySet()).stream()
            .filter(recovery -> !recovery.restored())
            .map(PartitionRecovery::partitionId)
            .collect(Collectors.toUnmodifiableSet());
    fence.learn(AbandonedReplicas.of(image));
  }

  public List<CopyBack> copyBacks() {
    return copyBacks;
  }

  /**
   * Whether a partition must reject client calls, because its survivor may still have an outdated
   * key range, schema or stream shard.
   */
  public boolean isSuspended(long partitionId) {
    return suspended.contains(partitionId);
  }

  /**
   * Returns the reply to a call that a recovery prevents, or null. A suspended partition accepts
   * only the recovery's writes.
   */
  public @Nullable StorageReply refusal(StorageCall call) {
    if (!isSuspended(call.partitionId())) {
      return missingItems.refusal(call);
    }
    var body =
        call instanceof StorageCall.Write write
            ? CommandCodec.decode(write.command()).body()
            : null;
    return body instanceof RepairIndex || (body instanceof LoadRows load && load.isRefill())
        ? null
        : new StorageReply.NoPartition();
  }

  public UnfinishedTransaction.Listing transactions(List<KeyRange> ranges) {
    return TransactionInspector.list(replicas, ranges);
  }

  public List<ReplicaState> inspect() {
    return replicas.catalog().entries().stream()
        .filter(entry -> !entry.isTombstone())
        .map(entry -> inspect(entry.partitionId()))
        .toList();
  }

  private ReplicaState inspect(long partitionId) {
    var replica = replicas.get(partitionId);
    if (replica == null) {
      var failure = replicas.failure(partitionId);
      return failure == null
          ? ReplicaState.closed(nodeId, partitionId, Condition.WAITING, "it is not open yet")
          : ReplicaState.closed(
                  nodeId, partitionId, stopped(partitionId, failure), Faults.describe(failure))
              .withCause(ReplicaFaults.causeOf(failure));
    }
    var status = replica.partition().log().status();
    var failure = replica.partition().log().failure();
    var applied = replica.state().applied();
    boolean keyLost = !status.alive() && stopped(partitionId, failure) == Condition.KEY_LOST;
    // Raft closes the store of a stopped replica, which can still be the survivor.
    var range = keyLost ? replica.state().lastRange() : replica.state().range();
    GroupRecovery.LogEnd end;
    try {
      end = keyLost ? storedLogEnd(partitionId, applied) : logEnd(partitionId, applied);
    } catch (IOException e) {
      return ReplicaState.closed(nodeId, partitionId, Condition.STOPPED, Faults.describe(e));
    }
    var running = status.serving() ? Condition.SERVING : Condition.RUNNING;
    if (status.hasConflict()) {
      running = Condition.CONFLICT;
    }
    return new ReplicaState(
        nodeId,
        partitionId,
        status.alive() ? running : stopped(partitionId, failure),
        status.fault(),
        status.voters(),
        Math.max(status.term(), end.last().term()),
        end.last().term(),
        end.last().index(),
        applied.index(),
        HybridClock.physicalMillis(applied.clock()),
        end.leaderContactMillis(),
        range == null ? 0 : range.rangeEpoch(),
        range == null ? null : range.end(),
        ReplicaFaults.causeOf(failure),
        VoterTransition.of(status.joining(), status.leaving()));
  }

  private GroupRecovery.LogEnd logEnd(long partitionId, StoredPosition applied) {
    try {
      return groups.logEnd(replicas.groupId(partitionId));
    } catch (IOException stopped) {
      return new GroupRecovery.LogEnd(new LogPosition(applied.term(), applied.index()), 0);
    }
  }

  private GroupRecovery.LogEnd storedLogEnd(long partitionId, StoredPosition applied)
      throws IOException {
    var position = new LogPosition(applied.term(), applied.index());
    return new GroupRecovery.LogEnd(
        groups.storedLogEnd(replicas.groupId(partitionId), position), 0);
  }

  private Condition stopped(long partitionId, @Nullable Throwable failure) {
    if (fence.known().contains(partitionId, nodeId)) {
      return Condition.ABANDONED;
    }
    var cause = ReplicaFaults.causeOf(failure);
    if (lostKeys.isCauseOf(cause, replicas.map())) {
      return Condition.KEY_LOST;
    }
    return (failure != null && SystemError.NO_SPACE.isCauseOf(failure))
            || cause.needsKey()
            || cause.needsNewerRelease()
        ? Condition.WAITING
        : Condition.STOPPED;
  }

  /**
   * Makes the replica the only voter, after creating it for a refill. The node's own map must order
   * this, so the node already rejects the abandoned replicas and can tell them so when they start.
   *
   * @param token rejects earlier orders, such as a late removal of this replica. Absent if the
   *     control plane runs an earlier release
   */
  public OrderResult promote(FencingToken token, long partitionId, long term) {
    var late = tokens.checkTerm(token);
    if (late != null) {
      return late;
    }
    var map = replicas.map();
    var recovery = PartitionRecovery.of(map.propertySet(), partitionId);
    var self = replicas.address(nodeId, partitionId);
    if (recovery == null
        || recovery.term() != term
        || !recovery.survivor().equals(nodeId)
        || recovery.phase() == PartitionRecovery.Phase.CLEARING
        || self == null) {
      return new OrderResult.Refused(nodeId + " has no cluster map with this recovery yet.");
    }
    try {
      var refused = token.equals(FencingToken.NONE) ? null : tokens.raise(token, partitionId);
      if (refused != null) {
        return refused;
      }
      var partition = map.partition(partitionId);
      if (partition != null && recovery.phase() == PartitionRecovery.Phase.CREATING) {
        EmptyReplica.createIfAbsent(replicas, resources, partition, self);
      }
      replicas.clearOutvoted(partitionId);
    } catch (IOException e) {
      return failed(e);
    }
    var replica = replicas.get(partitionId);
    var failure = replica == null ? null : replica.partition().log().failure();
    var cause = ReplicaFaults.causeOf(failure);
    if (failure != null && cause.needsKey() && !lostKeys.isCauseOf(cause, map)) {
      return new OrderResult.Refused(
          Faults.describe(failure) + " Restore the key, or delete all its tables.");
    }
    if (replicas.reopened() && (replica == null || !replica.partition().log().status().alive())) {
      replicas.restart(partitionId);
      replica = replicas.get(partitionId);
    }
    if (replica == null || replica.state().range() == null) {
      return new OrderResult.Refused(
          ("The replica on "
                  + nodeId
                  + " is not open or has no data. "
                  + replicas.fault(partitionId))
              .strip());
    }
    return forceSoleVoter(replica, self, recovery);
  }

  /** See {@link SurvivorResumer}. */
  public OrderResult resume(FencingToken token, ResumeOrder order) {
    var late = tokens.checkTerm(token);
    if (late != null) {
      return late;
    }
    var map = replicas.map();
    var recovery = PartitionRecovery.of(map.propertySet(), order.partitionId());
    if (recovery == null || recovery.term() != order.term() || recovery.restored()) {
      return new OrderResult.Refused(nodeId + " has no cluster map in which this recovery runs.");
    }
    var replica = replicas.get(order.partitionId());
    return replica == null
        ? new OrderResult.NotLeader(null)
        : new SurvivorResumer(replica, map, order).run();
  }

  private OrderResult forceSoleVoter(
      OpenReplica replica, PeerAddress self, PartitionRecovery recovery) {
    long partitionId = recovery.partitionId();
    long term = recovery.term();
    boolean repeated = logEnd(partitionId, replica.state().applied()).last().term() >= term;
    try {
      // The operator's choice ends a dispute: the survivor is now the majority.
      var digests = replica.state().digests();
      digests.confirm(digests.upTo(Long.MAX_VALUE));
      groups.forceSoleVoter(
          replicas.groupId(partitionId),
          Replicas.peer(self),
          term,
          replica.state(),
          commands(recovery, replicas.map()));
      if (replica.state().encrypts() && !flushReplay(replica.state(), term)) {
        return new OrderResult.Working(nodeId + " is applying its log.");
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("Promoting the replica of partition {} failed", partitionId, e);
      replicas.restart(partitionId); // ends a snapshot installation whose leader is lost
      return failed(e);
    }
    if (!repeated) {
      LOG.warn(
          "Recovered partition {} from this node's replica in term {}, abandoning {}",
          partitionId,
          term,
          recovery.abandoned());
    }
    return new OrderResult.Done();
  }

  /**
   * Makes the replay of the old log durable, because it may have to do without a key and only this
   * phase allows that. Returns false if it is not complete.
   */
  private static boolean flushReplay(PartitionStateMachine state, long term) {
    if (state.applied().term() < term) {
      return false;
    }
    state.store().flush();
    return true;
  }

  private OrderResult failed(Exception cause) {
    return new OrderResult.Refused(
        "Promoting the replica on " + nodeId + " failed: " + Faults.describe(cause));
  }

  static LogCommand.SkipSequenceNumbers skipLostEntries(long term) {
    return new LogCommand.SkipSequenceNumbers(PartitionRecovery.sequenceGap(term));
  }

  private static List<byte[]> commands(PartitionRecovery recovery, ClusterImage map) {
    var skip = skipLostEntries(recovery.term());
    var commands = new ArrayList<LogCommand.Body>();
    if (recovery.refilling()) {
      commands.add(new LogCommand.RaiseSemanticsVersion(PartitionRecovery.REFILL_SINCE_VERSION));
      // RollShards switches to time-based shard IDs, which cannot repeat those of the lost shards.
      commands.add(new LogCommand.RollShards(List.of()));
    } else {
      commands.add(new LogCommand.RaiseSemanticsVersion(skip.minSemanticsVersion()));
    }
    commands.add(skip);
    var partition = map.partition(recovery.partitionId());
    long used = partition == null ? 0 : UsedVersions.max(map, partition.range());
    if (used > 0) {
      commands.add(FeedCommand.CloseTime.raisingClockTo(used + 1));
    }
    return commands.stream().map(SurvivorPromoter::encode).toList();
  }

  private static byte[] encode(LogCommand.Body body) {
    return CommandCodec.encode(LogCommand.of(body)).toArray();
  }
}
