package dev.stator.router.request.routing.exchange;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.rpc.relay.PeerRoutes;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.memory.MemoryAccount;
import io.grpc.ManagedChannel;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the exchange with a node: a method call if the node is in this process, and otherwise
 * {@link NodeStreams} to its address. One thread on each side handles a stream, so a large machine
 * opens several. While the direct link is faulty, one stream goes through another node.
 */
public final class NodeExchanges implements ItemExchanges, AutoCloseable {
  private static final int STREAMS_PER_NODE = Math.max(1, GrpcChannels.eventLoops() / 2);

  private final Scheduler scheduler;
  private final MemoryAccount memory;
  private final Supplier<ClusterImage> map;
  private final GrpcChannels channels;
  private final PeerRoutes routes;
  private final @Nullable String ownZone;
  private final Counter bytes;
  private final Function<String, @Nullable ItemExchange> inProcess;
  private final RoutingLimits limits;
  private final Map<String, NodeStreams> streams = new ConcurrentHashMap<>();
  private final Queue<ItemExchangeClient> clients = new ConcurrentLinkedQueue<>();
  private final Map<String, ItemExchangeClient> relayedClients = new ConcurrentHashMap<>();

  public NodeExchanges(
      Supplier<ClusterImage> map,
      GrpcChannels channels,
      PeerRoutes routes,
      @Nullable String ownZone,
      Function<String, @Nullable ItemExchange> inProcess,
      RoutingLimits limits,
      MemoryAccount memory,
      CollectorRegistry registry,
      Scheduler scheduler) {
    this.scheduler = scheduler;

    this.ownZone = ownZone;
    this.routes = routes;
    this.bytes =
        Counter.build(
                "stator_router_storage_bytes",
                "Bytes of calls to storage nodes and of their replies, by the node's zone")
            .labelNames("zone", "direction")
            .register(registry);
    this.memory = memory;
    this.map = map;
    this.channels = channels;
    this.inProcess = inProcess;
    this.limits = limits;
  }

  @Override
  public @Nullable ItemExchange with(String nodeId) {
    var direct = inProcess.apply(nodeId);
    if (direct != null) {
      return direct;
    }
    var node = map.get().nodes().get(nodeId);
    if (node == null) {
      return null;
    }
    var relayed = routes.relayedChannel(node.serviceAddress());
    if (relayed != null) {
      return through(relayed, node);
    }
    var existing = streams.get(node.serviceAddress());
    if (existing != null) {
      return existing;
    }
    return streams.computeIfAbsent(
        node.serviceAddress(),
        _ -> new NodeStreams(connect(node, 0), connect(node, STREAMS_PER_NODE), scheduler));
  }

  @Override
  public @Nullable ItemExchange withoutConnecting(String nodeId) {
    return inProcess.apply(nodeId);
  }

  /** A link has one tunnel at a time, and closes it before it opens the next. */
  private ItemExchangeClient through(ManagedChannel tunnel, NodeRecord node) {
    return relayedClients.compute(
        node.serviceAddress(),
        (_, known) -> {
          if (known != null) {
            if (!known.isChannelClosed() || tunnel.isShutdown()) {
              return known;
            }
            known.close();
          }
          return newClient(node, tunnel);
        });
  }

  @Override
  public boolean shouldAvoid(String nodeId) {
    var node = map.get().nodes().get(nodeId);
    return node != null && routes.shouldAvoid(node.serviceAddress());
  }

  @Override
  public @Nullable String ownZone() {
    return ownZone;
  }

  @Override
  public boolean isRelayed(String nodeId) {
    var node = map.get().nodes().get(nodeId);
    return node != null && routes.relayedChannel(node.serviceAddress()) != null;
  }

  private ItemExchangeClient newClient(NodeRecord node, ManagedChannel channel) {
    var counters =
        new ItemExchangeClient.ByteCounters(
            bytes.labels(node.az(), "sent"), bytes.labels(node.az(), "received"));
    return new ItemExchangeClient(
        node.serviceAddress(), channel, limits, memory, counters, scheduler);
  }

  private List<ItemExchangeClient> connect(NodeRecord node, int firstConnection) {
    var opened =
        IntStream.range(0, STREAMS_PER_NODE)
            .mapToObj(i -> newClient(node, channels.to(node.serviceAddress(), firstConnection + i)))
            .toList();
    clients.addAll(opened);
    return opened;
  }

  @Override
  public void close() {
    relayedClients.values().forEach(ItemExchangeClient::close);
    clients.forEach(ItemExchangeClient::close);
  }
}
