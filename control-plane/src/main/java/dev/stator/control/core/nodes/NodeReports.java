package dev.stator.control.core.nodes;

import dev.stator.model.cluster.ReplicasPerNode;
import dev.stator.proto.node.LatencyReport;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.runtime.cpu.Starvation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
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
  /**
   * A node that sends no heartbeat for longer is considered down, unless it has reported long
   * pauses.
   */
  public static final Duration SILENCE_MAX = Duration.ofSeconds(10);

  private static final long LEADER_SILENCE_MILLIS_MIN = 5_000;

  /** Nodes that do not support this cluster version always report a trusted clock. */
  private static final int CLOCK_REPORTS_VERSION = 3;

  private static final Duration COMPARISON_INTERVAL = Duration.ofMillis(500);
  private static final Duration LATENCY_AGE_MAX = Duration.ofSeconds(4);
  private static final long CLOCKS_AGE_MILLIS_MAX = 100;
  private static final int NODES_PER_CLOCK_REUSE = 16;

  private final SlownessDetector slowness = new SlownessDetector();
  private long comparedNanos;
  private long[] sortedAheadMillis = {};
  private long sortedAtMillis;
  private int reportsSinceSort;
  private long statusVersion;
  private final Duration electionTimeout;
  private final boolean sharedProcess;
  private final LongSupplier nanoTime;
  private final LongSupplier physicalMillis;
  private final ListeningPeriod listening;
  private final Map<String, LastContact> contacts = new HashMap<>();

  /** By partition ID, the nodes whose latest report says that they serve it. Usually just one. */
  private final Map<Long, List<String>> servingNodes = new HashMap<>();

  public NodeReports(LongSupplier nanoTime, LongSupplier physicalMillis) {
    this(nanoTime, physicalMillis, Duration.ofSeconds(1), /* sharedProcess= */ false);
  }

  /**
   * @param sharedProcess see {@link #sharesProcess}
   */
  public NodeReports(
      LongSupplier nanoTime,
      LongSupplier physicalMillis,
      Duration electionTimeout,
      boolean sharedProcess) {
    this.sharedProcess = sharedProcess;
    this.electionTimeout = electionTimeout;
    this.nanoTime = nanoTime;
    this.comparedNanos = nanoTime.getAsLong();
    this.physicalMillis = physicalMillis;
    this.listening = new ListeningPeriod(nanoTime);
  }

  /**
   * Returns the longest leader silence that a healthy follower reports. An idle leader sends two
   * heartbeats per election timeout.
   */
  public long leaderSilenceMillisMax() {
    return Math.max(LEADER_SILENCE_MILLIS_MIN, electionTimeout.toMillis());
  }

  /**
   * @param wasTrusted whether any report since the node's registration had a trusted clock
   */
  private record LastContact(
      long atNanos,
      ClockSamples clock,
      @Nullable NodeReport report,
      long reportId,
      int replicasMax,
      boolean wasTrusted) {
    List<ReplicaReport> replicas() {
      return report == null ? List.of() : report.replicas();
    }

    @Nullable ReplicaReport replica(long partitionId) {
      return report == null ? null : report.replica(partitionId);
    }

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
            nanoTime.getAsLong(), ClockSamples.NONE, null, 0, replicasMax(nodeId), false));
  }

  /**
   * Stores a report; returns how many milliseconds the node's clock is ahead of the median of all
   * live nodes.
   */
  public long reported(NodeReport report) {
    return reported(report, 0);
  }

  /** Like {@link #reported(NodeReport)}, with an ID for {@link #latestWithId}. */
  public synchronized long reported(NodeReport report, long reportId) {
    listening.heartbeatReceived();
    var known = contacts.get(report.nodeId());
    long ahead = report.physicalMillis() - monotonicMillis();
    var clock = (known == null || !isAlive(known) ? ClockSamples.NONE : known.clock()).with(ahead);
    boolean wasTrusted = report.clock().trusted() || (known != null && known.wasTrusted());
    store(
        report.nodeId(),
        new LastContact(
            nanoTime.getAsLong(), clock, report, reportId, report.replicasMax(), wasTrusted));
    compareLatencies();
    return sharedProcess ? 0 : clock.aheadMillis() - medianAheadMillis();
  }

  /** Returns the node's latest report if it has this ID, and otherwise null. */
  public synchronized @Nullable NodeReport latestWithId(String nodeId, long reportId) {
    var known = contacts.get(nodeId);
    return known != null && known.reportId() == reportId ? known.report() : null;
  }

  /**
   * Every heartbeat and log entry needs the sorted clocks, so a large cluster reuses them briefly.
   */
  private long[] sortedAheadMillis() {
    if (reportsSinceSort >= sortedAheadMillis.length / NODES_PER_CLOCK_REUSE
        || monotonicMillis() - sortedAtMillis >= CLOCKS_AGE_MILLIS_MAX) {
      sortedAheadMillis = aheadMillis().sorted().toArray();
      sortedAtMillis = monotonicMillis();
      reportsSinceSort = 0;
    }
    return sortedAheadMillis;
  }

  private void store(String nodeId, LastContact contact) {
    reportsSinceSort++;
    var before = contacts.put(nodeId, contact);
    if (before == null
        || before.report() == null
        || contact.report() == null
        || !contact.report().changesOnlyCountersOf(before.report())) {
      statusChanged(nodeId, before, contact);
    }
  }

  private void statusChanged(
      String nodeId, @Nullable LastContact before, @Nullable LastContact after) {
    statusVersion++;
    for (long partitionId : servedOnlyIn(before, after)) {
      var nodeIds = Objects.requireNonNull(servingNodes.get(partitionId));
      nodeIds.remove(nodeId);
      if (nodeIds.isEmpty()) {
        servingNodes.remove(partitionId);
      }
    }
    for (long partitionId : servedOnlyIn(after, before)) {
      var nodeIds = servingNodes.computeIfAbsent(partitionId, _ -> new ArrayList<>(1));
      nodeIds.add(nodeId);
      // The leader must not depend on the order in which reports arrive.
      nodeIds.sort(Comparator.naturalOrder());
    }
  }

  private static Set<Long> servedOnlyIn(
      @Nullable LastContact contact, @Nullable LastContact other) {
    var ids = new HashSet<Long>();
    for (var replica : contact == null ? List.<ReplicaReport>of() : contact.replicas()) {
      long id = replica.partitionId();
      if (replica.serving() && !serves(other, id) && serves(contact, id)) {
        ids.add(id);
      }
    }
    return ids;
  }

  private static boolean serves(@Nullable LastContact contact, long partitionId) {
    var replica = contact == null ? null : contact.replica(partitionId);
    return replica != null && replica.serving();
  }

  /** Returns a number that rises whenever more than the counters and ages of any replica change. */
  public synchronized long statusVersion() {
    return statusVersion;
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
            Objects.requireNonNull(contacts.get(nodeId)).replicas().stream()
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
    long[] sorted = sortedAheadMillis();
    if (sorted.length == 1 && reporting().stream().noneMatch(LastContact::wasTrusted)) {
      return List.of();
    }
    long monotonic = monotonicMillis();
    return LongStream.of(sorted).mapToObj(ahead -> monotonic + ahead).toList();
  }

  /** With an even number of nodes, this member's clock decides between the middle two. */
  private long medianAheadMillis() {
    long own = physicalMillis.getAsLong() - monotonicMillis();
    long[] sorted = sortedAheadMillis();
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

  /**
   * Returns how long this member has been able to receive heartbeats as the leader of a term. Call
   * it every few seconds, in case no node sends any.
   */
  public Duration listened(long term) {
    return listening.observe(term);
  }

  /** Returns the time since the node's last heartbeat, or null if this member has had none. */
  public synchronized @Nullable Duration sinceLastContact(String nodeId) {
    var known = contacts.get(nodeId);
    return known == null ? null : Duration.ofNanos(nanoTime.getAsLong() - known.atNanos());
  }

  private boolean isAlive(LastContact node) {
    long excessNanos = nanoTime.getAsLong() - node.atNanos() - SILENCE_MAX.toNanos();
    return excessNanos <= 0
        || sharedProcess
        || (node.report() != null
            && excessNanos <= Starvation.messageDelay(node.report().latency().pause()).toNanos());
  }

  /**
   * Whether all nodes run in this member's process. They then have its clock, and cannot fail
   * without it, so a late heartbeat means nothing.
   */
  public boolean sharesProcess() {
    return sharedProcess;
  }

  /** Returns a node's latest report, or null. */
  public synchronized @Nullable NodeReport latest(String nodeId) {
    var known = contacts.get(nodeId);
    return known == null ? null : known.report();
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
        && known.replica(partitionId) == null;
  }

  /** Forgets all other nodes, which have been removed from the cluster. */
  public synchronized void retain(Set<String> nodeIds) {
    if (nodeIds.containsAll(contacts.keySet())) {
      return;
    }
    contacts.forEach((nodeId, contact) -> {
      if (!nodeIds.contains(nodeId)) {
        statusChanged(nodeId, contact, null);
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
    return known == null ? null : known.replica(partitionId);
  }
}
