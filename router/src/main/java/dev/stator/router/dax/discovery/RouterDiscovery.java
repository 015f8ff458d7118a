package dev.stator.router.dax.discovery;

import dev.stator.model.dax.DaxRouter;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces this router to the control plane once a second, and keeps the list of the other
 * routers. While the control plane is down, the last list stays; clients skip routers that do not
 * answer. Thread-safe.
 */
public final class RouterDiscovery implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RouterDiscovery.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Records a router's state, and returns all routers that are serving. */
  public interface Registry {
    DaxRouter.Listing announce(DaxRouter router, boolean serving);
  }

  private final DaxRouter self;
  private final boolean advertised;
  private final Registry registry;
  private final BooleanSupplier ready;
  private final BackgroundLoop loop =
      new BackgroundLoop("dax-discovery", this::runRound).withoutRetries();
  private Set<DaxRouter> routers = Set.of();
  private volatile List<DaxNode> others = List.of();
  private volatile List<DaxNode> advertisedNodes = List.of();
  private volatile boolean withdrawn;

  /**
   * @param advertised whether the address of {@code self} was configured for clients. If not, this
   *     router reports the address that each client has connected to.
   */
  public RouterDiscovery(
      DaxRouter self, boolean advertised, Registry registry, BooleanSupplier ready) {
    this.self = self;
    this.advertised = advertised;
    this.registry = registry;
    this.ready = ready;
    resolveAdvertised();
  }

  public void start() {
    loop.start();
  }

  private Duration runRound() {
    refresh();
    return INTERVAL;
  }

  void refresh() {
    resolveAdvertised();
    try {
      var listing = registry.announce(self, isServing());
      var current = new LinkedHashSet<>(listing.routers());
      if (!listing.complete()) {
        current.addAll(routers);
      }
      current.remove(self);
      routers = current;
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("dax-discovery", e);
      LOG.debug("Cannot announce the DAX port: {}", e.toString());
    }
    others = routers.stream().flatMap(router -> resolve(router).stream()).toList();
  }

  private boolean isServing() {
    return !withdrawn && ready.getAsBoolean();
  }

  private void resolveAdvertised() {
    var nodes = advertised ? resolve(self) : List.<DaxNode>of();
    if (!nodes.isEmpty()) {
      advertisedNodes = nodes;
    }
  }

  private static List<DaxNode> resolve(DaxRouter router) {
    try {
      return Stream.of(InetAddress.getAllByName(router.host()))
          .filter(address -> !address.isAnyLocalAddress())
          .map(address -> new DaxNode(new InetSocketAddress(address, router.port()), router.zone()))
          .toList();
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  /**
   * Returns the nodes for a client.
   *
   * @param reached the local address of the client's connection
   */
  public List<DaxNode> nodes(InetSocketAddress reached) {
    var own = advertised ? advertisedNodes : List.of(new DaxNode(reached, self.zone()));
    if (own.isEmpty()) {
      throw new RequestException(
          ErrorCode.SERVICE_UNAVAILABLE,
          "The router cannot resolve " + self.host() + ". Correct --dax-advertised-endpoint.");
    }
    // A client that does not use loopback is probably on another machine.
    boolean local = own.getFirst().address().getAddress().isLoopbackAddress();
    var nodes = new LinkedHashMap<InetSocketAddress, DaxNode>();
    Stream.concat(isServing() ? own.stream() : Stream.empty(), others.stream())
        .filter(node -> local || !node.address().getAddress().isLoopbackAddress())
        .forEach(node -> nodes.putIfAbsent(node.address(), node));
    return nodes.isEmpty() ? own : List.copyOf(nodes.values());
  }

  /** Removes this router from all lists, so that clients move to the others. Does not block. */
  public void withdraw() {
    withdrawn = true;
    loop.wake();
  }

  @Override
  public void close() {
    loop.close();
  }
}
