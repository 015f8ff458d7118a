package dev.stator.control.placement.balance;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.recovery.PartitionRecovery;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The health of the nodes, partitions and jobs, read when it is scraped. Only the leader receives
 * heartbeats, so the other members export no samples.
 */
public final class ClusterHealthMetrics extends Collector {
  private final String memberId;
  private final Balancer.ControlLog log;
  private final NodeReports reports;
  private final LongSupplier wallMillis;

  public ClusterHealthMetrics(
      String memberId, Balancer.ControlLog log, NodeReports reports, LongSupplier wallMillis) {
    this.memberId = memberId;
    this.log = log;
    this.reports = reports;
    this.wallMillis = wallMillis;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    if (log.servingTerm() < 0) {
      return List.of();
    }
    var metadata = log.metadata();
    return Stream.of(nodes(metadata.image()), partitions(metadata.image()), jobs(metadata))
        .flatMap(List::stream)
        .toList();
  }

  private List<MetricFamilySamples> nodes(ClusterImage image) {
    var up =
        new GaugeMetricFamily(
            "stator_control_plane_node_up",
            "1 if the storage node sends heartbeats, otherwise 0",
            List.of("member", "node", "az"));
    var offsets =
        new GaugeMetricFamily(
            "stator_control_plane_node_clock_offset_seconds",
            "How far the node's clock is ahead of the median of all nodes",
            List.of("member", "node"));
    var limits =
        new GaugeMetricFamily(
            "stator_control_plane_node_replicas_max",
            "The replica limit that the storage node reports",
            List.of("member", "node"));
    for (var report : reports.latest()) {
      limits.addMetric(List.of(memberId, report.nodeId()), report.replicasMax());
    }
    var hosting =
        image.partitions().values().stream()
            .flatMap(partition -> partition.replicas().stream())
            .collect(Collectors.toSet());
    for (var node : image.nodes().values()) {
      // A drained node may be stopped.
      if (node.replacedBy() == null && (!node.draining() || hosting.contains(node.nodeId()))) {
        up.addMetric(
            List.of(memberId, node.nodeId(), node.az()), reports.alive(node.nodeId()) ? 1 : 0);
      }
    }
    reports
        .clockOffsetsMillis()
        .forEach((nodeId, millis) -> offsets.addMetric(List.of(memberId, nodeId), millis / 1e3));
    return List.of(up, offsets, limits);
  }

  private List<MetricFamilySamples> partitions(ClusterImage image) {
    var health = new ReplicaHealth(reports);
    int leaderless = 0;
    int underReplicated = 0;
    for (var partition : image.partitions().values()) {
      String leader = health.leader(partition);
      leaderless += leader == null ? 1 : 0;
      underReplicated +=
          health.ready(partition, leader).size()
                  < partition.replicas().size()
                      + PartitionRecovery.replicasMissing(image, partition)
              ? 1
              : 0;
    }
    return List.of(
        gauge(
            "stator_control_plane_partitions_leaderless",
            "Partitions without a serving leader",
            leaderless),
        gauge(
            "stator_control_plane_partitions_under_replicated",
            "Partitions with a replica that is down, stopped or far behind",
            underReplicated));
  }

  private List<MetricFamilySamples> jobs(Metadata metadata) {
    var running = metadata.jobs().values().stream().filter(JobRecord::runs).toList();
    long nowMillis = wallMillis.getAsLong();
    long oldestMillis =
        running.stream()
            .filter(
                job -> !(job.spec() instanceof JobSpec.Drain)) // as long as all its moves together
            .mapToLong(JobRecord::createdMillis)
            .min()
            .orElse(nowMillis);
    return List.of(
        gauge("stator_control_plane_jobs_running", "Running and queued jobs", running.size()),
        gauge(
            "stator_control_plane_oldest_job_seconds",
            "Age of the oldest running job other than a drain",
            Math.max(0, nowMillis - oldestMillis) / 1e3));
  }

  private MetricFamilySamples gauge(String name, String help, double value) {
    return new GaugeMetricFamily(name, help, List.of("member")).addMetric(List.of(memberId), value);
  }
}
