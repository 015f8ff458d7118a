package dev.stator.control.core.metadata;

import dev.stator.model.cluster.PartitionRecord;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Tracks the nodes that each node shares partitions with, its peers, while replicas are placed.
 * Each peer costs connections, and losing a node together with any of its peers can stop a
 * partition. Not thread-safe.
 */
public final class NodePeers {
  /** Placement avoids giving a node more. Zones, repairs and balance take priority. */
  public static final int PREFERRED_MAX = 24;

  private final Function<String, Map<String, Integer>> source;
  private final Map<String, Map<String, Integer>> byNode = new HashMap<>();

  /**
   * @param source returns the result of {@link #count} for a node, and is called at most once for
   *     each
   */
  public NodePeers(Function<String, Map<String, Integer>> source) {
    this.source = source;
  }

  /** Returns how many of a node's partitions each of its peers has. */
  public static Map<String, Integer> count(String nodeId, List<PartitionRecord> partitions) {
    var shared = new HashMap<String, Integer>();
    partitions.forEach(
        partition -> partition.replicas().forEach(peer -> shared.merge(peer, 1, Integer::sum)));
    shared.remove(nodeId);
    return Collections.unmodifiableMap(shared);
  }

  public Map<String, Integer> of(String nodeId) {
    return byNode.computeIfAbsent(nodeId, source);
  }

  /** Counts a planned replica on {@code target}, which replaces any on {@code leaving}. */
  public void add(List<String> replicas, String leaving, String target) {
    for (var other : replicas) {
      if (!other.equals(leaving) && !other.equals(target)) {
        link(target, other);
        link(other, target);
      }
    }
  }

  private void link(String nodeId, String peer) {
    var shared = new HashMap<>(of(nodeId));
    shared.merge(peer, 1, Integer::sum);
    byNode.put(nodeId, shared);
  }

  /**
   * Returns by how much the nodes that would get a new peer from that replica would exceed the
   * limit, in total.
   */
  public int excess(List<String> replicas, String leaving, String target) {
    int excess = 0;
    int added = 0;
    for (var other : replicas) {
      if (!other.equals(leaving) && !of(other).containsKey(target)) {
        added++;
        excess += excess(other, 1) + excess(target, added);
      }
    }
    return excess;
  }

  private int excess(String nodeId, int added) {
    return Math.max(0, of(nodeId).size() + added - PREFERRED_MAX);
  }

  /**
   * Returns the progress that removing a replica makes towards separating nodes that have reached
   * the limit. It is greatest for the last partition that they share.
   */
  public double relief(List<String> replicas, String leaving) {
    double relief = 0;
    for (var other : replicas) {
      if (!other.equals(leaving)) {
        relief +=
            (double) (excess(other, 1) + excess(leaving, 1)) / of(leaving).getOrDefault(other, 1);
      }
    }
    return relief;
  }
}
