package dev.stator.replication;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group as its local replica sees it.
 *
 * @param leader node id of the leader, when known
 * @param serving whether this replica leads and the previous leader's lease has expired. Its own
 *     lease may have lapsed while idle; the next read renews it
 * @param voters the node IDs of the current configuration. During a change, only those in both
 *     configurations, which remain voters whether or not it succeeds
 * @param leaderContactMillis time since a leader's last request; 0 on the leader, and {@link
 *     Long#MAX_VALUE} before the first request
 * @param alive false once the replica was stopped by a failure
 * @param fault what stopped it, or empty
 * @param joining the voters that only the new half of a joint configuration has
 * @param leaving the voters that only the old half of a joint configuration has
 */
public record GroupStatus(
    String role,
    @Nullable String leader,
    boolean serving,
    long term,
    long committedIndex,
    long appliedIndex,
    List<String> voters,
    long leaderContactMillis,
    boolean alive,
    String fault,
    List<String> joining,
    List<String> leaving) {
  /**
   * The role of a replica that is suspended because the group has conflicting histories. It must be
   * kept until an operator has chosen one.
   */
  public static final String CONFLICT = "CONFLICT";

  public GroupStatus {
    voters = List.copyOf(voters);
    joining = List.copyOf(joining);
    leaving = List.copyOf(leaving);
  }

  /** A group whose configuration is not joint. */
  public GroupStatus(
      String role,
      @Nullable String leader,
      boolean serving,
      long term,
      long committedIndex,
      long appliedIndex,
      List<String> voters,
      long leaderContactMillis,
      boolean alive,
      String fault) {
    this(
        role,
        leader,
        serving,
        term,
        committedIndex,
        appliedIndex,
        voters,
        leaderContactMillis,
        alive,
        fault,
        List.of(),
        List.of());
  }

  public boolean isJoint() {
    return !joining.isEmpty() || !leaving.isEmpty();
  }

  public boolean hasConflict() {
    return role.equals(CONFLICT);
  }
}
