package dev.stator.router.request.cache.subscription;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.tail.TailBatch;
import dev.stator.proto.tail.TailProbe;
import dev.stator.rpc.tail.TailStreams;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Follows the change tails of the storage nodes for the watched tables. Its thread starts with the
 * first {@link #watch}, and it holds streams only while a table is watched.
 *
 * <p>The router sends numbered probes, and a leader names the last probe that arrived before a
 * majority confirmed its leadership. A confirmation counts from the time at which the router sent
 * that probe. Delayed messages, a deposed leader and a paused router therefore extend nothing, and
 * no two clocks are compared.
 */
public final class Subscriptions implements Invalidations, AutoCloseable {
  private static final Duration IDLE_DELAY = Duration.ofDays(1);

  /**
   * Up to this cluster size, every node is probed. A moved replica then has a tail before the map
   * shows the move.
   */
  private static final int SMALL_CLUSTER_NODES_MAX = 16;

  /** How many further nodes are probed at once while a range is not current. */
  private static final int SEARCHED_NODES = 16;

  /** Gives a searched node time to connect and to answer. */
  private static final int PROBES_PER_SEARCH_STEP = 4;

  private final Supplier<ClusterImage> map;
  private final TailStreams streams;
  private final InvalidationListener listener;
  private final Supplier<Timestamp> clock;
  private final WatchedTables tables;
  private final SubscriptionMetrics metrics;
  private final Probes probes = new Probes();
  private final ReplicaNodes replicaNodes = new ReplicaNodes();
  private final Map<Integer, WatchedSlice> slices = new ConcurrentHashMap<>();
  private final Map<String, NodeStream> nodes = new HashMap<>();
  private final BackgroundLoop loop = new BackgroundLoop("cache-subscription", this::probe);
  private final AtomicBoolean started;
  private long searchProbes;
  private boolean closed;

  /**
   * @param map returns the latest cluster map
   */
  public Subscriptions(
      Supplier<ClusterImage> map,
      TailStreams streams,
      InvalidationListener listener,
      CollectorRegistry registry) {
    this(map, streams, listener, registry, Timestamp::now, /* background= */ true);
  }

  /**
   * @param background false if the caller runs {@link #probe} itself
   */
  Subscriptions(
      Supplier<ClusterImage> map,
      TailStreams streams,
      InvalidationListener listener,
      CollectorRegistry registry,
      Supplier<Timestamp> clock,
      boolean background) {
    this.map = map;
    this.streams = streams;
    this.listener = listener;
    this.clock = clock;
    this.started = new AtomicBoolean(!background);
    this.tables = new WatchedTables(clock.get().nanos());
    this.metrics = new SubscriptionMetrics(registry, this::lag, tables::size);
  }

  @Override
  public void watch(TableSchema table) {
    if (tables.use(table)) {
      if (started.compareAndSet(false, true)) {
        loop.start();
      } else {
        loop.wake();
      }
    }
  }

  @Override
  public boolean isCurrent(Bytes rowKey) {
    var slice = slices.get(Keyspace.sliceId(rowKey));
    return slice != null && slice.isCurrent(rowKey);
  }

  @Override
  public boolean isCurrent(KeyRange range) {
    var slice = slices.get(Keyspace.sliceId(range.start()));
    return slice != null && slice.isCurrent(range);
  }

  @Override
  public Duration lag() {
    var now = clock.get();
    return Duration.ofNanos(
        slices.values().stream()
            .mapToLong(slice -> slice.confirmationAgeNanos(now))
            .max()
            .orElse(0));
  }

  /**
   * Updates the slices and the streams, sends a probe, and returns the delay until the next one.
   */
  synchronized Duration probe() {
    if (closed) {
      return IDLE_DELAY;
    }
    var image = map.get();
    var now = clock.get();
    var wanted = tables.sliceIds(image, now.nanos());
    watchOnly(wanted);
    connectOnly(wanted.isEmpty() ? Set.of() : addressesToProbe(image, wanted));
    long number = probes.next(now);
    nodes.values().forEach(node -> node.probe(number, wanted));
    return wanted.isEmpty() ? IDLE_DELAY : TailProbe.INTERVAL;
  }

  /**
   * Selects the nodes with replicas of the slices. The map can be outdated, so the others are
   * probed in turn while a range is not current, and a node stays selected while it sends updates.
   */
  private Set<String> addressesToProbe(ClusterImage image, Set<Integer> sliceIds) {
    var nodeIds =
        image.nodes().size() <= SMALL_CLUSTER_NODES_MAX
            ? image.nodes().keySet()
            : replicaNodes.of(image.partitionMap(), sliceIds);
    Set<String> searched =
        lag().compareTo(STALENESS_MAX) >= 0 ? nextSearchedNodes(image) : Set.of();
    return image.nodes().values().stream()
        .filter(node ->
            nodeIds.contains(node.nodeId())
                || searched.contains(node.nodeId())
                || sendsUpdates(node))
        .map(NodeRecord::serviceAddress)
        .collect(Collectors.toSet());
  }

  private Set<String> nextSearchedNodes(ClusterImage image) {
    int steps = Math.max(1, Math.ceilDiv(image.nodes().size(), SEARCHED_NODES));
    long step = (searchProbes++ / PROBES_PER_SEARCH_STEP) % steps;
    return image.nodes().keySet().stream()
        .sorted()
        .skip(step * SEARCHED_NODES)
        .limit(SEARCHED_NODES)
        .collect(Collectors.toSet());
  }

  private boolean sendsUpdates(NodeRecord node) {
    var stream = nodes.get(node.serviceAddress());
    return stream != null && stream.hasRecentUpdate();
  }

  private void watchOnly(Set<Integer> sliceIds) {
    for (int sliceId : List.copyOf(slices.keySet())) {
      if (!sliceIds.contains(sliceId)) {
        slices.remove(sliceId);
        listener.lost(Keyspace.sliceRange(sliceId));
      }
    }
    for (int sliceId : sliceIds) {
      slices.computeIfAbsent(sliceId, id -> new WatchedSlice(id, listener, clock));
    }
  }

  private void connectOnly(Set<String> addresses) {
    for (String address : List.copyOf(nodes.keySet())) {
      if (!addresses.contains(address)) {
        Objects.requireNonNull(nodes.remove(address)).close();
      }
    }
    for (String address : addresses) {
      nodes.computeIfAbsent(address, _ -> new NodeStream(address, streams, this::receive));
    }
  }

  private void receive(TailBatch batch) {
    for (var update : batch.updates()) {
      var slice = slices.get(update.sliceId());
      if (slice != null && slice.apply(update, probes.sentAt(update.confirmedProbe()))) {
        metrics.rangeInvalidated();
      }
    }
    // The probe's arrival stands in for its sending, so the lag is too high by the probe's transit.
    var sent = probes.sentAt(batch.probe());
    if (sent != null) {
      metrics.invalidatedAfter(clock.get().nanos() - sent.nanos() - batch.oldestChangeNanos());
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    loop.close();
    slices.clear();
    connectOnly(Set.of());
  }
}
