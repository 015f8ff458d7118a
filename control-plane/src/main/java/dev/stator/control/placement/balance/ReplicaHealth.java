package dev.stator.control.placement.balance;

import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An index of the live nodes' latest replica reports, for one round. */
final class ReplicaHealth {
  /** Several seconds of a saturated partition, because two nodes report at different times. */
  private static final long LAG_ENTRIES_MAX = 20_000;

  private final NodeReports reports;
  private final Map<String, NodeReport> live = new HashMap<>();

  private final long leaderSilenceMillisMax;

  ReplicaHealth(NodeReports reports) {
    this.reports = reports;
    this.leaderSilenceMillisMax = reports.leaderSilenceMillisMax();
    for (var report : reports.latest()) {
      if (reports.alive(report.nodeId())) {
        live.put(report.nodeId(), report);
      }
    }
  }

  /** Returns the node that serves the partition in the highest term, or null. */
  @Nullable String leader(PartitionRecord partition) {
    var leader = reports.servingLeader(partition.partitionId());
    return leader == null || running(leader, partition) == null ? null : leader;
  }

  /** Returns the replicas that run and, if there is a leader, vote and follow its log. */
  List<String> ready(PartitionRecord partition, @Nullable String leader) {
    var leading = leader == null ? null : running(leader, partition);
    var ready = new ArrayList<String>(partition.replicas().size());
    for (var nodeId : partition.replicas()) {
      var replica = nodeId.equals(leader) ? leading : running(nodeId, partition);
      if (replica != null
          && replica.appliedIndex() >= 0
          && (leading == null
              || (leading.voters().contains(nodeId) && follows(replica, leading)))) {
        ready.add(nodeId);
      }
    }
    return ready.size() == partition.replicas().size() ? partition.replicas() : ready;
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

  private @Nullable ReplicaReport running(String nodeId, PartitionRecord partition) {
    var report = live.get(nodeId);
    var replica = report == null ? null : report.replica(partition.partitionId());
    return replica != null && replica.alive() ? replica : null;
  }
}
