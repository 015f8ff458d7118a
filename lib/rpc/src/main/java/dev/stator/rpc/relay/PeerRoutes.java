package dev.stator.rpc.relay;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The paths from this process to the servers of one role. Each is direct, or goes through another
 * of these servers: see {@link PeerLink}. Thread-safe.
 */
public final class PeerRoutes implements AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(250);
  private static final int REFRESH_TICKS = 4;

  /** The time between the pings of a link that is unused and healthy. */
  private static final int SLEEP_TICKS = 24;

  /**
   * With more links, all unused ones sleep, for longer, so that the rate of pings stays bounded.
   */
  private static final int LINKS_AT_FULL_RATE = 256;

  private static final int RELAY_CANDIDATES_MAX = 16;

  final RelayService service;
  final GrpcChannels channels;
  final boolean probesIdleLinks;
  private final Duration tick;
  private final Map<String, Monitored> links = new ConcurrentHashMap<>();
  private volatile Map<String, String> namesByAddress = Map.of();
  private volatile List<String> sortedAddresses = List.of();
  private @Nullable BackgroundLoop refresher;
  private boolean closed;

  private final class Monitored implements BackgroundLoop.Task {
    final PeerLink link;
    final BackgroundLoop loop = BackgroundLoop.virtual("link-probe", this);

    Monitored(PeerLink link) {
      this.link = link;
    }

    @Override
    public Duration run() {
      link.tick();
      return link.trySleep(loop::wake) ? sleepTime() : tick;
    }

    @Override
    public void stopped() {
      link.closeTunnel();
    }
  }

  /**
   * @param probesIdleLinks whether links without calls are probed too, so that they can be reported
   */
  public PeerRoutes(RelayService service, GrpcChannels channels, boolean probesIdleLinks) {
    this(service, channels, probesIdleLinks, TICK);
  }

  PeerRoutes(RelayService service, GrpcChannels channels, boolean probesIdleLinks, Duration tick) {
    this.service = service;
    this.channels = channels;
    this.probesIdleLinks = probesIdleLinks;
    this.tick = tick;
  }

  /** Returns a new map of the IDs of the current storage nodes, by service address. */
  public static Map<String, String> nodesOf(ClusterImage image) {
    var nodes = new HashMap<String, String>();
    for (var node : image.nodes().values()) {
      if (node.replacedBy() == null) {
        nodes.put(node.serviceAddress(), node.nodeId());
      }
    }
    return nodes;
  }

  /**
   * Starts probing. Until then, every path is direct.
   *
   * @param servers returns the servers' names by address, without this process
   */
  public synchronized void start(Supplier<Map<String, String>> servers) {
    refresher =
        BackgroundLoop.virtual(
            "peer-routes",
            () -> {
              refresh(servers.get());
              return tick.multipliedBy(REFRESH_TICKS);
            });
    refresher.start();
  }

  private synchronized void refresh(Map<String, String> servers) {
    if (closed) {
      return;
    }
    if (!servers.keySet().equals(namesByAddress.keySet())) {
      sortedAddresses = servers.keySet().stream().sorted().toList();
    }
    namesByAddress = servers;
    links.forEach((address, monitored) -> {
      if (!servers.containsKey(address) || channels.isInProcess(address)) {
        links.remove(address);
        monitored.loop.close();
      }
    });
    for (String address : servers.keySet()) {
      if (!links.containsKey(address) && !channels.isInProcess(address)) {
        var monitored = new Monitored(new PeerLink(this, address));
        links.put(address, monitored);
        // Connecting to many servers at once would make the first pings time out.
        boolean sleeps = hasManyLinks() && monitored.link.trySleep(monitored.loop::wake);
        monitored.loop.startAfter(
            sleeps
                ? sleepTime().multipliedBy(links.size()).dividedBy(servers.size())
                : Duration.ZERO);
      }
    }
  }

  boolean hasManyLinks() {
    return namesByAddress.size() > LINKS_AT_FULL_RATE;
  }

  private Duration sleepTime() {
    return tick.multipliedBy(
        (long) SLEEP_TICKS * Math.max(1, Math.ceilDiv(namesByAddress.size(), LINKS_AT_FULL_RATE)));
  }

  /** Returns the channel for a call that starts now. Callers must not keep it. */
  public ManagedChannel to(String address) {
    var relayed = relayedChannel(address);
    return relayed == null ? channels.to(address) : relayed;
  }

  /** Returns the channel through a relay, or null if calls should go directly. */
  public @Nullable ManagedChannel relayedChannel(String address) {
    var monitored = links.get(address);
    return monitored == null ? null : monitored.link.relayedChannel();
  }

  /** Whether the server is silent, often late, or reached through a relay. */
  public boolean shouldAvoid(String address) {
    var monitored = links.get(address);
    return monitored != null && monitored.link.shouldAvoid();
  }

  /** Returns the addresses of the servers that answer neither directly nor through a relay. */
  public Set<String> silent() {
    return links.values().stream()
        .flatMap(monitored -> Stream.ofNullable(monitored.link.problem()))
        .filter(
            problem -> problem.kind() == LinkProblem.Kind.UNREACHABLE && problem.relay() == null)
        .map(LinkProblem::address)
        .collect(Collectors.toSet());
  }

  /**
   * Starts to ping servers on the paths that calls take. The result blocks, and returns the
   * addresses that could not be reached within the timeout.
   */
  public Supplier<Set<String>> ping(Set<String> addresses, Duration timeout) {
    var pings = new HashMap<String, CompletableFuture<RelayService.Ping>>();
    var options = CallOptions.DEFAULT.withWaitForReady();
    addresses.forEach(address -> pings.put(address, service.ping(to(address), options, timeout)));
    return () ->
        addresses.stream()
            .filter(address -> !Objects.requireNonNull(pings.get(address)).join().answered())
            .collect(Collectors.toSet());
  }

  /** Returns the faulty links, sorted by peer. */
  public List<LinkProblem> problems() {
    return links.values().stream()
        .flatMap(monitored -> Stream.ofNullable(monitored.link.problem()))
        .sorted(Comparator.comparing(LinkProblem::peer))
        .toList();
  }

  String nameOf(String address) {
    return namesByAddress.getOrDefault(address, address);
  }

  boolean isPoorRelay(String relay) {
    var current = links.get(relay);
    return current == null || current.link.isPoorRelay();
  }

  /**
   * Returns the other servers with a better link, from a fixed sample for each target. Degraded
   * ones count only if all are.
   */
  List<String> relaysFor(String target, boolean silent) {
    var all = sortedAddresses;
    int count = Math.min(all.size(), RELAY_CANDIDATES_MAX);
    var others = new TreeMap<String, Monitored>();
    for (long i = 0; i < count; i++) {
      String address =
          all.get(Math.floorMod(target.hashCode() + i * all.size() / count, all.size()));
      var other = links.get(address);
      if (other != null) {
        others.put(address, other);
      }
    }
    others.remove(target);
    others.values().removeIf(other -> !other.link.isBetterThan(silent));
    if (!others.values().stream().allMatch(other -> other.link.isDegraded())) {
      others.values().removeIf(other -> other.link.isDegraded());
    }
    return List.copyOf(others.keySet());
  }

  @Override
  public synchronized void close() {
    refresh(Map.of());
    closed = true;
    if (refresher != null) {
      refresher.close();
    }
  }
}
