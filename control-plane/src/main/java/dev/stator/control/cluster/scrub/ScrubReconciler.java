package dev.stator.control.cluster.scrub;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.nodes.OrderClient;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.control.core.reconcile.replica.DigestTally;
import dev.stator.control.core.reconcile.replica.MajorityCheck;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the replicas of each partition, and the members, when {@link ScrubSchedule} says so. A
 * replica that differs from a majority is stopped, even if it leads, and is then rebuilt like any
 * stopped replica. The scrub is repeated until all are equal.
 *
 * <p>A node scrubs one partition at a time. The work has its own keys, so no repair or job waits
 * for it.
 */
public final class ScrubReconciler implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(ScrubReconciler.class);

  /** Compares one group, and starts the repair of those that are outvoted. */
  interface Comparison {
    DigestTally run(ReconcileContext context) throws InterruptedException;
  }

  private final NodeReports reports;
  private final Supplier<ClusterImage> map;
  private final Comparison members;
  private final ScrubSchedule schedule;
  private final Map<DigestTally.Result, Long> results = new ConcurrentHashMap<>();

  /** The nodes of each running scrub, by its key. */
  private final Map<String, List<String>> running = new ConcurrentHashMap<>();

  public ScrubReconciler(
      NodeReports reports,
      Supplier<ClusterImage> map,
      MemberComparison members,
      LongSupplier wallMillis) {
    this(
        reports,
        map,
        _ -> MemberComparison.tally(members.compare(/* repair= */ true)),
        new ScrubSchedule(System::nanoTime, wallMillis));
  }

  ScrubReconciler(
      NodeReports reports, Supplier<ClusterImage> map, Comparison members, ScrubSchedule schedule) {
    this.reports = reports;
    this.map = map;
    this.members = members;
    this.schedule = schedule;
  }

  @Override
  public List<Work> due(Metadata metadata) {
    var busy = new HashSet<String>();
    running.values().forEach(busy::addAll);
    var work = new ArrayList<Work>();
    for (String key : schedule.due(metadata.image(), this::hasUnconfirmedCopy)) {
      if (key.equals(MetadataState.MEMBERS_EQUAL_KEY)) {
        work.add(new Work(key, context -> scrub(context, key, List.of(), members)));
        continue;
      }
      var partition = metadata.image().partition(ScrubSchedule.partitionId(key));
      if (partition != null
          && Collections.disjoint(busy, partition.replicas())
          && isReady(metadata, partition)) {
        busy.addAll(partition.replicas());
        work.add(
            new Work(
                key,
                context ->
                    scrub(
                        context,
                        key,
                        partition.replicas(),
                        _ -> compare(context.orders(), partition))));
      }
    }
    return work;
  }

  private boolean hasUnconfirmedCopy(PartitionRecord partition) {
    for (String nodeId : partition.replicas()) {
      var replica = reports.replica(nodeId, partition.partitionId());
      if (replica != null && replica.progress().unconfirmedCopy()) {
        return true;
      }
    }
    return false;
  }

  private boolean isReady(Metadata metadata, PartitionRecord partition) {
    long id = partition.partitionId();
    for (String nodeId : partition.replicas()) {
      var replica = reports.alive(nodeId) ? reports.replica(nodeId, id) : null;
      if (replica == null || !replica.alive() || !replica.voters().contains(nodeId)) {
        return false;
      }
    }
    return partition.active() && !metadata.touchedByJob(id);
  }

  private boolean scrub(
      ReconcileContext context, String key, List<String> nodeIds, Comparison comparison)
      throws InterruptedException {
    running.put(key, nodeIds);
    try {
      var result = comparison.run(context).result();
      results.merge(result, 1L, Long::sum);
      if (result == DigestTally.Result.EQUAL) {
        var recorded =
            context.propose(
                new MetadataCommand.ChangeProperties(schedule.completed(map.get(), key)));
        if (recorded instanceof MetadataResult.Refused(var reason)) {
          LOG.warn(
              "The result of {} was not recorded, so the scrub will be repeated: {}", key, reason);
        }
      }
      return true;
    } finally {
      schedule.attempted(key);
      running.remove(key);
    }
  }

  private DigestTally compare(OrderClient orders, PartitionRecord partition)
      throws InterruptedException {
    long id = partition.partitionId();
    var known = map.get().nodes();
    String leaderId = reports.servingLeader(id);
    var leader = leaderId == null ? null : known.get(leaderId);
    if (leader == null) {
      return DigestTally.NONE;
    }
    var nodes = partition.replicas().stream().map(known::get).filter(Objects::nonNull).toList();
    return MajorityCheck.scrub(
        orders, leader, nodes, partition, () -> !ScrubSchedule.isEnabled(map.get()));
  }

  public Collector metrics(String memberId) {
    return new Collector() {
      @Override
      public List<Collector.MetricFamilySamples> collect() {
        var scrubs =
            new CounterMetricFamily(
                "stator_control_plane_scrubs",
                "Comparisons of a partition's replicas or of the members",
                List.of("member", "result"));
        for (var result : DigestTally.Result.values()) {
          scrubs.addMetric(
              List.of(memberId, result.name().toLowerCase(Locale.ROOT)),
              results.getOrDefault(result, 0L).doubleValue());
        }
        var overdue =
            new GaugeMetricFamily(
                "stator_control_plane_scrubs_overdue",
                "Partitions, and the group of members, whose scrub is late by more than scrub.interval",
                List.of("member"));
        return List.of(
            scrubs, overdue.addMetric(List.of(memberId), (double) schedule.overdue(map.get())));
      }
    };
  }
}
