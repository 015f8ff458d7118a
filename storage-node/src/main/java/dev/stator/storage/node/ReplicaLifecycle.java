package dev.stator.storage.node;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.replication.LogComparison;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.failpoint.Failpoints;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.replica.CatalogEntry;
import dev.stator.storage.replica.OrderTokens;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.StoreResources;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and removes a node's replicas on the control plane's orders. Thread-safe.
 *
 * <p>Orders can arrive late, twice or from a deposed leader. Each has a fencing token. The highest
 * token of each partition is stored durably, and lower ones are rejected. A removed replica leaves
 * a tombstone. It can join the group again with a higher token, but never as an initial voter,
 * because an empty voter would have forgotten what it acknowledged. The tombstone is pruned when
 * the partition is merged into another, and the cluster map then rejects the orders.
 *
 * <p>A replica's files are deleted only once a voter is known to have its committed entries. If
 * their histories conflict, the files are set aside (INV-13).
 */
final class ReplicaLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaLifecycle.class);

  /** The epoch of a range that has never changed, so that its log has its whole history. */
  private static final long FIRST_RANGE_EPOCH = 1;

  /** The first cluster version in which all voters report their histories. */
  private static final int HISTORIES_SINCE_VERSION = 5;

  /** No replica is rebuilt on another node and found to be a stray in this time. */
  private static final long RECENT_CONTACT_MILLIS = 5_000;

  private final NodeIdentity node;
  private final Replicas replicas;
  private final OrderTokens tokens;
  private final StoreResources resources;
  private final Failpoints failpoints;

  ReplicaLifecycle(
      NodeIdentity node,
      Replicas replicas,
      OrderTokens tokens,
      StoreResources resources,
      Failpoints failpoints) {
    this.node = node;
    this.replicas = replicas;
    this.tokens = tokens;
    this.resources = resources;
    this.failpoints = failpoints;
  }

  OrderResult create(
      FencingToken token, PartitionRecord partition, List<PeerAddress> peers, boolean campaign) {
    synchronized (replicas.lifecycleLock()) {
      return createLocked(token, partition, peers, campaign);
    }
  }

  OrderResult remove(FencingToken token, long partitionId, boolean keepsFiles) {
    try {
      // The comparison waits for other nodes, so it must not hold the lock.
      var comparison = keepsFiles ? LogComparison.UNKNOWN : compareWithVoters(partitionId);
      synchronized (replicas.lifecycleLock()) {
        return removeLocked(token, partitionId, keepsFiles, comparison);
      }
    } catch (IOException e) {
      LOG.error("Removing the replica of partition {} failed", partitionId, e);
      return new OrderResult.Refused(String.valueOf(e.getMessage()));
    }
  }

  private LogComparison compareWithVoters(long partitionId) throws IOException {
    var entry = replicas.catalog().get(partitionId);
    var created = entry == null ? null : entry.partition();
    if (entry == null || created == null || replicas.isReplaced(created)) {
      return LogComparison.CONTAINED; // a merged partition has no voters left
    }
    var map = replicas.map();
    var partition = map.partition(partitionId);
    var voters = partition == null ? entry.peers() : Replicas.addresses(partition, map);
    var comparison = replicas.compareWithVoters(partitionId, voters);
    return comparison == LogComparison.UNKNOWN
            && (map.clusterVersion() < HISTORIES_SINCE_VERSION
                || followsVoter(partitionId, partition))
        ? LogComparison.CONTAINED
        : comparison;
  }

  /**
   * A replica follows only a leader that has its committed entries. This covers the removals of a
   * merge that this node's map does not show yet. A leader that is no voter proves nothing, because
   * strays can elect each other.
   */
  private boolean followsVoter(long partitionId, @Nullable PartitionRecord mapped) {
    var replica = replicas.get(partitionId);
    var status = replica == null ? null : replica.partition().log().status();
    return status != null
        && status.alive()
        && status.leaderContactMillis() < RECENT_CONTACT_MILLIS
        && (mapped == null
            || mapped.replicas().stream().anyMatch(id -> id.equals(status.leader())));
  }

  private OrderResult createLocked(
      FencingToken token, PartitionRecord partition, List<PeerAddress> peers, boolean campaign) {
    long partitionId = partition.partitionId();
    var refused = tokens.check(token, partitionId);
    if (refused != null) {
      return refused;
    }
    try {
      var entry = replicas.catalog().get(partitionId);
      if (entry == null && replicas.hasBase(partitionId)) {
        return new OrderResult.Refused(
            "This node bootstraps partition " + partitionId + " itself, from its parent's base");
      }
      var refusal = entry == null ? replicas.creationRefusal(partition) : null;
      if (refusal != null) {
        return new OrderResult.Refused(refusal);
      }
      if (entry == null || entry.isTombstone()) {
        var rejection = peers.isEmpty() ? null : whyNotInitialVoter(partition, entry);
        if (rejection != null) {
          return new OrderResult.Refused(rejection);
        }
        entry = createStore(token, partition, peers);
      } else {
        entry = entry.fencedBy(token.term(), token.step());
      }
      replicas.catalog().put(entry);
      failpoints.reached(Failpoint.JOINING_LISTED);
      var replica = replicas.open(entry);
      if (campaign && replica.partition().log().status().leader() == null) {
        replica.partition().log().campaign();
      }
      return new OrderResult.Done();
    } catch (IOException e) {
      LOG.error("Creating the replica of partition {} failed", partitionId, e);
      return new OrderResult.Refused(String.valueOf(e.getMessage()));
    }
  }

  /** An initial voter starts empty, which is correct only for a new partition (I2). */
  private @Nullable String whyNotInitialVoter(
      PartitionRecord partition, @Nullable CatalogEntry removed) {
    long partitionId = partition.partitionId();
    if (removed != null) {
      return "Partition "
          + partitionId
          + " was removed from "
          + node.nodeId()
          + ": it can only join again";
    }
    return partition.rangeEpoch() > FIRST_RANGE_EPOCH
        ? "Partition " + partitionId + " was split or merged: a replica of it can only join"
        : null;
  }

  /** Creates a replica's durable store. The replica exists only once it is in the catalog. */
  private CatalogEntry createStore(
      FencingToken token, PartitionRecord partition, List<PeerAddress> peers) throws IOException {
    replicas.remove(partition.partitionId()); // left by an interrupted removal
    var folder = replicas.folderOf(partition.partitionId());
    boolean hasBase = !peers.isEmpty() || partition.rangeEpoch() <= FIRST_RANGE_EPOCH;
    if (hasBase) {
      PartitionStateMachine.initialise(
          folder,
          resources,
          new StoredRange(partition.start(), partition.end(), partition.rangeEpoch()));
    }
    return new CatalogEntry(
        partition.partitionId(), token.term(), token.step(), partition, peers, hasBase);
  }

  private OrderResult removeLocked(
      FencingToken token, long partitionId, boolean keepsFiles, LogComparison comparison)
      throws IOException {
    var refused = tokens.check(token, partitionId);
    if (refused != null) {
      return refused;
    }
    var replica = replicas.get(partitionId);
    if (replica != null && replica.partition().log().status().hasConflict()) {
      return new OrderResult.Refused(
          "Partition %d has conflicting histories, and no recovery has chosen one."
              .formatted(partitionId));
    }
    // An abandoned replica is also removed as a stray, once its partition has been merged.
    if (keepsFiles || replicas.isBlocked(partitionId)) {
      replicas.setAside(partitionId);
    } else if (comparison == LogComparison.CONFLICTING) {
      LOG.warn(
          "The removed replica of partition {} and its voters have conflicting histories. An old copy of a data directory has probably voted. See docs/operate/recovery/old-copy.md",
          partitionId);
      replicas.setAside(partitionId);
    } else if (comparison == LogComparison.UNKNOWN) {
      return new OrderResult.Refused(
          "No voter of partition %d has confirmed that it has this replica's writes."
              .formatted(partitionId));
    }
    var tombstone =
        new CatalogEntry(partitionId, token.term(), token.step(), null, List.of(), false);
    replicas.catalog().put(tombstone);
    failpoints.reached(Failpoint.REPLICA_BURIED);
    replicas.remove(partitionId); // also deletes what an interrupted order left
    return new OrderResult.Done();
  }
}
