package dev.stator.deploy.role.inherit;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the region of a storage node that sets none. A node's region only qualifies its zone, and
 * may differ from that of the routers. It therefore comes from the other nodes.
 */
final class NodeRegion {
  private NodeRegion() {}

  /**
   * Returns null if the map has no nodes, or if the zone does not identify a region.
   *
   * @param nodeId empty for a new node
   */
  static @Nullable String inherited(ClusterImage map, String nodeId, String az) {
    var self = map.nodes().get(nodeId);
    var others = active(map).stream().filter(node -> !node.nodeId().equals(nodeId)).toList();
    if (self != null && keepsOwn(map, self, others)) {
      return self.region();
    }
    if (sharesZoneNames(map, others)) {
      return null;
    }
    var sameZone = others.stream().filter(node -> node.az().equals(az)).toList();
    return usual(map, sameZone.isEmpty() ? others : sameZone);
  }

  /**
   * Whether two regions use the same zone name. A node with the default region counts only if it
   * has replicas, because a new one may be about to inherit another region.
   */
  private static boolean sharesZoneNames(ClusterImage map, List<NodeRecord> nodes) {
    if (nodes.stream().map(NodeRecord::region).distinct().count() < 2) {
      return false;
    }
    var withReplicas = new HashSet<String>();
    map.partitions().values().forEach(partition -> withReplicas.addAll(partition.replicas()));
    var regionsByZone = new HashMap<String, String>();
    for (var node : nodes) {
      boolean counts =
          withReplicas.contains(node.nodeId())
              || !node.region().equals(RouterRecord.DEFAULT_SCOPE.region());
      if (counts
          && !regionsByZone.computeIfAbsent(node.az(), _ -> node.region()).equals(node.region())) {
        return true;
      }
    }
    return false;
  }

  /** The nodes of an earlier release, or of a stretched cluster, can differ on purpose. */
  private static boolean keepsOwn(ClusterImage map, NodeRecord self, List<NodeRecord> others) {
    long regions = others.stream().map(NodeRecord::region).distinct().count();
    return map.clusterVersion() < RouterRecord.SINCE_VERSION
        || regions == 0
        || self.region().equals(RouterRecord.read(map).get(RouterRecord.REGION))
        || (regions > 1 && !self.region().equals(RouterRecord.DEFAULT_SCOPE.region()));
  }

  /** Returns the region of the cluster's nodes, or null if it has none. */
  static @Nullable String usual(ClusterImage map) {
    return usual(map, active(map));
  }

  /** Prefers the routers' region, then the most frequent one, and then one that had to be set. */
  private static @Nullable String usual(ClusterImage map, List<NodeRecord> nodes) {
    String ofRouters = RouterRecord.read(map).get(RouterRecord.REGION);
    var regions = nodes.stream().map(NodeRecord::region).toList();
    return regions.stream()
        .distinct()
        .max(
            Comparator.comparing((String region) -> region.equals(ofRouters))
                .thenComparingInt(region -> Collections.frequency(regions, region))
                .thenComparing(region -> !region.equals(RouterRecord.DEFAULT_SCOPE.region()))
                .thenComparing(Comparator.naturalOrder()))
        .orElse(null);
  }

  private static List<NodeRecord> active(ClusterImage map) {
    return map.nodes().values().stream().filter(node -> node.replacedBy() == null).toList();
  }
}
