package dev.stator.model.heat;

import java.util.Map;

/**
 * The load of a storage node.
 *
 * @param cpu the share of its available cores that the node's process used, from 0 to 1
 * @param machineCpu the share of those cores that all processes used; 0 from earlier releases
 * @param diskUsedBytes of the file system that holds the data directory
 * @param replicaBytes the store size of each replica on the node, by partition ID
 */
public record NodeHeat(
    String nodeId,
    double cpu,
    double machineCpu,
    long diskUsedBytes,
    long diskTotalBytes,
    Map<Long, Long> replicaBytes) {
  public NodeHeat {
    replicaBytes = Map.copyOf(replicaBytes);
  }
}
