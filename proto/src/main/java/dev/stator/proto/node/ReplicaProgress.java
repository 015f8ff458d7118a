package dev.stator.proto.node;

import java.util.List;

/**
 * How far a replica is behind in time, and which voters it waits for.
 *
 * @param lagMillis the age of the latest commit index that a leader announced and this replica has
 *     applied, or of the first if it has applied none, or -1 if unknown. It grows while there is no
 *     leader
 * @param voteRestricted whether the replica may have lost acknowledged entries, and awaits repair
 * @param awaitedVoters the voters that a restricted replica needs, and that do not answer
 * @param unconfirmedCopy whether its rows came from a snapshot, and no comparison of all replicas
 *     has agreed since. It may share wrong rows with its source, so it cannot outvote another
 *     replica
 */
public record ReplicaProgress(
    long lagMillis, boolean voteRestricted, List<String> awaitedVoters, boolean unconfirmedCopy) {
  /** The progress of a replica that is not open, or runs an earlier release. */
  public static final ReplicaProgress UNKNOWN = new ReplicaProgress(-1, false, List.of());

  public ReplicaProgress {
    awaitedVoters = List.copyOf(awaitedVoters);
  }

  public ReplicaProgress(long lagMillis, boolean voteRestricted, List<String> awaitedVoters) {
    this(lagMillis, voteRestricted, awaitedVoters, false);
  }
}
