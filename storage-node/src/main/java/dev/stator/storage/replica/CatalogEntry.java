package dev.stator.storage.replica;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.PeerAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's record of its replica of one partition.
 *
 * @param tokenTerm with tokenStep, the highest fencing token of an order executed for this
 *     partition
 * @param partition the partition as given when the replica was created. It is null in the tombstone
 *     of a removed replica, which prevents a late order from recreating it with an empty log
 * @param peers all voters; empty while the replica is joining
 * @param hasBase whether the store was created with a range. If not, it waits for a snapshot
 */
public record CatalogEntry(
    long partitionId,
    long tokenTerm,
    long tokenStep,
    @Nullable PartitionRecord partition,
    List<PeerAddress> peers,
    boolean hasBase) {
  public CatalogEntry {
    peers = List.copyOf(peers);
  }

  public boolean isTombstone() {
    return partition == null;
  }

  /**
   * Whether heartbeats include this entry. The control plane needs a tombstone only to rebuild a
   * replica that the map assigns to the node.
   */
  public boolean isReported(String nodeId, ClusterImage map) {
    var current = map.partition(partitionId);
    return !isTombstone()
        || map.partitions().isEmpty()
        || (current != null && current.replicas().contains(nodeId));
  }

  public CatalogEntry fencedBy(long term, long step) {
    return new CatalogEntry(partitionId, term, step, partition, peers, hasBase);
  }

  public CatalogEntry withPeers(List<PeerAddress> voters) {
    return new CatalogEntry(partitionId, tokenTerm, tokenStep, partition, voters, hasBase);
  }
}
