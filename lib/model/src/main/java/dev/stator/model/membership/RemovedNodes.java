package dev.stator.model.membership;

import dev.stator.model.cluster.ClusterImage;

/**
 * Records each removed storage node in a cluster property. A node's absence from a map is no proof
 * of its removal, because the map may be older than its registration.
 */
public final class RemovedNodes {
  private RemovedNodes() {}

  public static String key(String nodeId) {
    return "removed-node/" + nodeId;
  }

  public static boolean contains(ClusterImage image, String nodeId) {
    return image.properties().containsKey(key(nodeId));
  }

  /** Returns the message with which a removed node exits. */
  public static String message(String nodeId) {
    return "Node %s was removed from the cluster and cannot rejoin. Its replicas were moved to other nodes. To add this machine as a new node, move its data directory aside and start it with an empty --data."
        .formatted(nodeId);
  }
}
