package dev.stator.control.core.nodes;

import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.proto.node.LatencyReport;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Holds each storage node's latest report and clock offset. Kept in the leader's memory; a new
 * leader has them after one round of heartbeats. Thread-safe.
 */
public final class NodeReports {
  /** A node that sends no heartbeat for longer is considered down. */
  public static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  private static final long LEADER_SILENCE_MILLIS_MIN = 5_000;

  /** Nodes that do not support this cluster version always report a trusted clock. */
  private static final int CLOCK_REPORTS_VERSION = 3;

  private static final Duration COMPARISON_INTERVAL = Duration.ofMillis(500);
  private static final Duration LATENCY_AGE_MAX = Duration.ofSeconds(4);
  private static final long MEDIAN_AGE_MILLIS_MAX = 100;
  private static final int NODES_PER_MEDIAN_REUSE = 16;

  private final SlownessDetector slowness = new SlownessDetector();
  private long comparedNanos;
  private long recentMedianMillis;
  private long medianAtMillis;
  private int medianReuses;
  private final Duration electionTimeout;
  private final LongSupplier nanoTime;
  private final LongSupplier physicalMillis;
  private final Map<String, LastContact> contacts = new HashMap<>();

  /** By partition ID, the nodes whose latest report says that they serve it. Usually just one. */
  private final Map<Long, List<String>> servingNodes = new HashMap<>();

  public NodeReports(LongSupplier nanoTime, LongSupplier physicalMillis) {
    this(nanoTime, physicalMillis, Duration.ofSeconds(1));
  }

  public NodeReports(LongSupplier nanoTime, LongSupplier physicalMillis, Duration electionTimeout) {
    this.electionTimeout = electionTimeout;
    this.nanoTime = nanoTime;
    this.comparedNanos = nanoTime.getAsLong();
    this.physicalMillis = physicalMillis;
  }

  /**
   * Returns the longest leader silence that a healthy follower reports. An idle leader sends two
   * heartbeats per election timeout.
   */
  public long leaderSilenceMillisMax() {
    return Math.max(LEADER_SILENCE_MILLIS_MIN, electionTimeout.toMillis());
  }

  /**
   * @param replicas those of the report, by partition ID
   * @param wasTrusted whether any report since the node's registration had a trusted clock
   */
  private record LastContact(
      long atNanos,
      ClockSamples clock,
      @Nullable NodeReport report,
      long reportId,
      Map<Long, ReplicaReport> replicas,
      int replicasMax,
      boolean wasTrusted) {
    boolean reportsClockTrust() {
      return report != null && report.supportedVersions().newest() >= CLOCK_REPORTS_VERSION;
    }

    boolean clockUntrusted() {
      return report != null && !report.clock().trusted();
    }
  }

  /**
   * Records a registration. It discards the node's earlier report, which a restart has made
   * obsolete.
   */
  public synchronized void registered(String nodeId) {
    store(
        nodeId,
        new LastContact(
            nanoTime.getAsLong(),
            ClockSamples.NONE,
            null,
            0,
            Map.of(),
            replicasMax(nodeId),
            false));
  }

  /**
   * Stores a report; returns how many milliseconds the node's clock is ahead of the median of all
   * live nodes.
   */
  public long reported(NodeReport report) {
    return reported(report, 0);
  }

  /** Like {@link #reported(NodeReport)}, with an ID for {@link #latestWithId}. */
  public long reported(NodeReport report, long reportId) {
    Map<Long, ReplicaReport> replicas = HashMap.newHashMap(report.replicas().size());
    report.replicas().forEach(replica -> replicas.putIfAbsent(replica.partitionId(), replica));
    return reported(report, reportId, replicas);
  }

  private synchronized long reported(
      NodeReport report, long reportId, Map<Long, ReplicaReport> replicas) {
    var known = contacts.get(report.nodeId());
    long ahead = report.physicalMillis() - monotonicMillis();
    var clock = (known == null || !isAlive(known) ? ClockSamples.NONE : known.clock()).with(ahead);
    boolean wasTrusted = report.clock().trusted() || (known != null && known.wasTrusted());
    store(
        report.nodeId(),
        new LastContact(
            nanoTime.getAsLong(),
            clock,
            report,
            reportId,
            replicas,
            report.replicasMax(),
            wasTrusted));
    compareLatencies();
    return clock.aheadMillis() - recentMedianAheadMillis();
  }

  /** Returns the node's latest report if it has this ID, and otherwise null. */
  public synchronized @Nullable NodeReport latestWithId(String nodeId, long reportId) {
    var known = contacts.get(nodeId);
    return known != null && known.reportId() == reportId ? known.report() : null;
  }

  /** Computing the median sorts all clocks, so in a large cluster several heartbeats share one. */
  private long recentMedianAheadMillis() {
    if (medianReuses > 0 && monotonicMillis() - medianAtMillis < MEDIAN_AGE_MILLIS_MAX) {
      medianReuses--;
    } else {
      recentMedianMillis = medianAheadMillis();
      medianAtMillis = monotonicMillis();
      medianReuses = reporting().size() / NODES_PER_MEDIAN_REUSE;
    }
    return recentMedianMillis;
  }

  private void store(String nodeId, LastContact contact) {
    var before = contacts.put(nodeId, contact);
    updateServingNodes(nodeId, before == null ? Map.of() : before.replicas(), contact.replicas());
  }

  private void updateServingNodes(
      String nodeId, Map<Long, ReplicaReport> before, Map<Long, ReplicaReport> after) {
    before.forEach((partitionId, replica) -> {
      if (replica.serving() && !isServing(after.get(partitionId))) {
        var nodeIds = Objects.requireNonNull(servingNodes.get(partitionId));
        nodeIds.remove(nodeId);
        if (nodeIds.isEmpty()) {
          servingNodes.remove(partitionId);
        }
      }
    });
    after.forEach((partitionId, replica) -> {
      if (replica.serving() && !isServing(before.get(partitionId))) {
        var nodeIds = servingNodes.computeIfAbsent(partitionId, _ -> new ArrayList<>(1));
        nodeIds.add(nodeId);
        // The leader must not depend on the order in which reports arrive.
        nodeIds.sort(Comparator.naturalOrder());
      }
    });
  }

  private static boolean isServing(@Nullable ReplicaReport replica) {
    return replica != null && replica.serving();
  }

  private void compareLatencies() {
    long now = nanoTime.getAsLong();
    if (now - comparedNanos < COMPARISON_INTERVAL.toNanos()) {
      return;
    }
    comparedNanos = now;
    var recent = new HashMap<String, LatencyReport>();
    contacts.forEach((nodeId, contact) -> {
      if (contact.report() != null && now - contact.atNanos() < LATENCY_AGE_MAX.toNanos()) {
        recent.put(nodeId, contact.report().latency());
      }
    });
    slowness.update(
        recent,
        nodeId ->
            Objects.requireNonNull(contacts.get(nodeId)).replicas().values().stream()
                .map(ReplicaReport::voters)
                .distinct()
                .toList(),
        now);
  }

  public SlownessDetector slowness() {
    return slowness;
  }

  /** Whether the node should get no leaders, because of its clock or because it may be slow. */
  public boolean unfitToLead(String nodeId) {
    return clockUntrusted(nodeId) || slowness.isSuspected(nodeId);
  }

  /** Returns how far each live node's clock is ahead of their median, by node ID. */
  public synchronized Map<String, Long> clockOffsetsMillis() {
    var offsets = new HashMap<String, Long>();
    contacts.forEach((nodeId, contact) -> {
      if (contact.report() != null && isAlive(contact)) {
        offsets.put(nodeId, contact.clock().aheadMillis());
      }
    });
    long medianMillis = medianAheadMillis();
    offsets.replaceAll((_, millis) -> millis - medianMillis);
    return offsets;
  }

  /**
   * Returns the time that counts for each live node, in milliseconds since 1970. A single node
   * whose clock has never been trusted does not count, because it may share this member's wrong
   * clock.
   */
  public synchronized List<Long> clocksMillis() {
    var live = reporting();
    if (live.size() == 1 && !live.getFirst().wasTrusted()) {
      return List.of();
    }
    long monotonic = monotonicMillis();
    return aheadMillis().mapToObj(ahead -> monotonic + ahead).toList();
  }

  /** With an even number of nodes, this member's clock decides between the middle two. */
  private long medianAheadMillis() {
    long own = physicalMillis.getAsLong() - monotonicMillis();
    long[] sorted = aheadMillis().sorted().toArray();
    return sorted.length == 0
        ? own
        : Math.clamp(own, sorted[(sorted.length - 1) / 2], sorted[sorted.length / 2]);
  }

  /**
   * If only one of two nodes has a confirmed clock, that clock counts for both. This member must
   * not decide between them, because it may share a machine with the other node.
   */
  private LongStream aheadMillis() {
    var live = reporting();
    if (live.size() == 2 && live.stream().allMatch(LastContact::reportsClockTrust)) {
      var trusted = live.stream().filter(each -> !each.clockUntrusted()).toList();
      if (trusted.size() == 1) {
        long millis = trusted.getFirst().clock().aheadMillis();
        return LongStream.of(millis, millis);
      }
    }
    return live.stream().mapToLong(each -> each.clock().aheadMillis());
  }

  private List<LastContact> reporting() {
    return contacts.values().stream()
        .filter(each -> each.report() != null && isAlive(each))
        .toList();
  }

  /** Whether the node last reported an untrusted clock. As a leader, it would reject writes. */
  public synchronized boolean clockUntrusted(String nodeId) {
    var known = contacts.get(nodeId);
    return known != null && known.clockUntrusted();
  }

  /**
   * Samples refer to this clock, so that a jump of the member's wall clock does not affect them.
   */
  private long monotonicMillis() {
    return nanoTime.getAsLong() / 1_000_000;
  }

  /** Returns the node's last reported replica limit, or the default if this member has none. */
  public synchronized int replicasMax(String nodeId) {
    var known = contacts.get(nodeId);
    return known == null ? ReplicasPerNode.DEFAULT : known.replicasMax();
  }

  public synchronized boolean alive(String nodeId) {
    var known = contacts.get(nodeId);
    return known != null && isAlive(known);
  }

  /** Returns the time since the node's last heartbeat, or null if this member has had none. */
  public synchronized @Nullable Duration sinceLastContact(String nodeId) {
    var known = contacts.get(nodeId);
    return known == null ? null : Duration.ofNanos(nanoTime.getAsLong() - known.atNanos());
  }

  private boolean isAlive(LastContact node) {
    return nanoTime.getAsLong() - node.atNanos() <= SILENCE_MAX.toNanos();
  }

  /** The latest report of each node that ever reported to this leader, by node id. */
  public synchronized List<NodeReport> latest() {
    return contacts.values().stream()
        .map(LastContact::report)
        .filter(Objects::nonNull)
        .sorted(Comparator.comparing(NodeReport::nodeId))
        .toList();
  }

  /** Whether the node is alive and its report does not list the partition. */
  public synchronized boolean lacks(String nodeId, long partitionId) {
    var known = contacts.get(nodeId);
    return known != null
        && isAlive(known)
        && known.report() != null
        && !known.replicas().containsKey(partitionId);
  }

  /** Forgets all other nodes, which have been removed from the cluster. */
  public synchronized void retain(Set<String> nodeIds) {
    contacts.forEach((nodeId, contact) -> {
      if (!nodeIds.contains(nodeId)) {
        updateServingNodes(nodeId, contact.replicas(), Map.of());
      }
    });
    contacts.keySet().retainAll(nodeIds);
  }

  public synchronized long aliveCount() {
    return contacts.values().stream().filter(this::isAlive).count();
  }

  /**
   * Returns the node ID of the partition's serving leader according to the reports of live nodes,
   * or null if there is none.
   */
  public synchronized @Nullable String servingLeader(long partitionId) {
    String leader = null;
    long term = -1;
    for (var nodeId : servingNodes.getOrDefault(partitionId, List.of())) {
      var replica = replica(nodeId, partitionId);
      if (replica != null && replica.term() > term && alive(nodeId)) {
        leader = nodeId;
        term = replica.term();
      }
    }
    return leader;
  }

  /** What a node last reported of its replica of a partition, or null. */
  public synchronized @Nullable ReplicaReport replica(String nodeId, long partitionId) {
    var known = contacts.get(nodeId);
    return known == null ? null : known.replicas().get(partitionId);
  }
}
