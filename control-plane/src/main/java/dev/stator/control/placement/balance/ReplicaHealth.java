package dev.stator.control.placement.balance;

import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.ReplicaReport;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An index of the live nodes' latest replica reports, for one round. */
final class ReplicaHealth {
  /** Several seconds of a saturated partition, because two nodes report at different times. */
  private static final long LAG_ENTRIES_MAX = 20_000;

  /** By partition, then by node. */
  private final Map<Long, Map<String, ReplicaReport>> replicas = new HashMap<>();

  private final long leaderSilenceMillisMax;

  ReplicaHealth(NodeReports reports) {
    this.leaderSilenceMillisMax = reports.leaderSilenceMillisMax();
    for (var report : reports.latest()) {
      if (reports.alive(report.nodeId())) {
        for (var replica : report.replicas()) {
          if (replica.alive()) {
            replicas
                .computeIfAbsent(replica.partitionId(), _ -> new HashMap<>())
                .put(report.nodeId(), replica);
          }
        }
      }
    }
  }

  /** Returns the node that serves the partition in the highest term, or null. */
  @Nullable String leader(PartitionRecord partition) {
    return running(partition).entrySet().stream()
        .filter(entry -> entry.getValue().serving())
        .max(Comparator.comparingLong(entry -> entry.getValue().term()))
        .map(Map.Entry::getKey)
        .orElse(null);
  }

  /** Returns the replicas that run and, if there is a leader, vote and follow its log. */
  List<String> ready(PartitionRecord partition, @Nullable String leader) {
    var running = running(partition);
    var leading = leader == null ? null : running.get(leader);
    return partition.replicas().stream()
        .filter(nodeId -> {
          var replica = running.get(nodeId);
          return replica != null
              && replica.appliedIndex() >= 0
              && (leading == null
                  || (leading.voters().contains(nodeId) && follows(replica, leading)));
        })
        .toList();
  }

  private boolean follows(ReplicaReport replica, ReplicaReport leader) {
    var snapshot = replica.snapshot();
    boolean receiving =
        snapshot.queued() || (!snapshot.snapshotId().isEmpty() && snapshot.failure().isEmpty());
    return !receiving
        && replica.progress().lagMillis() <= 2 * leaderSilenceMillisMax
        && replica.leaderContactMillis() <= leaderSilenceMillisMax
        && leader.committedIndex() - replica.appliedIndex() <= LAG_ENTRIES_MAX;
  }

  private Map<String, ReplicaReport> running(PartitionRecord partition) {
    return replicas.getOrDefault(partition.partitionId(), Map.of());
  }
}
