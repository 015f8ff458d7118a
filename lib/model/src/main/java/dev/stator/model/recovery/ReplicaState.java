package dev.stator.model.recovery;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.VoterTransition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A replica as a candidate for a recovery. Indexes are -1 and other numbers 0 if they are unknown.
 *
 * @param fault why the replica does not run, or empty
 * @param voters those of its configuration, without those of the {@code transition}
 * @param term the highest Raft term that it has seen
 * @param lastTerm the term of the last entry in its log
 * @param lastIndex the index of that entry, which may not be committed
 * @param appliedMillis the partition clock at its last applied command, since 1970
 * @param leaderContactMillis when a leader last contacted it, since 1970; not kept across restarts
 * @param end the end of its key range; null for the end of the keyspace
 */
public record ReplicaState(
    String nodeId,
    long partitionId,
    Condition condition,
    String fault,
    List<String> voters,
    long term,
    long lastTerm,
    long lastIndex,
    long appliedIndex,
    long appliedMillis,
    long leaderContactMillis,
    long rangeEpoch,
    @Nullable Bytes end,
    FaultCause cause,
    VoterTransition transition) {

  /** Whether a replica runs, and if not, whether it will by itself. */
  public enum Condition {
    SERVING,
    RUNNING,
    /** It is intact, and resumes once it is opened or has a key, disk space or a newer release. */
    WAITING,
    /**
     * It has stopped for lack of the key of a deleted table. A recovery resumes it without that.
     */
    KEY_LOST,
    /** The replicas have conflicting histories, of which a recovery must name one. */
    CONFLICT,
    STOPPED,
    ABANDONED
  }

  public ReplicaState {
    voters = List.copyOf(voters);
  }

  /** A replica whose fault, if any, has no known cause. */
  public ReplicaState(
      String nodeId,
      long partitionId,
      Condition condition,
      String fault,
      List<String> voters,
      long term,
      long lastTerm,
      long lastIndex,
      long appliedIndex,
      long appliedMillis,
      long leaderContactMillis,
      long rangeEpoch,
      @Nullable Bytes end) {
    this(
        nodeId,
        partitionId,
        condition,
        fault,
        voters,
        term,
        lastTerm,
        lastIndex,
        appliedIndex,
        appliedMillis,
        leaderContactMillis,
        rangeEpoch,
        end,
        FaultCause.OTHER,
        VoterTransition.NONE);
  }

  public ReplicaState withCause(FaultCause other) {
    return new ReplicaState(
        nodeId,
        partitionId,
        condition,
        fault,
        voters,
        term,
        lastTerm,
        lastIndex,
        appliedIndex,
        appliedMillis,
        leaderContactMillis,
        rangeEpoch,
        end,
        other,
        transition);
  }

  /** Describes a replica whose log and store are not open. */
  public static ReplicaState closed(
      String nodeId, long partitionId, Condition condition, String fault) {
    return new ReplicaState(
        nodeId, partitionId, condition, fault, List.of(), 0, 0, -1, -1, 0, 0, 0, null);
  }

  /** Whether it has stopped for lack of a key that is not known to be lost. */
  public boolean waitsForKey() {
    return condition == Condition.WAITING && cause.needsKey();
  }

  /**
   * Whether it holds data, and runs or lacks only a lost key. A learner that waits for its first
   * snapshot holds none.
   */
  public boolean usable() {
    return (condition == Condition.SERVING
            || condition == Condition.RUNNING
            || condition == Condition.CONFLICT
            || condition == Condition.KEY_LOST)
        && rangeEpoch > 0
        && lastIndex >= 0;
  }
}
