package dev.stator.chaos.sim.transaction;

import dev.stator.chaos.check.Verdict;
import dev.stator.coordination.transaction.Partitioner;
import dev.stator.coordination.transaction.WriteTransaction;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.transaction.TransactionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that an outage stays in its partition: while one partition is unavailable, items that
 * share no transaction with it are not left locked.
 */
final class OutageCheck {
  private static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);

  /** For each attempt, the ranges whose outage may keep its locks. */
  private final Map<Long, Set<KeyRange>> needed = new HashMap<>();

  /**
   * Returns the partitioner for an attempt's coordinator. It records the partitions of the items as
   * the router sees them, because a split can later move the decision away from its item.
   */
  Partitioner track(WriteTransaction transaction, SimulatedRouter router) {
    var ranges = new HashSet<KeyRange>();
    needed.put(transaction.id().attempt(), ranges);
    needed.put(transaction.id().attempt() + 1, ranges); // the fallback to two-phase commit
    return new Partitioner() {
      @Override
      public long partitionOf(Bytes key) {
        transaction.writes().forEach(write -> ranges.add(router.rangeOf(write.rowKey())));
        return router.partitionOf(key);
      }

      @Override
      public boolean isUnresponsive(Bytes key) {
        return router.isUnresponsive(key);
      }
    };
  }

  /** Allows the locks of an attempt to stay, because its router is of an earlier release. */
  void exempt(TransactionId id) {
    needed.put(id.attempt(), Set.of(ALL));
    needed.put(id.attempt() + 1, Set.of(ALL));
  }

  /** Call it when the clients have stopped and recovery has had time to finish. */
  Verdict check(SimulatedCluster cluster, SimulatedPartition unavailable) {
    var lost = unavailable.range().keys();
    for (var partition : cluster.partitions()) {
      for (var open : partition.openTransactions()) {
        if (partition.isAvailable()
            && !open.lockedKeys().isEmpty()
            && needed.getOrDefault(open.id().attempt(), Set.of()).stream()
                .noneMatch(lost::overlaps)) {
          return new Verdict.Violation(
              "a transaction without an item in the unavailable partition %d keeps locks in partition %d: %s"
                  .formatted(unavailable.id(), partition.id(), open));
        }
      }
    }
    return new Verdict.Pass("only transactions with an unavailable item keep locks");
  }
}
