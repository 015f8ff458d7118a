package dev.stator.admin.overview;

import dev.stator.admin.status.StatusReport;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.rpc.health.ReplicaVote;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a partition.
 *
 * @param status null while the nodes' reports are unknown
 * @param heat null if its leader has not measured its current range recently
 */
public record PartitionOverview(
    PartitionRecord record, StatusReport.@Nullable Partition status, @Nullable PartitionHeat heat) {
  private static final long INDEX_LAG_MILLIS_MAX = 10_000;

  public long id() {
    return record.partitionId();
  }

  public @Nullable String leader() {
    return status == null ? null : status.leader();
  }

  public HeatRates rates() {
    return heat == null ? HeatRates.ZERO : heat.rates();
  }

  public long bytes() {
    return heat == null ? 0 : heat.bytes();
  }

  /** Returns how many log entries the slowest running replica is behind. */
  public long lag() {
    return status == null
        ? 0
        : status.replicas().stream()
            .filter(replica -> !replica.stopped())
            .mapToLong(StatusReport.Replica::lag)
            .max()
            .orElse(0);
  }

  /** Whether too few replicas are running to elect a leader. */
  public boolean unavailable() {
    return status != null && status.lostMajority();
  }

  /** Returns a short phrase for each problem, the most serious first. */
  public List<String> problems() {
    if (status == null || !status.active()) {
      return List.of();
    }
    var problems = new ArrayList<String>();
    if (status.leader() == null && !status.leaderUnknown()) {
      problems.add(unavailable() ? "No majority" : "No leader");
    }
    for (var replica : status.replicas()) {
      switch (replica.condition()) {
        case STOPPED -> problems.add("Stopped on " + replica.nodeId());
        case OFFLINE, OPENING -> problems.add("Offline on " + replica.nodeId());
        case CONFLICT -> problems.add("Conflicting history on " + replica.nodeId());
        case ISOLATED -> problems.add("Isolated on " + replica.nodeId());
        case LAGGING -> problems.add("Lagging on " + replica.nodeId());
        case STUCK -> problems.add("Stuck on " + replica.nodeId());
        case WAITING -> problems.add("Awaiting log repair on " + replica.nodeId());
        case UNKNOWN -> problems.add("Unknown state of the leader " + replica.nodeId());
        case CURRENT -> {}
      }
    }
    if (status.replicas().stream().filter(each -> each.vote() == ReplicaVote.VOTER).count()
        > record.replicas().size()) {
      problems.add("Extra voter");
    }
    if (status.replicasMissing() > 0) {
      problems.add("Too few replicas");
    }
    if (status.indexLagMillis() > INDEX_LAG_MILLIS_MAX) {
      problems.add("Global index lag");
    }
    return List.copyOf(problems);
  }
}
