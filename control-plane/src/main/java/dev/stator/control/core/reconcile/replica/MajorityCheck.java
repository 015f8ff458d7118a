package dev.stator.control.core.reconcile.replica;

import dev.stator.control.core.nodes.OrderClient;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.OrderResult;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.retry.Backoff;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a majority of a partition's replicas, including its leader, hold the same readable
 * rows at the same log index. A replica can then safely be rebuilt from that leader.
 *
 * <p>A digest reads the whole store, so the check has no overall deadline. But it ends as soon as
 * no majority can answer, because the partition's other repairs and jobs wait for it.
 */
public final class MajorityCheck {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final long POLL_MILLIS_MIN = 20;
  private static final long POLL_MILLIS_MAX = 1_000;

  private MajorityCheck() {}

  /**
   * @param others the nodes of the replicas that are compared
   */
  static boolean holds(
      OrderClient orders,
      @Nullable NodeRecord leader,
      List<NodeRecord> others,
      PartitionRecord partition)
      throws InterruptedException {
    long id = partition.partitionId();
    int majority = partition.replicas().size() / 2 + 1;
    if (leader == null || !others.contains(leader) || others.size() < majority) {
      return false;
    }
    long verifyId = RANDOM.nextLong() & Long.MAX_VALUE;
    var pollers = start(orders, leader, others, id, verifyId, System::nanoTime);
    return !pollers.isEmpty() && agree(pollers.get(others.indexOf(leader)), pollers, majority);
  }

  /** Runs a rate-limited pass on each node, and stops the replicas that are outvoted. */
  public static DigestTally scrub(
      OrderClient orders,
      NodeRecord leader,
      List<NodeRecord> nodes,
      PartitionRecord partition,
      BooleanSupplier cancelled)
      throws InterruptedException {
    long verifyId = RANDOM.nextLong() | Long.MIN_VALUE;
    var comparison =
        new RowComparison(
            orders, leader, nodes, partition.partitionId(), verifyId, System::nanoTime);
    var backoff = Backoff.ofMillis(POLL_MILLIS_MIN, POLL_MILLIS_MAX);
    while (!comparison.poll() && !cancelled.getAsBoolean()) {
      Thread.sleep(backoff.next());
    }
    return comparison.conclude(partition.replicas().size());
  }

  /** Commits a Verify entry. Returns one poller for each node, or none if that failed. */
  static List<DigestPoller> start(
      OrderClient orders,
      NodeRecord leader,
      List<NodeRecord> nodes,
      long id,
      long verifyId,
      LongSupplier nanoTime) {
    var entry = orders.verify(leader, id, verifyId);
    if (!(entry.order() instanceof OrderResult.Done)) {
      return List.of();
    }
    return nodes.stream()
        .map(node ->
            new DigestPoller(
                entry.index(),
                () -> orders.digest(node, id, verifyId),
                () -> orders.replicaStatus(node, id),
                nanoTime))
        .toList();
  }

  /**
   * @param replicas includes the leader
   */
  static boolean agree(DigestPoller leader, List<DigestPoller> replicas, int majority)
      throws InterruptedException {
    var backoff = Backoff.ofMillis(POLL_MILLIS_MIN, POLL_MILLIS_MAX);
    while (Parallel.map(replicas, DigestPoller::poll).contains(false)) {
      if (leader.failed() || replicas.stream().filter(each -> !each.failed()).count() < majority) {
        return false;
      }
      Thread.sleep(backoff.next());
    }
    var expected = leader.digest();
    return expected != null
        && expected.broken().isEmpty()
        && replicas.stream().map(DigestPoller::digest).filter(expected::equals).count() >= majority;
  }
}
