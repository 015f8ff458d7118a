package dev.stator.client.operate.kubernetes;

import dev.stator.model.cluster.NodeRecord;
import dev.stator.rpc.health.ClusterSnapshot;
import dev.stator.rpc.health.ReplicaCondition;
import dev.stator.rpc.health.ReplicaVote;
import dev.stator.rpc.membership.MemberReport;
import java.util.Collections;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides whether other servers have everything that a pod's volume holds. The proof is the same
 * for every Raft group: it has a leader, which holds all acknowledged writes, and a majority
 * follows that leader without the pod. Each method returns what is missing for that proof.
 */
final class SurvivingCopies {
  private SurvivingCopies() {}

  static Optional<String> missing(
      String component, String pod, MemberReport members, Supplier<ClusterSnapshot> nodes) {
    // Without a leader, the cluster map that lists a storage node's replicas may be outdated.
    var missing = missingForMember(members, pod);
    return missing.isPresent() || component.equals(Workloads.CONTROL_PLANE)
        ? missing
        : missingForNode(nodes.get(), pod);
  }

  /** A member's ID is the name of its pod. */
  private static Optional<String> missingForMember(MemberReport report, String pod) {
    long voters = report.members().stream().filter(MemberReport.Member::votes).count();
    long following =
        report.members().stream()
            .filter(member -> member.votes() && member.inTouch())
            .filter(member -> !member.recorded().id().equals(pod))
            .count();
    return report.leader() != null && !report.leader().equals(pod) && following > voters / 2
        ? Optional.empty()
        : Optional.of("the control plane has no leader and majority without it");
  }

  private static Optional<String> missingForNode(ClusterSnapshot snapshot, String pod) {
    // This includes replaced nodes, whose replicas the pod may have been copying.
    var lost =
        snapshot.image().nodes().values().stream()
            .filter(node -> node.host().startsWith(pod + "."))
            .map(NodeRecord::nodeId)
            .collect(Collectors.toSet());
    if (lost.isEmpty()) {
      return Optional.of("the cluster has no such node, so the volume's contents are unknown");
    }
    for (var partition : snapshot.image().partitions().values()) {
      long id = partition.partitionId();
      var votes = ReplicaVote.of(snapshot, partition);
      if (Collections.disjoint(lost, votes.keySet())) {
        continue;
      }
      String leader = snapshot.servingLeader(id);
      if (leader == null
          || lost.contains(leader)
          || !ReplicaVote.hasMajority(
              votes,
              node ->
                  !lost.contains(node)
                      && ReplicaCondition.of(snapshot, id, node, leader)
                          == ReplicaCondition.CURRENT)) {
        return Optional.of("partition " + id + " has no leader and current majority without it");
      }
    }
    return Optional.empty();
  }
}
