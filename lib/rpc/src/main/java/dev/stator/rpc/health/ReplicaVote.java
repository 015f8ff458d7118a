package dev.stator.rpc.health;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.proto.node.ReplicaReport;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A replica's part in its Raft group, whose voters differ from the map's during a change. */
public enum ReplicaVote {
  VOTER,
  /** Only the new half of a joint configuration has it. */
  JOINING,
  /** Only the old half of a joint configuration has it. */
  LEAVING,
  /** The map names it, but the group does not. */
  NONE;

  /** Returns the votes by node ID: those of the map's replicas, and then any other voters. */
  public static Map<String, ReplicaVote> of(ClusterSnapshot snapshot, PartitionRecord partition) {
    var report = newestConfiguration(snapshot, partition);
    var votes = new LinkedHashMap<String, ReplicaVote>();
    partition.replicas().forEach(nodeId -> votes.put(nodeId, report == null ? VOTER : NONE));
    if (report != null) {
      report.voters().forEach(nodeId -> votes.put(nodeId, VOTER));
      report.transition().leaving().forEach(nodeId -> votes.put(nodeId, LEAVING));
      report.transition().joining().forEach(nodeId -> votes.put(nodeId, JOINING));
    }
    return votes;
  }

  /**
   * Returns the leader's report, or else that of the running replica with the most committed
   * entries. Of those, one whose voters differ from the map's has received the later change.
   */
  private static @Nullable ReplicaReport newestConfiguration(
      ClusterSnapshot snapshot, PartitionRecord partition) {
    long id = partition.partitionId();
    String leader = snapshot.servingLeader(id);
    var nodeIds = new LinkedHashSet<>(leader == null ? partition.replicas() : List.of(leader));
    if (leader == null) {
      partition.replicas().stream()
          .map(nodeId -> snapshot.replica(nodeId, id))
          .filter(Objects::nonNull)
          .forEach(replica -> nodeIds.addAll(replica.allVoters()));
    }
    return nodeIds.stream()
        .map(nodeId -> snapshot.replica(nodeId, id))
        .filter(Objects::nonNull)
        .filter(replica -> replica.alive() && !replica.voters().isEmpty())
        .max(
            Comparator.comparingLong(ReplicaReport::committedIndex)
                .thenComparing(replica -> !partition.replicas().containsAll(replica.allVoters()))
                .thenComparing(replica -> !replica.allVoters().containsAll(partition.replicas())))
        .orElse(null);
  }

  /** Whether the matching nodes can elect a leader. */
  public static boolean hasMajority(Map<String, ReplicaVote> votes, Predicate<String> matches) {
    return VoterTransition.of(JOINING.in(votes), LEAVING.in(votes))
        .hasMajority(VOTER.in(votes), matches);
  }

  /** Returns, for example, "2 of n1, n2, n3, and 2 of n1, n2, n4". */
  static String describeMajority(Map<String, ReplicaVote> votes) {
    String before = describeMajority(votes, LEAVING);
    String after = describeMajority(votes, JOINING);
    return before.equals(after) ? before : before + ", and " + after;
  }

  private static String describeMajority(Map<String, ReplicaVote> votes, ReplicaVote half) {
    var voters =
        votes.keySet().stream()
            .filter(id -> votes.get(id) == VOTER || votes.get(id) == half)
            .toList();
    return (voters.size() / 2 + 1) + " of " + String.join(", ", voters);
  }

  /** Returns the nodes that have this vote. */
  public List<String> in(Map<String, ReplicaVote> votes) {
    return votes.keySet().stream().filter(nodeId -> votes.get(nodeId) == this).toList();
  }
}
