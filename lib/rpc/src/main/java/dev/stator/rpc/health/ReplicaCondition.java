package dev.stator.rpc.health;

import dev.stator.proto.node.ReplicaReport;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The state of one replica, by the reports of its own node and of the partition's leader. */
public enum ReplicaCondition {
  /** Its node does not respond. */
  OFFLINE,
  /** Its node does not respond, but other replicas follow it as their leader. */
  UNKNOWN,
  /** Its node has not opened it yet. */
  OPENING,
  /** A failure has stopped it. */
  STOPPED,
  /** The replicas have conflicting histories, and wait for an operator to choose one. */
  CONFLICT,
  /** It runs, but receives nothing from the partition's leader. */
  ISOLATED,
  /** It is behind its leader, and applies nothing. */
  STUCK,
  /** It may have lost log entries, and cannot help to elect a leader until other voters answer. */
  WAITING,
  /**
   * It awaits its first contact, receives a snapshot, has no vote yet, or is far behind the
   * leader's log.
   */
  LAGGING,
  CURRENT;

  /** Several seconds of a saturated partition, because nodes report at different times. */
  private static final long LAG_ENTRIES_MAX = 20_000;

  /** The lag at which a node with the default election timeout stops being ready. */
  private static final long LAG_MILLIS_MAX = 10_000;

  /** For a follower that knows no leader, because its election timeout has passed. */
  private static final long SILENCE_MILLIS_MAX = 5_000;

  /** An idle leader sends a heartbeat every 30 seconds at the longest election timeout. */
  public static final long HEARTBEAT_GAP_MILLIS_MAX = 40_000;

  /**
   * @param leader the node that serves the partition, or null
   */
  public static ReplicaCondition of(
      ClusterSnapshot snapshot, long partitionId, String nodeId, @Nullable String leader) {
    var replica = snapshot.replica(nodeId, partitionId);
    if (replica == null) {
      if (snapshot.reports().containsKey(nodeId)) {
        return OPENING;
      }
      return leader == null && isFollowed(snapshot, partitionId, nodeId) ? UNKNOWN : OFFLINE;
    }
    if (!replica.alive()) {
      return STOPPED;
    }
    if (replica.role().equals(ReplicaReport.CONFLICT)) {
      return CONFLICT;
    }
    var leading = leader == null ? null : snapshot.replica(leader, partitionId);
    if (leading == null) {
      return replica.progress().voteRestricted()
              && !replica.progress().awaitedVoters().isEmpty()
              && !hearsLeader(replica)
          ? WAITING
          : CURRENT;
    }
    return nodeId.equals(leader) ? CURRENT : ofFollower(snapshot, nodeId, replica, leading);
  }

  private static ReplicaCondition ofFollower(
      ClusterSnapshot snapshot, String nodeId, ReplicaReport replica, ReplicaReport leading) {
    boolean behind = isLate(replica) && replica.appliedIndex() < leading.committedIndex();
    // A stalled disk can also block the leader's messages, which would look like a network fault.
    if (behind
        && ResourceRules.isStalled(
            Objects.requireNonNull(snapshot.reports().get(nodeId)).latency())) {
      return STUCK;
    }
    // Only its node knows for how long a replica has waited for its first contact, and reports
    // that.
    if (replica.leaderContactMillis() == Long.MAX_VALUE || receivesSnapshot(replica)) {
      return LAGGING;
    }
    if (replica.leaderContactMillis()
        > (replica.leader() == null ? SILENCE_MILLIS_MAX : HEARTBEAT_GAP_MILLIS_MAX)) {
      return ISOLATED;
    }
    if (behind) {
      var later = snapshot.laterReplica(nodeId, replica.partitionId());
      return later != null
              && later.appliedIndex() == replica.appliedIndex()
              && !receivesSnapshot(later)
          ? STUCK
          : LAGGING;
    }
    return leading.allVoters().contains(nodeId)
            && leading.committedIndex() - replica.appliedIndex() <= LAG_ENTRIES_MAX
        ? CURRENT
        : LAGGING;
  }

  /** Whether the replica has not been up to date recently. */
  static boolean isLate(ReplicaReport replica) {
    return replica.progress().lagMillis() > LAG_MILLIS_MAX;
  }

  private static boolean receivesSnapshot(ReplicaReport replica) {
    var transfer = replica.snapshot();
    return transfer.queued() || (!transfer.snapshotId().isEmpty() && transfer.failure().isEmpty());
  }

  private static boolean hearsLeader(ReplicaReport replica) {
    return replica.alive()
        && replica.leader() != null
        && replica.leaderContactMillis() <= SILENCE_MILLIS_MAX;
  }

  private static boolean isFollowed(ClusterSnapshot snapshot, long partitionId, String nodeId) {
    var partition = snapshot.image().partition(partitionId);
    return partition != null
        && partition.replicas().stream()
            .map(other -> snapshot.replica(other, partitionId))
            .anyMatch(
                other -> other != null && nodeId.equals(other.leader()) && hearsLeader(other));
  }

  /** Whether the replica can take part in an election. */
  public boolean runs() {
    return this != OFFLINE && this != OPENING && this != STOPPED;
  }
}
