package dev.stator.control.cluster.keys;

import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.encryption.KeyReport;
import dev.stator.runtime.security.ProcessRole;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** The latest key report of each server, kept in the leader's memory for one term. Thread-safe. */
final class KeyReports {
  private static final long SILENCE_NANOS_MAX = NodeReports.SILENCE_MAX.toNanos();

  /** Long enough for every running router to find a new leader. */
  private static final long WARM_UP_NANOS = Duration.ofSeconds(3).toNanos();

  private final LongSupplier term;
  private final LongSupplier nanoTime;
  private final Map<String, Received> latest = new TreeMap<>();
  private long knownTerm = -1;
  private long listeningSinceNanos;

  private record Received(KeyReport report, long atNanos) {}

  KeyReports(LongSupplier term, LongSupplier nanoTime) {
    this.term = term;
    this.nanoTime = nanoTime;
  }

  /** Keeps a report. Returns whether it differs from the last one in more than its progress. */
  synchronized boolean accept(KeyReport report) {
    long now = expire();
    var before = latest.put(report.role() + " " + report.name(), new Received(report, now));
    return before == null || !essence(before.report()).equals(essence(report));
  }

  private static List<Object> essence(KeyReport report) {
    var keys = report.dataKeys();
    return List.of(report.checks(), keys.lastKeyId(), keys.missing(), keys.unneeded());
  }

  /** Returns what is known about the servers of a map. */
  synchronized KeyCensus census(ClusterImage image, List<String> memberIds) {
    long now = expire();
    var nodeIds =
        image.nodes().values().stream()
            .filter(node -> node.replacedBy() == null || holdsReplicas(image, node))
            .map(NodeRecord::nodeId);
    var servers = new ArrayList<KeyCensus.Server>();
    nodeIds.sorted().forEach(id -> servers.add(server(ProcessRole.STORAGE_NODE, id, now)));
    memberIds.forEach(id -> servers.add(server(ProcessRole.CONTROL_PLANE, id, now)));
    for (var received : latest.values()) {
      if (received.report().role().equals(ProcessRole.ROUTER.id())) {
        servers.add(server(ProcessRole.ROUTER, received.report().name(), now));
      }
    }
    return new KeyCensus(servers, now - listeningSinceNanos >= WARM_UP_NANOS, now);
  }

  /** A replaced node can return, and needs its keys until its replicas have been rebuilt. */
  private static boolean holdsReplicas(ClusterImage image, NodeRecord node) {
    return image.partitions().values().stream()
        .anyMatch(partition -> partition.replicas().contains(node.nodeId()));
  }

  /** A new leader assumes that a server runs until it has had the time to report. */
  private KeyCensus.Server server(ProcessRole role, String name, long now) {
    var received = latest.get(role.id() + " " + name);
    return received == null
        ? new KeyCensus.Server(role, name, now - listeningSinceNanos < SILENCE_NANOS_MAX, null, now)
        : new KeyCensus.Server(role, name, true, received.report(), received.atNanos());
  }

  private long expire() {
    long now = nanoTime.getAsLong();
    long currentTerm = term.getAsLong();
    if (currentTerm != knownTerm) {
      knownTerm = currentTerm;
      listeningSinceNanos = now;
      latest.clear();
    }
    latest.values().removeIf(received -> now - received.atNanos() > SILENCE_NANOS_MAX);
    return now;
  }
}
