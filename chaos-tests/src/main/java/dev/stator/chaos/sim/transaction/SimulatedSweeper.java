package dev.stator.chaos.sim.transaction;

import dev.stator.coordination.transaction.Recovery;
import dev.stator.model.transaction.TransactionId;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.transaction.LedgerScanner;
import java.util.HashSet;
import java.util.Set;

/**
 * Starts recoveries and expires ledger rows, like a storage node. It does not wait long, so
 * recoveries race with live coordinators.
 */
final class SimulatedSweeper {
  private static final int RECOVERY_MILLIS_MAX = 70;
  private static final int EXPIRY_MILLIS_MAX = 500;
  private static final int CRASH_PERCENT = 10;

  private final EventLoop loop;
  private final SimulatedCluster cluster;
  private final SimulatedRouter router;
  private final StepDriver recoveries;
  private final TransactionBug bug;
  private Set<TransactionId> seenBefore = Set.of();

  SimulatedSweeper(
      EventLoop loop, SimulatedCluster cluster, int entryItemBytesMax, TransactionBug bug) {
    this.loop = loop;
    this.cluster = cluster;
    this.router = new SimulatedRouter(loop, cluster);
    this.recoveries = new StepDriver(loop, "recovery", CRASH_PERCENT, entryItemBytesMax);
    this.bug = bug;
  }

  void start() {
    loop.repeat(RECOVERY_MILLIS_MAX, this::recover);
    loop.repeat(EXPIRY_MILLIS_MAX, () -> cluster.partitions().forEach(this::expire));
  }

  /** Recovers each attempt that the previous pass saw too, even if a recovery of it is running. */
  private void recover() {
    var seen = new HashSet<TransactionId>();
    for (var partition : cluster.partitions()) {
      for (var open : partition.openTransactions()) {
        seen.add(open.id());
        if (partition.isAvailable() && seenBefore.contains(open.id())) {
          recoveries.run(
              bug.recovery(new Recovery(open, router)), router, _ -> loop.count("recovery"));
        }
      }
    }
    seenBefore = seen;
  }

  private void expire(SimulatedPartition partition) {
    var scanner = new LedgerScanner(partition.state());
    for (var keys = scanner.step(); keys != null; keys = scanner.step()) {
      if (!keys.isEmpty()) {
        var command = CommandCodec.encode(LogCommand.of(new TransactionCommand.ExpireLedger(keys)));
        loop.within(
            EXPIRY_MILLIS_MAX, () -> partition.propose(command, _ -> loop.count("ledger expiry")));
      }
    }
  }
}
