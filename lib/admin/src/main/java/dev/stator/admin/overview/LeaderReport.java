package dev.stator.admin.overview;

import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.heat.HeatOverview;
import dev.stator.proto.balancer.BalancerStatus;
import dev.stator.proto.membership.Membership;
import java.util.List;
import java.util.function.Function;

/**
 * The replies of the control plane's leader that an overview is built from.
 *
 * @param members asks for the replicas of some partitions. The reply includes the last report of
 *     nodes that have since stopped
 * @param jobs running and recently finished jobs, oldest first
 */
public record LeaderReport(
    Function<List<PartitionRecord>, Membership> members,
    BalancerStatus balancer,
    HeatOverview heat,
    List<JobRecord> jobs) {}
