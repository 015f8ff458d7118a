package dev.stator.storage.transaction;

import dev.stator.coordination.transaction.Recovery;
import dev.stator.model.Bytes;
import dev.stator.model.transaction.TransactionId;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.ReplicaMetrics;
import dev.stator.storage.store.StoreClosedException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers abandoned transactions and removes expired ledger rows, in the partitions that this node
 * leads. Neither needs a request from a client.
 */
public final class TransactionSweeper implements FeatureService {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionSweeper.class);

  /**
   * An attempt that is open for this long is recovered. It is longer than a failover, which a live
   * coordinator waits out.
   */
  private static final Duration ABANDONED_AFTER = Duration.ofSeconds(2);

  private static final Duration RECOVERY_INTERVAL = Duration.ofMillis(500);
  private static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);
  private static final int RECOVERIES_MAX = 256;
  private static final long PROPOSAL_SECONDS_MAX = 10;

  /**
   * An open attempt in one partition. When its number of locks changes, it has made progress and
   * counts as new.
   */
  private record Sighting(long partitionId, TransactionId id, int locks) {}

  private final NodeContext node;
  private final PartitionCaller caller;
  private final BackgroundLoop recoveryLoop =
      new BackgroundLoop("transaction-recovery", this::recoverAll);
  private final BackgroundLoop expiryLoop = new BackgroundLoop("ledger-expiry", this::expireAll);
  private final Set<Sighting> recovering = ConcurrentHashMap.newKeySet();
  private Map<Sighting, Long> firstSeenNanos = Map.of();

  public TransactionSweeper(NodeContext node) {
    this.node = node;
    this.caller = new PartitionCaller(node);
  }

  @Override
  public void start() {
    recoveryLoop.start();
    expiryLoop.start();
  }

  @Override
  public void collectMetrics(ReplicaMetrics metrics) {
    metrics.counter(
        "stator_partition_transaction_conflicts",
        "Writes that met the lock of a transaction",
        replica -> TransactionFeature.of(replica.state()).conflicts());
    metrics.gauge(
        "stator_partition_transaction_locks",
        "Items locked by transactions",
        replica -> TransactionFeature.of(replica.state()).lockHolders().size());
    metrics.gauge(
        "stator_partition_oldest_lock_seconds",
        "Age of the oldest lock of a transaction; 0 if there is none",
        replica ->
            TransactionFeature.of(replica.state()).lockHolders().stream()
                    .mapToLong(lock ->
                        Math.max(
                            0,
                            replica.state().physicalMillis()
                                - HybridClock.physicalMillis(lock.version())))
                    .max()
                    .orElse(0)
                / 1e3);
  }

  private Duration recoverAll() {
    long now = System.nanoTime();
    var seen = new HashMap<Sighting, Long>();
    var abandoned = new HashMap<Sighting, Recovery.OpenTransaction>();
    for (var replica : led()) {
      for (var open : TransactionFeature.of(replica.state()).openTransactions()) {
        var sighting =
            new Sighting(replica.partition().partitionId(), open.id(), open.lockedKeys().size());
        long since = firstSeenNanos.getOrDefault(sighting, now);
        seen.put(sighting, since);
        if (now - since >= ABANDONED_AFTER.toNanos()) {
          abandoned.put(sighting, open);
        }
      }
    }
    // The longest waiting go first, so that recoveries that keep failing do not starve the others.
    for (var due :
        abandoned.entrySet().stream()
            .sorted(Comparator.comparingLong(each -> seen.getOrDefault(each.getKey(), now) - now))
            .toList()) {
      if (recovering.size() < RECOVERIES_MAX && recovering.add(due.getKey())) {
        seen.put(due.getKey(), now);
        Thread.ofVirtual()
            .name("recover-transaction")
            .start(() -> recover(due.getKey(), due.getValue()));
      }
    }
    firstSeenNanos = seen;
    return RECOVERY_INTERVAL;
  }

  private void recover(Sighting sighting, Recovery.OpenTransaction open) {
    try {
      caller.send(new Recovery(open, caller).run(caller::send).followUp());
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("transaction-recovery", e);
      LOG.warn(
          "The recovery of a transaction in partition {} failed and will be retried",
          sighting.partitionId,
          e);
    } finally {
      recovering.remove(sighting);
    }
  }

  private Duration expireAll() {
    for (var replica : led()) {
      try {
        var scanner = new LedgerScanner(replica.state());
        var keys = scanner.step();
        while (keys != null && (keys.isEmpty() || expire(replica, keys))) {
          keys = scanner.step();
        }
      } catch (StoreClosedException | ReplicaEmptyException e) {
        // The replica is being opened or closed.
      }
    }
    return EXPIRY_INTERVAL;
  }

  private static boolean expire(OpenReplica replica, List<Bytes> keys) {
    var command = CommandCodec.encode(LogCommand.of(new TransactionCommand.ExpireLedger(keys)));
    return replica
            .partition()
            .proposeDerived(command)
            .completeOnTimeout(
                new StorageReply.Unknown(null), PROPOSAL_SECONDS_MAX, TimeUnit.SECONDS)
            .join()
        instanceof StorageReply.Written;
  }

  private List<OpenReplica> led() {
    return node.replicas().all().stream()
        .filter(replica -> replica.partition().log().servingTerm() != 0)
        .toList();
  }

  @Override
  public void close() {
    recoveryLoop.close();
    expiryLoop.close();
  }
}
