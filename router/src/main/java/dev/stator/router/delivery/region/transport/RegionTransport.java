package dev.stator.router.delivery.region.transport;

import static dev.stator.runtime.health.Finding.Check.REGIONS;

import dev.stator.router.delivery.region.RegionChannels;
import dev.stator.router.delivery.region.RegionServices;
import dev.stator.router.delivery.region.Regions;
import dev.stator.router.delivery.region.store.RegionDirectory;
import dev.stator.router.delivery.region.store.RegionRecord;
import dev.stator.runtime.audit.AuditLog;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.security.tls.HandshakeCounts;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.HandlerRegistry;
import io.grpc.ServerMethodDefinition;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the region port and the outgoing connections in line with the pairings. It starts no thread
 * until the port is opened or a region is paired. Thread-safe.
 */
public final class RegionTransport
    implements Regions, RegionChannels, RegionServices, AutoCloseable {
  private static final Duration UPDATE_INTERVAL = Duration.ofSeconds(1);

  private final RegionDirectory directory;
  private final AuditLog audit;
  private final HandshakeCounts handshakes;
  private final Map<String, PeerConnections> peers = new ConcurrentHashMap<>();
  private final Map<String, ServerMethodDefinition<?, ?>> methods = new ConcurrentHashMap<>();
  private final LongAdder refused = new LongAdder();
  private volatile @Nullable RegionServer server;
  private volatile @Nullable String address;
  private volatile @Nullable BackgroundLoop updates;

  // Guarded by this.
  private @Nullable EventLoopGroup events;
  private boolean closed;

  public RegionTransport(RegionDirectory directory, AuditLog audit, HandshakeCounts handshakes) {
    this.handshakes = handshakes;
    this.directory = directory;
    this.audit = audit;
  }

  /** Opens the region port, and returns its address. */
  public synchronized String listen(RegionPort port) throws IOException {
    var services =
        new HandlerRegistry() {
          @Override
          public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
              String name, @Nullable String authority) {
            return methods.get(name);
          }
        };
    var started =
        new RegionServer(
            new InetSocketAddress(port.bind(), port.port()),
            directory,
            services,
            new InboundConnections(directory, audit, refused, handshakes));
    server = started;
    String advertised =
        port.advertised().isEmpty()
            ? Hosts.authority(port.host(), started.port())
            : port.advertised();
    address = advertised;
    return advertised;
  }

  /** Returns the advertised address of the region port, or null if the port is not open. */
  public @Nullable String address() {
    return address;
  }

  /** Reports a new cluster map. */
  public void mapChanged() {
    var loop = updates;
    if (loop != null) {
      loop.wake();
    } else if (!directory.current().peers().isEmpty()) {
      startUpdates();
    }
  }

  private synchronized void startUpdates() {
    if (updates == null && !closed) {
      var group = GrpcChannels.newEventLoops(GrpcChannels.eventLoops(), "region-client");
      events = group;
      var loop = new BackgroundLoop("region-connections", () -> update(group));
      updates = loop;
      loop.start();
    }
  }

  private synchronized Duration update(EventLoopGroup group) {
    if (closed) {
      return UPDATE_INTERVAL;
    }
    var regions = directory.current();
    var listening = server;
    if (listening != null) {
      listening.closeUnpaired();
    }
    peers.forEach((name, connections) -> {
      if (!connections.matches(regions)) {
        peers.remove(name);
        connections.close();
      }
    });
    for (var peer : regions.peers().values()) {
      peers
          .computeIfAbsent(
              peer.name(), _ -> new PeerConnections(peer, directory, group, this::mapChanged))
          .update();
    }
    return UPDATE_INTERVAL;
  }

  private @Nullable PeerConnections connections(String region) {
    var connections = peers.get(region);
    return connections != null && connections.matches(directory.current()) ? connections : null;
  }

  @Override
  public String localName() {
    return directory.localName();
  }

  @Override
  public List<String> peers() {
    return List.copyOf(directory.current().peers().keySet());
  }

  @Override
  public Optional<Duration> roundTrip(String region) {
    var connections = connections(region);
    return connections == null ? Optional.empty() : connections.roundTrip();
  }

  /** Returns the state of each of a peer's addresses. */
  public List<AddressStatus> statuses(RegionRecord peer) {
    var connections = connections(peer.name());
    return connections == null
        ? peer.addresses().stream().map(AddressStatus::connecting).toList()
        : connections.statuses();
  }

  /** Reports the paired regions for which the last probe of every address has failed. */
  public List<Finding> findings() {
    return directory.current().peers().values().stream()
        .filter(peer -> statuses(peer).stream().allMatch(status -> status.error() != null))
        .map(peer ->
            REGIONS.failure(
                List.of("region " + peer.name()),
                "A router cannot reach the region, so its global tables are not replicated.",
                "Check that region's routers and the network. 'stator region list' shows the error of each address."))
        .toList();
  }

  long refusedConnections() {
    return refused.sum();
  }

  @Override
  public Channel channel(String region) {
    return new PeerChannel(region, () -> connections(region));
  }

  @Override
  public void register(BindableService service) {
    for (var method : service.bindService().getMethods()) {
      methods.put(method.getMethodDescriptor().getFullMethodName(), method);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    var loop = updates;
    if (loop != null) {
      loop.close();
    }
    peers.values().forEach(PeerConnections::close);
    var listening = server;
    if (listening != null) {
      listening.close();
    }
    if (events != null) {
      var _ = events.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
