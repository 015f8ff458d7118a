package dev.stator.router.request.routing.replica;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.settings.RoutingSettings;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.routing.exchange.ItemExchanges;
import dev.stator.router.request.routing.exchange.RetryTokens;
import dev.stator.rpc.node.CallContext;
import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Ranks replicas for reads that any of them can answer. Thread-safe.
 *
 * <p>A replica's cost is the number of this router's reads in flight on its node, plus a penalty if
 * it is in another zone, is slow, or has refused a read. So reads stay in the zone until they queue
 * there, and no replica is ever excluded.
 *
 * <p>Reads differ too much in size for a latency threshold. A node counts as slow only if another
 * one repeatedly answers <em>the same read</em> much sooner. Slow and refusing replicas get copies
 * of reads that have been answered already, so no client waits for a probe.
 */
public final class ReplicaSelector {
  /** The reads in flight at which a node counts as busy. It is also the cost of another zone. */
  static final int BUSY_READS = 16;

  private static final int SLOW_COST = 8 * BUSY_READS;
  private static final int REFUSAL_COST = 1 << 16;
  private static final long MARGIN_NANOS = Duration.ofMillis(25).toNanos();

  /** A busy node serves some read within this time, and a failed one does not. */
  private static final long SILENCE_NANOS = Duration.ofMillis(200).toNanos();

  private static final int READS_PER_HEDGE = 20;

  private final RetryTokens hedges = new RetryTokens(READS_PER_HEDGE, 2 * BUSY_READS);
  private final Supplier<ClusterImage> map;
  private final ItemExchanges exchanges;
  private final boolean searches;
  private final LongSupplier nanoClock;
  private final Executor probes;
  private final Supplier<RandomGenerator> random;
  private final Map<String, NodeReads> nodes = new ConcurrentHashMap<>();
  private volatile Preferred preferred = new Preferred(ClusterImage.EMPTY, Set.of());

  private record Preferred(ClusterImage image, Set<String> nodeIds) {}

  ReplicaSelector(
      Supplier<ClusterImage> map,
      ItemExchanges exchanges,
      boolean searches,
      LongSupplier nanoClock,
      Executor probes,
      Supplier<RandomGenerator> random) {
    this.map = map;
    this.exchanges = exchanges;
    this.searches = searches;
    this.nanoClock = nanoClock;
    this.probes = probes;
    this.random = random;
  }

  public static ReplicaSelector forItems(
      Supplier<ClusterImage> map, ItemExchanges exchanges, Scheduler scheduler) {
    return new ReplicaSelector(
        map, exchanges, false, scheduler::nanoTime, scheduler::execute, scheduler::random);
  }

  /** Vector searches use much CPU and few bytes, so they ignore zones and are rarely repeated. */
  public static ReplicaSelector forSearches(
      Supplier<ClusterImage> map, ItemExchanges exchanges, Scheduler scheduler) {
    return new ReplicaSelector(
        map, exchanges, true, scheduler::nanoTime, scheduler::execute, scheduler::random);
  }

  /** Returns the replica with the lowest cost, or null if all are excluded. Ties are random. */
  @Nullable String best(PartitionRecord partition, Predicate<String> excluded) {
    var local = preferredNodes();
    String best = null;
    int bestCost = Integer.MAX_VALUE;
    int ties = 0;
    for (String node : partition.replicas()) {
      if (excluded.test(node)) {
        continue;
      }
      int cost = load(partition, node) + (local.contains(node) ? 0 : BUSY_READS);
      if (cost < bestCost) {
        best = node;
        bestCost = cost;
        ties = 1;
      } else if (cost == bestCost && random.get().nextInt(++ties) == 0) {
        best = node;
      }
    }
    return best;
  }

  private int load(PartitionRecord partition, String node) {
    var reads = readsOf(node);
    return reads.inFlight.get()
        + (reads.isSlow() || exchanges.shouldAvoid(node) ? SLOW_COST : 0)
        + (reads.refuses(partition.partitionId()) ? REFUSAL_COST : 0);
  }

  /** Whether to repeat an overdue read elsewhere. That only adds load if all replicas are busy. */
  boolean shouldHedge(PartitionRecord partition, String node) {
    String other = best(partition, node::equals);
    return other != null
        && (!searches || exchanges.shouldAvoid(node))
        && readsOf(other).inFlight.get() < Math.max(BUSY_READS, load(partition, node) / 2);
  }

  /** Takes from the budget for repeated reads, unless the node is faulty and not merely busy. */
  boolean tryRepeat(String node) {
    var reads = readsOf(node);
    return reads.isSlow()
        || exchanges.shouldAvoid(node)
        || !reads.hasServedSince(nanoClock.getAsLong() - SILENCE_NANOS)
        || hedges.tryTake();
  }

  @SuppressWarnings("ReferenceEquality") // comparing the contents would be slow
  private Set<String> preferredNodes() {
    var image = map.get();
    var known = preferred;
    if (known.image != image) {
      boolean enabled = !searches && RoutingSettings.ZONE_LOCAL_READS.get(image);
      known =
          new Preferred(
              image,
              image.nodes().values().stream()
                  .filter(node -> enabled && node.az().equals(exchanges.ownZone()))
                  .map(NodeRecord::nodeId)
                  .collect(Collectors.toSet()));
      preferred.image.nodes().keySet().stream()
          .filter(id -> !image.nodes().containsKey(id))
          .forEach(nodes::remove);
      preferred = known;
    }
    return known.nodeIds;
  }

  private NodeReads readsOf(String node) {
    var reads = nodes.get(node);
    return reads != null
        ? reads
        : nodes.computeIfAbsent(node, _ -> new NodeReads(nanoClock.getAsLong()));
  }

  TimedRead begin(String node, StorageCall call) {
    return new TimedRead(node, readsOf(node), call, nanoClock);
  }

  /** Learns from a read that was served, and sends the probes that are due. */
  void served(PartitionRecord partition, TimedRead read) {
    hedges.answered();
    if (read.nanos() > MARGIN_NANOS
        && read.reads.tryStartComparison(read.nanos(), read.endNanos())) {
      String other = best(partition, read.node::equals);
      if (other != null) {
        repeat(
            read,
            other,
            copy -> {
              if (copy.isServed() && read.nanos() > 4 * copy.nanos() + MARGIN_NANOS) {
                read.reads.wasSlower(read.sentNanos, copy.endNanos());
              }
            });
      }
    }
    for (String node : partition.replicas()) {
      var reads = readsOf(node);
      if (reads.tryStartProbe(partition.partitionId(), read.endNanos())) {
        repeat(
            read,
            node,
            copy ->
                reads.probed(
                    copy.nanos() <= 2 * read.nanos() + MARGIN_NANOS,
                    read.nanos(),
                    copy.endNanos()));
      }
    }
  }

  /** Uses another thread, because a node in this process may read on the caller's. */
  private void repeat(TimedRead read, String node, Consumer<TimedRead> ended) {
    probes.execute(() -> {
      var exchange = exchanges.with(node);
      var copy = begin(node, read.call);
      CompletableFuture<StorageReply> reply =
          exchange == null
              ? CompletableFuture.completedFuture(new StorageReply.NoPartition())
              : exchange.call(read.call);
      var _ = copy.track(reply, CallContext.NONE).whenComplete((_, _) -> ended.accept(copy));
    });
  }
}
