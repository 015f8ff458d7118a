package dev.stator.router.request.routing.replica;

import dev.stator.model.cluster.PartitionRecord;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node for each attempt of one request: the leader, or the best replica of a {@link
 * ReplicaSelector}. It tells the leader cache what the request learns. Belongs to the request's
 * thread.
 */
public final class ReplicaChoice {
  private final LeaderCache leaders;
  private final OverdueCalls overdue;

  /** Null if the call goes to the leader first. */
  private @Nullable ReplicaRead anyReplica;

  private boolean needsLeader;
  private int busyReplicas;

  public ReplicaChoice(LeaderCache leaders, OverdueCalls overdue) {
    this.leaders = leaders;
    this.overdue = overdue;
  }

  public void useAnyReplica(ReplicaSelector selector) {
    anyReplica = new ReplicaRead(selector);
  }

  /** Accepts only the leader's answer, unless a selector chooses the replicas. */
  public void requireLeader() {
    needsLeader = anyReplica == null;
  }

  public boolean needsLeader() {
    return needsLeader;
  }

  /** Returns null unless a selector chooses the replicas. */
  public @Nullable ReplicaRead anyReplica() {
    return anyReplica;
  }

  public String first(PartitionRecord partition) {
    return anyReplica == null ? leaders.of(partition) : anyReplica.first(partition);
  }

  /**
   * Returns the node to ask after another has rejected the call.
   *
   * @param named the node that the rejection suggests
   */
  public String next(PartitionRecord partition, String asked, @Nullable String named) {
    String hint = named == null || named.isEmpty() || overdue.isSilent(named) ? null : named;
    if (anyReplica == null) {
      String next = hint == null ? other(partition, asked) : hint;
      leaders.doubt(partition, asked, next);
      return next;
    }
    overdue.resetIfAllSilent(partition.replicas());
    String next = anyReplica.next(partition, asked, overdue::isSilent);
    return hint == null || partition.replicas().contains(hint) ? next : hint;
  }

  /** The leader is the first to know the new partition of a key that has moved. */
  public String afterKeyMoved(PartitionRecord partition, String asked) {
    return anyReplica == null ? leaders.of(partition) : next(partition, asked, null);
  }

  /**
   * Returns another replica for a read that a busy one has rejected, or null.
   *
   * @param budget is asked only if there is such a replica
   */
  public @Nullable String afterBusy(
      PartitionRecord partition, String asked, BooleanSupplier budget) {
    return anyReplica != null
            && ++busyReplicas < partition.replicas().size()
            && budget.getAsBoolean()
        ? anyReplica.next(partition, asked, overdue::isSilent)
        : null;
  }

  /**
   * Returns the cached leader if it has changed, otherwise the next replica that has not timed out.
   */
  private String other(PartitionRecord partition, String asked) {
    var replicas = partition.replicas();
    var known = leaders.of(partition);
    if (!known.equals(asked) && replicas.contains(known) && !overdue.isSilent(known)) {
      return known;
    }
    overdue.resetIfAllSilent(replicas);
    int at = replicas.indexOf(asked);
    for (int i = 1; i <= replicas.size(); i++) {
      var candidate = replicas.get((at + i) % replicas.size());
      if (!overdue.isSilent(candidate)) {
        return candidate;
      }
    }
    return asked;
  }

  /** Whether to ask another node while this one has not replied. */
  public boolean prefersAnother(PartitionRecord partition, String node) {
    if (anyReplica != null) {
      return anyReplica.tryHedge(partition, node);
    }
    String leader = needsLeader ? leaders.confirmed(partition) : leaders.of(partition);
    return leader != null && !leader.equals(node);
  }

  /** Returns the confirmed leader, if the call needs it and has not timed out there. */
  public @Nullable String responsiveLeader(PartitionRecord partition) {
    String leader = leaders.confirmed(partition);
    return needsLeader && leader != null && !overdue.isSilent(leader) ? leader : null;
  }

  public void answered(PartitionRecord partition, String node) {
    if (anyReplica != null) {
      anyReplica.finish(partition);
    } else if (needsLeader) {
      leaders.learn(partition.partitionId(), node);
    }
  }
}
