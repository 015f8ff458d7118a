package dev.stator.storage.node;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.node.ClockReport;
import dev.stator.proto.node.LatencyReport;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaProgress;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.runtime.health.Finding;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.health.ClockGuard;
import dev.stator.storage.health.FirstContacts;
import dev.stator.storage.health.StuckApply;
import dev.stator.storage.planted.PlantedBug;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.ReplicaFaults;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.vector.VectorHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Builds the replica reports for heartbeats and status requests. It never waits for the disk. */
public final class ReplicaReports {
  /** Clocks that are trusted can differ by this much. */
  private static final long LEAD_MILLIS_IGNORED = 2_000;

  private final NodeIdentity node;
  private final Replicas replicas;
  private final ClockGuard clock;
  private final List<String> plantedBugs;
  private final int replicasMax;
  private final Supplier<LatencyReport> latency;
  private final FirstContacts firstContacts;

  public ReplicaReports(
      NodeIdentity node,
      Replicas replicas,
      ClockGuard clock,
      Set<PlantedBug> plantedBugs,
      int replicasMax,
      Supplier<LatencyReport> latency) {
    this.latency = latency;
    this.replicasMax = replicasMax;
    this.node = node;
    this.replicas = replicas;
    this.clock = clock;
    this.firstContacts = new FirstContacts(node.nodeId(), replicas.scheduler()::nanoTime);
    this.plantedBugs = plantedBugs.stream().map(PlantedBug::flagValue).sorted().toList();
  }

  NodeReport report() {
    var reports = new ArrayList<ReplicaReport>();
    var map = replicas.map();
    for (var entry : replicas.catalog().entries()) {
      if (!entry.isReported(node.nodeId(), map)) {
        continue;
      }
      var partition = entry.partition();
      if (partition == null) {
        reports.add(absent(entry.partitionId(), ReplicaReport.REMOVED, 0, "removed"));
        continue;
      }
      var replica = replicas.get(entry.partitionId());
      if (replica != null) {
        reports.add(report(entry.partitionId(), replica, map));
      } else if (replicas.reopened()) {
        reports.add(
            absent(
                    entry.partitionId(),
                    ReplicaReport.NOT_OPEN,
                    partition.rangeEpoch(),
                    replicas.fault(entry.partitionId()))
                .withCause(ReplicaFaults.causeOf(replicas.failure(entry.partitionId()))));
      }
    }
    firstContacts.update(
        reports.stream()
            .filter(each -> each.alive() && each.leaderContactMillis() == Long.MAX_VALUE)
            .map(ReplicaReport::partitionId)
            .filter(id -> isAssigned(map, id))
            .collect(Collectors.toSet()));
    return new NodeReport(
        node.nodeId(),
        clock.wallMillis(),
        reports,
        ClusterVersion.supported(),
        plantedBugs,
        clockReport(),
        replicasMax,
        latency.get());
  }

  /** A replica that a move is preparing is not in the map yet. */
  private boolean isAssigned(ClusterImage map, long partitionId) {
    var partition = map.partition(partitionId);
    return partition != null && partition.replicas().contains(node.nodeId());
  }

  List<Finding> findings() {
    var findings = new ArrayList<>(firstContacts.findings());
    StuckApply.among(replicas).forEach(stuck -> findings.add(stuck.finding(node.nodeId())));
    return findings;
  }

  private ClockReport clockReport() {
    long leadMillis = 0;
    long partitionId = 0;
    for (var replica : replicas.all()) {
      long millis = replica.state().clockLeadMillis();
      if (millis > Math.max(leadMillis, LEAD_MILLIS_IGNORED)) {
        leadMillis = millis;
        partitionId = replica.partition().partitionId();
      }
    }
    return new ClockReport(clock.trusted(), clock.holdRemainingMillis(), leadMillis, partitionId);
  }

  private static ReplicaReport report(long partitionId, OpenReplica replica, ClusterImage map) {
    var log = replica.partition().log();
    var status = log.status();
    var lag = log.timeBehind();
    var range = replica.state().range();
    return new ReplicaReport(
        partitionId,
        status.role(),
        status.leader(),
        status.serving() && !replica.state().digests().isDisputed(),
        status.term(),
        status.committedIndex(),
        status.appliedIndex(),
        status.voters(),
        status.leaderContactMillis(),
        status.alive(),
        range == null ? 0 : range.rangeEpoch(),
        range == null ? Bytes.EMPTY : range.start(),
        range == null ? null : range.end(),
        replica.state().meter().commands(),
        replica.partition().readsServed(),
        GsiFeature.progress(replica.state()).lagMillis(),
        status.fault(),
        replica.state().snapshotProgress(),
        replica.state().semanticsVersion(),
        VectorHealth.verifyingFor(replica.state(), map) != null,
        new ReplicaProgress(
            lag == null ? -1 : lag.toMillis(),
            log.isVoteRestricted(),
            log.awaitedVoters(),
            replica.state().isUnconfirmedCopy()),
        ReplicaFaults.causeOf(log.failure()),
        VoterTransition.of(status.joining(), status.leaving()));
  }

  /** Reports a replica that is in the catalog but is not open. */
  private static ReplicaReport absent(
      long partitionId, String role, long rangeEpoch, String fault) {
    return new ReplicaReport(
        partitionId,
        role,
        null,
        false,
        0,
        -1,
        -1,
        List.of(),
        Long.MAX_VALUE,
        false,
        rangeEpoch,
        Bytes.EMPTY,
        null,
        0,
        0,
        0,
        fault);
  }
}
