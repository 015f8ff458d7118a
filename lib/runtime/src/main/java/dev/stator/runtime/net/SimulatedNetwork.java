package dev.stator.runtime.net;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the lab's link faults to the connections that a server opens to other servers. All
 * servers of a lab are on one host, so a port identifies the peer. Thread-safe.
 *
 * <p>Connections are direct while their link has no fault, so that a lab is as fast as any cluster.
 * A new fault therefore closes them. Their replacements pass through a {@link SimulatedLink} if the
 * link is slow, and time out if it is cut.
 */
public final class SimulatedNetwork implements AutoCloseable {
  public static final SimulatedNetwork PROCESS = new SimulatedNetwork();

  /** The delay of a link that is cut. */
  public static final long CUT = Long.MAX_VALUE;

  private record DirectConnection(int port, BooleanSupplier isOpen, Closeable socket) {}

  private final List<DirectConnection> direct = new ArrayList<>();
  private final Map<Integer, SimulatedLink> links = new HashMap<>();
  private Map<Integer, Long> delayMillis = Map.of();
  private volatile boolean enabled;

  /**
   * Sets the added round-trip times by port. Connections that were opened before the first call are
   * never affected.
   */
  public synchronized void setDelays(Map<Integer, Long> millisByPort) throws IOException {
    enabled = true;
    delayMillis = Map.copyOf(millisByPort);
    links.forEach(this::configure);
    for (var connection : direct) {
      if (delayMillis.containsKey(connection.port()) && connection.isOpen().getAsBoolean()) {
        connection.socket().close();
      }
    }
  }

  private void configure(int port, SimulatedLink link) {
    long millis = delayMillis.getOrDefault(port, 0L);
    if (millis == CUT) {
      link.cut();
    } else {
      link.delay(Duration.ofMillis(millis));
      link.heal();
    }
  }

  /** Replaces {@link Socket#connect(java.net.SocketAddress, int)}. */
  public void connect(Socket socket, InetSocketAddress target, int timeoutMillis)
      throws IOException {
    var address = route(target, () -> !socket.isClosed(), socket);
    if (address == null) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
      throw new SocketTimeoutException("Connect timed out");
    }
    socket.connect(address, timeoutMillis);
  }

  /**
   * Returns the address that a new socket must connect to, or null if the attempt must time out.
   */
  public @Nullable InetSocketAddress route(
      InetSocketAddress target, BooleanSupplier isOpen, Closeable socket) throws IOException {
    return enabled ? route(target, new DirectConnection(target.getPort(), isOpen, socket)) : target;
  }

  private synchronized @Nullable InetSocketAddress route(
      InetSocketAddress target, DirectConnection connection) throws IOException {
    int port = target.getPort();
    var millis = delayMillis.get(port);
    if (millis == null) {
      direct.removeIf(each -> !each.isOpen().getAsBoolean());
      direct.add(connection);
      return target;
    }
    if (millis == CUT) {
      return null;
    }
    var link = links.get(port);
    if (link == null) {
      link = SimulatedLink.to(target.getHostString() + ":" + port);
      configure(port, link);
      links.put(port, link);
    }
    return new InetSocketAddress(Hosts.hostOf(link.address()), Hosts.portOf(link.address()));
  }

  /** Ends all faults, and closes the connections that pass through a simulated link. */
  @Override
  public synchronized void close() throws IOException {
    enabled = false;
    delayMillis = Map.of();
    direct.clear();
    for (var link : links.values()) {
      link.close();
    }
    links.clear();
  }
}
