package dev.stator.proto.node;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.model.recovery.FaultCause;
import dev.stator.model.version.ClusterVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of one replica, as its node reports it.
 *
 * @param role of the Raft group's member: LEADER, FOLLOWER, CANDIDATE, ...; {@link #NOT_OPEN} or
 *     {@link #REMOVED} when there is none
 * @param leader node id of the leader, when known
 * @param serving leader with a valid lease that has waited out its predecessor's
 * @param voters node ids of the configuration in the log, without those of the {@code transition}
 * @param leaderContactMillis since the leader was last heard of; 0 on the leader
 * @param alive false once the replica was stopped by a failure
 * @param end null for the last partition
 * @param commandsApplied since the process started
 * @param readsServed since the process started
 * @param indexLagMillis the age of the oldest change that this leader has not propagated to global
 *     indexes
 * @param fault what stopped it, or empty
 * @param snapshot the snapshot transfer that this replica is receiving
 * @param semanticsVersion the semantics version that the replica has applied
 * @param verifyingVectors whether the replica is verifying an active vector index, and may be
 *     unable to search it until then
 */
public record ReplicaReport(
    long partitionId,
    String role,
    @Nullable String leader,
    boolean serving,
    long term,
    long committedIndex,
    long appliedIndex,
    List<String> voters,
    long leaderContactMillis,
    boolean alive,
    long rangeEpoch,
    Bytes start,
    @Nullable Bytes end,
    long commandsApplied,
    long readsServed,
    long indexLagMillis,
    String fault,
    SnapshotProgress snapshot,
    int semanticsVersion,
    boolean verifyingVectors,
    ReplicaProgress progress,
    FaultCause cause,
    VoterTransition transition) {
  /** Role of a replica that the node should have and could not open. */
  public static final String NOT_OPEN = "CLOSED";

  /** Role of a replica that is suspended because the partition has conflicting histories. */
  public static final String CONFLICT = "CONFLICT";

  /** Role of a replica that was removed from the node. */
  public static final String REMOVED = "REMOVED";

  public ReplicaReport {
    voters = List.copyOf(voters);
  }

  /** A replica whose fault, if any, has no known cause. */
  public ReplicaReport(
      long partitionId,
      String role,
      @Nullable String leader,
      boolean serving,
      long term,
      long committedIndex,
      long appliedIndex,
      List<String> voters,
      long leaderContactMillis,
      boolean alive,
      long rangeEpoch,
      Bytes start,
      @Nullable Bytes end,
      long commandsApplied,
      long readsServed,
      long indexLagMillis,
      String fault,
      SnapshotProgress snapshot,
      int semanticsVersion,
      boolean verifyingVectors,
      ReplicaProgress progress) {
    this(
        partitionId,
        role,
        leader,
        serving,
        term,
        committedIndex,
        appliedIndex,
        voters,
        leaderContactMillis,
        alive,
        rangeEpoch,
        start,
        end,
        commandsApplied,
        readsServed,
        indexLagMillis,
        fault,
        snapshot,
        semanticsVersion,
        verifyingVectors,
        progress,
        FaultCause.OTHER,
        VoterTransition.NONE);
  }

  /** A replica of the oldest semantics version that is not receiving a snapshot. */
  public ReplicaReport(
      long partitionId,
      String role,
      @Nullable String leader,
      boolean serving,
      long term,
      long committedIndex,
      long appliedIndex,
      List<String> voters,
      long leaderContactMillis,
      boolean alive,
      long rangeEpoch,
      Bytes start,
      @Nullable Bytes end,
      long commandsApplied,
      long readsServed,
      long indexLagMillis,
      String fault) {
    this(
        partitionId,
        role,
        leader,
        serving,
        term,
        committedIndex,
        appliedIndex,
        voters,
        leaderContactMillis,
        alive,
        rangeEpoch,
        start,
        end,
        commandsApplied,
        readsServed,
        indexLagMillis,
        fault,
        SnapshotProgress.NONE,
        ClusterVersion.OLDEST,
        false,
        ReplicaProgress.UNKNOWN);
  }

  public ReplicaReport withCause(FaultCause other) {
    return with(other, transition);
  }

  public ReplicaReport withTransition(VoterTransition other) {
    return with(cause, other);
  }

  private ReplicaReport with(FaultCause otherCause, VoterTransition otherTransition) {
    return new ReplicaReport(
        partitionId,
        role,
        leader,
        serving,
        term,
        committedIndex,
        appliedIndex,
        voters,
        leaderContactMillis,
        alive,
        rangeEpoch,
        start,
        end,
        commandsApplied,
        readsServed,
        indexLagMillis,
        fault,
        snapshot,
        semanticsVersion,
        verifyingVectors,
        progress,
        otherCause,
        otherTransition);
  }

  /** Returns the voters, including those that join or leave. */
  public List<String> allVoters() {
    return transition.all(voters);
  }

  /** Whether the replica stopped at data of a newer release. Rebuilding it would not help. */
  public boolean needsNewerRelease() {
    return cause.needsNewerRelease();
  }

  /** Whether the replica waits for a data key. Its data is intact, and it resumes by itself. */
  public boolean needsKey() {
    return cause.needsKey();
  }
}
