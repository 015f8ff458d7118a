package dev.stator.storage.encryption;

import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.encryption.KeyUsage;
import dev.stator.model.key.Keyspace;
import dev.stator.rpc.keys.DataKeys;
import dev.stator.rpc.keys.KeyUsers;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.ReplicaFaults;
import dev.stator.storage.replica.ReplicaMetrics;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreClosedException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background work of a node that encrypts. It rewrites values, purges logs, reopens replicas
 * whose key has returned, and tells the key reporter what the replicas still need.
 */
public final class EncryptionService implements FeatureService, KeyUsers {
  private static final Logger LOG = LoggerFactory.getLogger(EncryptionService.class);
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final Duration START_WAIT = Duration.ofSeconds(5);
  private static final Duration FLUSH_PERIOD = Duration.ofMinutes(1);

  private final EncryptingCodec codec;
  private final DataKeys keys;
  private final Replicas replicas;
  private final Reencryptor reencryptor;
  private final BackgroundLoop rewriting;
  private final BackgroundLoop flushing = new BackgroundLoop("customer-key-flush", this::flush);
  private final BackgroundLoop monitor = new BackgroundLoop("key-monitor", this::monitor);
  private final Map<PartitionStateMachine, LogCleaner> logs = new ConcurrentHashMap<>();
  private final CountDownLatch keysLoaded = new CountDownLatch(1);

  // The state of the reporting thread.
  private Set<PartitionStore> reportedStores = Set.of();
  private List<String> copyWaits = List.of();
  private volatile boolean plaintextRemains = true;

  public EncryptionService(
      EncryptingCodec codec, Replicas replicas, BooleanSupplier diskFull, BackgroundPacer pacer) {
    this.codec = codec;
    this.keys = codec.keys();
    this.replicas = replicas;
    this.reencryptor = new Reencryptor(codec, diskFull, pacer);
    this.rewriting = new BackgroundLoop("reencryption", () -> reencryptor.runRound(replicas.all()));
  }

  @Override
  public void start() {
    keys.listen(this::keysChanged);
    keysChanged();
    monitor.start();
    rewriting.start();
    flushing.start();
  }

  private void keysChanged() {
    if (keys.clusterKey() != null && !keys.loading()) {
      keysLoaded.countDown();
    }
  }

  /** Waits briefly for the first keys, so that replicas do not stop when they replay their logs. */
  public void awaitKeys() throws InterruptedException {
    if (!keysLoaded.await(START_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
      LOG.warn("Some data keys are not loaded yet. Replicas that need them resume when they are.");
    }
  }

  private Duration monitor() {
    var clusterKey = keys.clusterKey();
    if (clusterKey == null) {
      return PERIOD;
    }
    replicas.revive(this::isKeyLoaded);
    logs.keySet().retainAll(replicas.all().stream().map(OpenReplica::state).toList());
    for (var replica : replicas.all()) {
      if (replica.partition().log().status().alive()) {
        cleaner(replica).step(clusterKey.id());
      }
    }
    return PERIOD;
  }

  private Duration flush() {
    replicas.all().forEach(replica -> flushIfCustomerKey(codec, replica.state()));
    return FLUSH_PERIOD;
  }

  /**
   * Starts a flush of a store that has values under a customer key. Replaying a write needs its
   * table's key, whose provider may be down after a crash. Without this, a write could stay in the
   * memtable of a quiet partition indefinitely.
   */
  static void flushIfCustomerKey(EncryptingCodec codec, PartitionStateMachine state) {
    try {
      var store = state.store();
      var index = codec.index();
      if (store.keys().uses().stream().anyMatch(use -> index.needsCustomerKey(use.keyId()))) {
        store.startFlush();
      }
    } catch (StoreClosedException | ReplicaEmptyException | StoreException e) {
      LOG.debug("A store with a customer key cannot be flushed at the moment", e);
    }
  }

  private boolean isKeyLoaded(Throwable failure) {
    var cause = ReplicaFaults.causeOf(failure);
    return cause.needsKey()
        && (cause.keyId() == KeyUnavailableException.CLUSTER_KEY
            || keys.key(cause.keyId()) != null);
  }

  private LogCleaner cleaner(OpenReplica replica) {
    var log = replica.partition().log();
    return logs.computeIfAbsent(
        replica.state(), state -> new LogCleaner(log::lastIndex, log::purgeThrough, state));
  }

  /**
   * {@inheritDoc}
   *
   * <p>A snapshot can carry an old key from a node that has not reported yet to one that has. A
   * store therefore counts as unknown in the first report after it was opened.
   */
  @Override
  public KeyUsage usage(EncryptionState state) {
    var report = new UsageReport(codec, state);
    var stores = new HashSet<PartitionStore>();
    try {
      for (var entry : replicas.catalog().entries()) {
        if (!entry.isTombstone()) {
          add(entry.partitionId(), report, stores);
        }
      }
      if (!reportedStores.containsAll(stores)) {
        report.addUnknown();
      }
      reportedStores = stores;
      plaintextRemains = report.hasPlaintext() || (plaintextRemains && !report.isComplete());
      copyWaits = report.waits(plaintextRemains);
      return report.build(plaintextRemains);
    } catch (StoreClosedException | ReplicaEmptyException | StoreException | IOException e) {
      LOG.debug("The keys in use are not known at the moment", e);
      var unknown = new UsageReport(codec, state);
      unknown.addUnreadableReplica();
      return unknown.build(plaintextRemains);
    }
  }

  @Override
  public List<String> waits() {
    return Stream.concat(reencryptor.waits().stream(), copyWaits.stream()).toList();
  }

  private void add(long partitionId, UsageReport report, Set<PartitionStore> stores)
      throws IOException {
    var replica = replicas.get(partitionId);
    if (replica == null || !replica.partition().log().status().alive()) {
      report.addUnreadableReplica();
      return;
    }
    // Copies are checked first, because installing one makes it the store.
    if ((report.hasRetiredKeys() || plaintextRemains) && replica.folder().hasCopies()) {
      report.addCopies(partitionId);
    }
    var store = replica.state().store();
    stores.add(store);
    report.add(
        replica.state(), cleaner(replica).oldestKeyId(), reencryptor.scannedRows(replica.state()));
  }

  /**
   * {@inheritDoc}
   *
   * <p>The stores are flushed, so that a restart replays no write from before the barrier. Their
   * logs are purged next, because they hold the table's recent writes under the cluster key. A
   * stopped replica does not delay this: it waits for the key if it needs it.
   */
  @Override
  public boolean barrierPassed(int tableId) {
    if (!replicas.reopened()) {
      return false;
    }
    try {
      var holders = replicas.all().stream().filter(replica -> holds(replica, tableId)).toList();
      // Nothing is flushed until all have the barrier, because this is asked every second.
      if (holders.stream().anyMatch(replica -> replica.state().reader().isAccessible(tableId))) {
        return false;
      }
      for (var replica : holders) {
        if (!replica.state().flushTableAccess(tableId)) {
          return false;
        }
      }
      holders.forEach(replica -> cleaner(replica).requestPurge());
      return true;
    } catch (StoreClosedException | ReplicaEmptyException | StoreException e) {
      LOG.debug("The barrier of table {} cannot be checked at the moment", tableId, e);
      return false;
    }
  }

  private static boolean holds(OpenReplica replica, int tableId) {
    var table = replica.state().reader().table(tableId);
    var range = replica.state().range();
    return table != null
        && range != null
        && replica.partition().log().status().alive()
        && Keyspace.allRanges(table).stream().anyMatch(range.keys()::overlaps);
  }

  @Override
  public void collectMetrics(ReplicaMetrics metrics) {
    metrics.nodeCounter(
        "stator_reencrypted_rows",
        "Rows that background passes have encrypted with a current key",
        (double) reencryptor.rewrittenRows());
    metrics.node(
        "stator_node_plaintext_remains",
        "1 while the node's files may hold item data that is not encrypted, otherwise 0",
        plaintextRemains ? 1 : 0);
  }

  @Override
  public void close() {
    monitor.close();
    rewriting.close();
    flushing.close();
  }
}
