package dev.stator.control.core.reconcile.replica;

import dev.stator.control.core.nodes.OrderClient;
import dev.stator.model.cluster.NodeRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One comparison of a partition's rows at a Verify entry. It stops the replicas that differ from a
 * majority (INV-7). Not thread-safe.
 */
public final class RowComparison {
  private static final Logger LOG = LoggerFactory.getLogger(RowComparison.class);

  private final OrderClient orders;
  private final long partitionId;
  private final List<NodeRecord> nodes;
  private final List<DigestPoller> pollers;

  /**
   * Commits the Verify entry. If that fails, the comparison ends without digests.
   *
   * @param verifyId negative for a pass at the scrub's limited rate
   */
  public RowComparison(
      OrderClient orders,
      NodeRecord leader,
      List<NodeRecord> nodes,
      long partitionId,
      long verifyId,
      LongSupplier nanoTime) {
    this.orders = orders;
    this.partitionId = partitionId;
    this.nodes = nodes;
    this.pollers = MajorityCheck.start(orders, leader, nodes, partitionId, verifyId, nanoTime);
  }

  /** Whether the Verify entry was committed. */
  public boolean hasStarted() {
    return !pollers.isEmpty();
  }

  /** Queries the replicas. Returns whether each has finished or failed. */
  public boolean poll() {
    return !pollers.stream().map(DigestPoller::poll).toList().contains(false);
  }

  /** Returns the digests of the readable replicas that have finished, by node ID. */
  public Map<String, Long> digests() {
    var digests = new TreeMap<String, Long>();
    for (int i = 0; i < pollers.size(); i++) {
      var digest = pollers.get(i).digest();
      if (digest != null && digest.broken().isEmpty() && !pollers.get(i).isOfAnotherEntry()) {
        digests.put(nodes.get(i).nodeId(), digest.digest());
      }
    }
    return digests;
  }

  /**
   * Stops the replicas that are outvoted, so that they are rebuilt.
   *
   * @param replicas the partition's number of replicas, including those that were not compared
   */
  public DigestTally conclude(int replicas) {
    var tally = new DigestTally(replicas, digests());
    if (tally.result() != DigestTally.Result.DIFFERENT) {
      return tally;
    }
    tally = new DigestTally(replicas, tally.digests(), unconfirmedCopies());
    LOG.error(
        "The scrub found different rows in partition {}. Digests: {}. Unconfirmed copies, which do not vote: {}. Replicas to rebuild: {}",
        partitionId,
        tally.digests(),
        tally.copies(),
        tally.outvoted());
    for (var node : nodes) {
      if (tally.outvoted().contains(node.nodeId())) {
        orders.stopReplica(
            node,
            partitionId,
            "the scrub found that its rows differ from the majority " + tally.majority());
      }
    }
    return tally;
  }

  /** Asks the nodes, because a heartbeat may precede the copy. */
  public Set<String> unconfirmedCopies() {
    var copies = new HashSet<String>();
    for (var node : nodes) {
      var replica = orders.replicaStatus(node, partitionId);
      if (replica == null || replica.progress().unconfirmedCopy()) {
        copies.add(node.nodeId());
      }
    }
    return copies;
  }
}
