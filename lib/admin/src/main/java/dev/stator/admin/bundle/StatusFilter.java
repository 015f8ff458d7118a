package dev.stator.admin.bundle;

import dev.stator.admin.slow.SlowRequestReport;
import dev.stator.admin.status.StatusReport;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.timing.SlowRequest;
import dev.stator.proto.cluster.IndexBuild;
import dev.stator.rpc.health.HealthReport;
import dev.stator.runtime.health.FindingFilter;
import dev.stator.runtime.text.FreeText;
import java.util.List;
import java.util.Set;

/**
 * Removes row keys and quoted errors from the reports about a cluster. It copies each field by
 * name, so a new field does not compile until it is reviewed here.
 */
final class StatusFilter {
  private StatusFilter() {}

  static StatusReport status(StatusReport report) {
    return new StatusReport(
        report.clusterId(),
        report.mapVersion(),
        report.clusterVersion(),
        report.upgradePending(),
        report.controlPlane(),
        report.memberIds(),
        health(report.health()),
        report.nodes(),
        report.partitions().stream().map(StatusFilter::partition).toList(),
        jobs(report.jobs()),
        report.indexBuilds().stream().map(StatusFilter::indexBuild).toList(),
        report.encryption());
  }

  static HealthReport health(HealthReport report) {
    return new HealthReport(report.findings().stream().map(FindingFilter::apply).toList());
  }

  /** The range shows only the table IDs of its bounds. */
  private static StatusReport.Partition partition(StatusReport.Partition partition) {
    return new StatusReport.Partition(
        partition.id(),
        partition.range(),
        partition.leader(),
        partition.term(),
        partition.active(),
        partition.indexLagMillis(),
        partition.replicas().stream().map(StatusFilter::replica).toList(),
        partition.replicasMissing());
  }

  private static StatusReport.Replica replica(StatusReport.Replica replica) {
    return new StatusReport.Replica(
        replica.nodeId(),
        replica.az(),
        replica.role(),
        replica.appliedIndex(),
        replica.lag(),
        FreeText.filter(replica.fault()),
        replica.condition(),
        replica.vote());
  }

  private static IndexBuild indexBuild(IndexBuild build) {
    return new IndexBuild(
        build.account(),
        build.region(),
        build.table(),
        build.index(),
        build.itemsDone(),
        build.itemsAbout(),
        build.millisLeft(),
        FreeText.firstClause(build.waitsFor()));
  }

  /** A request can name any text as its table, so only the names of current tables are kept. */
  static SlowRequestReport slowRequests(SlowRequestReport report, Set<String> tables) {
    return new SlowRequestReport(
        report.thresholdMillis(),
        report.routers(),
        report.dropped(),
        report.unanswered(),
        report.requests().stream().map(each -> slowRequest(each, tables)).toList());
  }

  private static SlowRequest slowRequest(SlowRequest request, Set<String> tables) {
    return new SlowRequest(
        request.requestId(),
        request.startMillis(),
        request.durationMicros(),
        request.router(),
        request.operation(),
        tables.contains(request.table()) ? request.table() : FreeText.filter(request.table()),
        request.index(),
        FreeText.filter(request.caller()), // A user or session can have the name of a person.
        request.sourceIp(),
        request.error(),
        request.throttleReason(),
        request.traceId(),
        request.stageMicros(),
        request.callCount(),
        request.retryCount(),
        request.calls());
  }

  static List<JobRecord> jobs(List<JobRecord> jobs) {
    return jobs.stream().map(StatusFilter::job).toList();
  }

  /** The balancer's reason can name a hot key. The refusal of a split or merge can name a bound. */
  private static JobRecord job(JobRecord job) {
    boolean changesBounds =
        switch (job.spec()) {
          case JobSpec.Split _, JobSpec.Merge _ -> true;
          case JobSpec.Move _, JobSpec.Transfer _, JobSpec.Drain _, JobSpec.Undrain _ -> false;
        };
    return new JobRecord(
        job.jobId(),
        job.spec() instanceof JobSpec.Split split
            ? new JobSpec.Split(split.partitionId(), null, split.childId())
            : job.spec(),
        job.origin(),
        FreeText.filter(job.reason()),
        job.state(),
        changesBounds ? FreeText.filter(job.progress()) : FreeText.firstClause(job.progress()),
        changesBounds ? FreeText.filter(job.why()) : FreeText.firstClause(job.why()),
        job.createdMillis(),
        job.finishedMillis());
  }
}
