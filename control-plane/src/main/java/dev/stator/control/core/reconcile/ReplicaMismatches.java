package dev.stator.control.core.reconcile;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.ReplicasByNode;
import dev.stator.control.core.metadata.ReplicasByNode.Assignment;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReplicaReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the replicas whose reports disagree with the map: they are missing, stopped, unassigned, or
 * have other voters. Only their partitions can need a repair. A node is compared again only after
 * its report or its assignment has changed. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // Versions of the metadata share what did not change.
public final class ReplicaMismatches {
  private final NodeReports reports;
  private final Map<String, Comparison> byNode = new HashMap<>();
  private @Nullable ReplicasByNode comparedReplicas;
  private Map<String, NodeRecord> comparedNodes = Map.of();
  private long comparedVersion;
  private List<Mismatch> mismatches = List.of();

  public record Mismatch(String nodeId, long partitionId) {}

  private record Comparison(NodeReport report, Assignment assignment, List<Mismatch> mismatches) {}

  public ReplicaMismatches(NodeReports reports) {
    this.reports = reports;
  }

  /** Returns the mismatches of all nodes that have reported, alive or not, ordered by node ID. */
  public synchronized List<Mismatch> find(Metadata metadata) {
    long version = reports.statusVersion();
    var nodes = metadata.image().nodes();
    if (version != comparedVersion
        || metadata.replicas() != comparedReplicas
        || nodes != comparedNodes) {
      if (nodes != comparedNodes) {
        byNode.keySet().retainAll(nodes.keySet());
      }
      var found = new ArrayList<Mismatch>();
      nodes
          .keySet()
          .forEach(nodeId -> found.addAll(ofNode(nodeId, metadata.replicas().on(nodeId))));
      found.sort(Comparator.comparing(Mismatch::nodeId));
      mismatches = List.copyOf(found);
      comparedVersion = version;
      comparedReplicas = metadata.replicas();
      comparedNodes = nodes;
    }
    return mismatches;
  }

  /** Returns the partitions of the map that have a mismatch, in key order. */
  public List<PartitionRecord> partitions(Metadata metadata) {
    return find(metadata).stream()
        .map(Mismatch::partitionId)
        .distinct()
        .map(metadata.image()::partition)
        .filter(Objects::nonNull)
        .sorted(Comparator.comparing(PartitionRecord::start))
        .toList();
  }

  private List<Mismatch> ofNode(String nodeId, Assignment assignment) {
    var report = reports.latest(nodeId);
    if (report == null) {
      return List.of();
    }
    var known = byNode.get(nodeId);
    if (known == null
        || known.assignment() != assignment
        || !report.changesOnlyCountersOf(known.report())) {
      known = new Comparison(report, assignment, compare(report, assignment));
      byNode.put(nodeId, known);
    }
    return known.mismatches();
  }

  private static List<Mismatch> compare(NodeReport report, Assignment assignment) {
    var found = new ArrayList<Mismatch>();
    int assigned = 0;
    for (var partition : assignment.partitions()) {
      var replica = report.replica(partition.partitionId());
      assigned += replica == null ? 0 : 1;
      if (replica == null || !matches(replica, partition)) {
        found.add(new Mismatch(report.nodeId(), partition.partitionId()));
      }
    }
    if (assigned < report.replicas().size()) {
      var ids =
          assignment.partitions().stream()
              .map(PartitionRecord::partitionId)
              .collect(Collectors.toSet());
      for (var replica : report.replicas()) {
        if (!ids.contains(replica.partitionId()) && !replica.role().equals(ReplicaReport.REMOVED)) {
          found.add(new Mismatch(report.nodeId(), replica.partitionId()));
        }
      }
    }
    return found;
  }

  private static boolean matches(ReplicaReport replica, PartitionRecord partition) {
    return replica.alive()
        && !replica.role().equals(ReplicaReport.REMOVED)
        && replica.voters().size() == partition.replicas().size()
        && replica.voters().containsAll(partition.replicas());
  }
}
