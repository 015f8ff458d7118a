package dev.stator.rpc.keys;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyReport;
import dev.stator.model.encryption.KeyReport.DataKeyUse;
import dev.stator.model.encryption.WrappedKey;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.security.Security;
import io.prometheus.client.Collector;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.GaugeMetricFamily;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys of a storage node in a secure cluster: loads them from the map and reports on them. */
public final class NodeKeys implements DataKeys, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeKeys.class);

  private final Security security;
  private final CollectorRegistry registry;
  private final Closing closing = new Closing();
  private final CustomerKeyMonitor customerKeys;
  private final KeyWrapper wrapper;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> rejected = new CompletableFuture<>();
  private volatile LoadedKeys loaded = LoadedKeys.EMPTY;
  private volatile boolean loading;
  private volatile @Nullable KeyReporter reporter;
  private List<String> masterKeyVersions;

  public NodeKeys(Security security, CollectorRegistry registry) {
    this.security = security;
    this.masterKeyVersions = security.masterKey().versionsInFile();
    this.customerKeys = closing.add(new CustomerKeyMonitor(() -> reload(_ -> false)));
    this.wrapper = new KeyWrapper(security.masterKey(), customerKeys::wrappingKey);
    this.registry = registry;
  }

  /** Registers the node's metrics, once its ID is known. */
  public void exportMetrics(String nodeId) {
    var metrics = new Metrics(nodeId);
    registry.register(metrics);
    closing.add(() -> registry.unregister(metrics));
  }

  /**
   * Follows a new map. Keys under the master key are loaded when this returns; keys under a
   * customer key may follow in the background. Never waits for a provider.
   */
  public void accept(ClusterImage image) {
    synchronized (this) {
      if (image.propertySet().equals(loaded.image().propertySet())) {
        loaded = loaded.withImage(image);
        return;
      }
      MasterKeyWatch.follow(security.masterKey(), image);
      customerKeys.accept(image);
      load(image, _ -> false);
    }
    announce();
  }

  /**
   * Starts reporting to the control plane.
   *
   * @param nodeId empty while the node has no ID
   * @param savedMap the map that the node would restart with
   */
  public void start(
      ControlPlaneClient controlPlane,
      Supplier<String> nodeId,
      Supplier<ClusterImage> savedMap,
      KeyUsers users) {
    var started =
        closing.add(
            new KeyReporter(security, controlPlane, nodeId, () -> subject(users, savedMap.get())));
    started
        .rejected()
        .whenComplete((_, failure) ->
            rejected.completeExceptionally(
                Objects.requireNonNullElse(failure.getCause(), failure)));
    reporter = started;
    started.start();
  }

  /** Fails if the node was started with the wrong master key. The node must then stop. */
  public CompletionStage<Void> rejected() {
    return rejected.minimalCompletionStage();
  }

  private void reload(IntPredicate dropRevoked) {
    synchronized (this) {
      load(loaded.image(), dropRevoked);
    }
    announce();
  }

  private void load(ClusterImage image, IntPredicate dropRevoked) {
    boolean checking = customerKeys.loading();
    loaded = loaded.next(image, wrapper, dropRevoked);
    loading = checking;
  }

  private void announce() {
    listeners.forEach(Runnable::run);
    var started = reporter;
    if (started != null) {
      started.wake();
    }
  }

  /**
   * Runs on the reporter's thread, which also drops revoked keys and uses a reloaded master key.
   */
  private KeyReporter.Subject subject(KeyUsers users, ClusterImage savedMap) {
    var droppable = loaded.revokedTablesWithKeys();
    droppable.removeIf(tableId -> !users.barrierPassed(tableId));
    var versions = security.masterKey().versionsInFile();
    if (!droppable.isEmpty() || !versions.equals(masterKeyVersions)) {
      masterKeyVersions = versions;
      reload(droppable::contains);
    }
    if (!droppable.isEmpty()) {
      LOG.info("Dropped the data keys of revoked tables: {}", droppable.size());
    }
    var now = loaded;
    var usage = users.usage(now.state());
    var unneeded = now.unneeded(usage.neededKeyIds(), savedMap);
    return new KeyReporter.Subject(
        now.image(),
        customerKeys.checks(),
        new DataKeyUse(
            now.state().lastKeyId(), missing(now), unneeded, usage.reencrypting(), users.waits()));
  }

  /** Returns the IDs of the data keys and wrapping keys that are not loaded. */
  private Set<Integer> missing(LoadedKeys now) {
    var missing = new HashSet<>(now.missing());
    for (var key : now.state().customerKeys().values()) {
      key.ring().versions().stream()
          .map(WrappedKey::id)
          .filter(id -> customerKeys.wrappingKey(id) == null)
          .forEach(missing::add);
    }
    return missing;
  }

  private SortedSet<String> lackingKeys() {
    var now = loaded;
    return now.state().lackingCustomerKeys(now.image(), missing(now));
  }

  /** Returns which key the node lacks although it is in use and not revoked, or null. */
  public @Nullable String notReadyBecause() {
    if (loaded.state().clusterKey().current() != null && clusterKey() == null) {
      return "lacks the cluster key; check master.key";
    }
    var lacking = lackingKeys();
    if (lacking.isEmpty()) {
      return null;
    }
    // The readiness check needs no credentials, so it names no path or address.
    return "lacks the customer key %s%s; see 'stator keys status'"
        .formatted(
            lacking.first(), lacking.size() > 1 ? " and " + (lacking.size() - 1) + " more" : "");
  }

  @Override
  public @Nullable DataKey clusterKey() {
    var now = loaded;
    return now.byId().get(now.state().clusterKey().currentId());
  }

  @Override
  public @Nullable DataKey tableKey(int tableId) {
    return loaded.byTable().get(tableId);
  }

  @Override
  public @Nullable DataKey key(int keyId) {
    return loaded.byId().get(keyId);
  }

  @Override
  public EncryptionState state() {
    return loaded.state();
  }

  @Override
  public boolean loading() {
    return loading;
  }

  @Override
  public void listen(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public void close() {
    closing.close();
  }

  private final class Metrics extends Collector {
    private final String nodeId;

    Metrics(String nodeId) {
      this.nodeId = nodeId;
    }

    @Override
    public List<MetricFamilySamples> collect() {
      var now = loaded;
      var accepted =
          new GaugeMetricFamily(
              "stator_customer_key_accepted",
              "1 if the provider accepted the key in this node's latest check, otherwise 0",
              List.of("node", "key"));
      customerKeys
          .checks()
          .forEach((name, check) ->
              accepted.addMetric(
                  List.of(nodeId, name), check.result() == KeyReport.Result.ACCEPTED ? 1 : 0));
      var metrics =
          new ArrayList<>(
              VaultTokenMetrics.collect(
                  customerKeys,
                  "stator_vault_token_ttl_seconds",
                  "stator_vault_token_expiring",
                  "node",
                  nodeId));
      metrics.addAll(
          List.of(
              gauge(
                  "stator_customer_keys_lacking",
                  "Customer keys that are in use and not revoked, but that this node has not loaded",
                  lackingKeys().size()),
              gauge(
                  "stator_data_keys_loaded",
                  "Data keys that this node holds in memory",
                  now.byId().size()),
              gauge(
                  "stator_data_keys_missing",
                  "Data keys in the cluster map that this node lacks",
                  now.missing().size()),
              accepted));
      return metrics;
    }

    private MetricFamilySamples gauge(String name, String help, int value) {
      return new GaugeMetricFamily(name, help, List.of("node")).addMetric(List.of(nodeId), value);
    }
  }
}
