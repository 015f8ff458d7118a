package dev.stator.router.dax;

import dev.stator.router.dax.discovery.DaxNode;
import dev.stator.router.request.http.ClientConnection;
import dev.stator.router.request.http.ClientConnections;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.net.Acceptor;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.net.ListenException;
import dev.stator.runtime.security.tls.ProcessTls;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on the DAX port, and serves each connection on a virtual thread. The connections count
 * towards the API port's limit, and have its deadlines.
 */
public final class DaxServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DaxServer.class);
  private static final int BACKLOG = 4096;

  private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(10);

  /** A client that used its connection more recently may be sending the next call. */
  private static final Duration DRAIN_IDLE_MIN = Duration.ofMillis(250);

  /** Clients refresh their list of routers every four seconds, and then stop calling this one. */
  private static final Duration DRAIN_REFUSAL_MAX = Duration.ofSeconds(5);

  private final ServerSocket listener;
  private final @Nullable ProcessTls tls;
  private final ClientConnections connections;
  private final Set<ClientConnection> clients = ConcurrentHashMap.newKeySet();
  private final AtomicInteger excessClients = new AtomicInteger();
  private volatile boolean draining;

  /**
   * Binds the port. Connections wait until {@link #start}.
   *
   * @param tls null on an open cluster
   */
  public DaxServer(String bind, int port, @Nullable ProcessTls tls, ClientConnections connections)
      throws IOException {
    this.tls = tls;
    this.connections = connections;
    try {
      this.listener = new ServerSocket(port, BACKLOG, InetAddress.getByName(bind));
    } catch (IOException e) {
      throw new ListenException(Hosts.authority(bind, port), e.getMessage(), e);
    }
  }

  /**
   * Starts to accept connections.
   *
   * @param discovery returns the routers for a client that has connected to a local address
   */
  public void start(CallRunner runner, Function<InetSocketAddress, List<DaxNode>> discovery) {
    Thread.ofPlatform()
        .name("dax-listener")
        .daemon()
        .start(new EssentialTask(() -> accept(runner, discovery)));
  }

  public InetSocketAddress address() {
    return new InetSocketAddress(listener.getInetAddress(), port());
  }

  public int port() {
    return listener.getLocalPort();
  }

  private void accept(CallRunner runner, Function<InetSocketAddress, List<DaxNode>> discovery) {
    Acceptor.acceptAll(
        listener,
        socket -> {
          var client = connections.opened(() -> closeQuietly(socket));
          clients.add(client);
          if ((client.isExcess() && excessClients.incrementAndGet() > connections.excessMax())
              || listener.isClosed()) {
            closed(client);
          } else {
            Thread.ofVirtual().name("dax").start(() -> serve(socket, client, runner, discovery));
          }
        });
  }

  private void serve(
      Socket socket,
      ClientConnection client,
      CallRunner runner,
      Function<InetSocketAddress, List<DaxNode>> discovery) {
    try {
      var reached = new InetSocketAddress(socket.getLocalAddress(), port());
      var stream = DaxSocket.open(socket, client, tls);
      Supplier<List<DaxNode>> nodes = () -> discovery.apply(reached);
      new DaxConnection(stream, client, runner, socket.getInetAddress(), nodes, () -> draining)
          .serve();
      stream.finish();
    } catch (IOException e) {
      LOG.debug("A DAX connection ended: {}", e.toString());
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("dax-connection", e);
      LOG.error("A DAX connection failed", e);
    } finally {
      closed(client);
    }
  }

  private void closed(ClientConnection client) {
    client.close();
    connections.closed(client);
    clients.remove(client);
    if (client.isExcess()) {
      excessClients.decrementAndGet();
    }
  }

  /**
   * Closes the listener, and waits until the running calls have been answered. New calls get an
   * error that clients retry at another router. Calls that exceed {@code timeout} are aborted.
   */
  public void drain(Duration timeout) {
    draining = true;
    closeQuietly(listener);
    long startNanos = System.nanoTime();
    for (long elapsedNanos = 0;
        !clients.isEmpty() && elapsedNanos < timeout.toNanos();
        elapsedNanos = System.nanoTime() - startNanos) {
      long idleMinNanos = elapsedNanos < DRAIN_REFUSAL_MAX.toNanos() ? DRAIN_IDLE_MIN.toNanos() : 0;
      for (var client : clients) {
        if (client.idleNanos(System.nanoTime()) > idleMinNanos) {
          client.close();
        }
      }
      LockSupport.parkNanos(DRAIN_POLL_INTERVAL.toNanos());
    }
    close();
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("Cannot close a socket: {}", e.toString());
    }
  }

  @Override
  public void close() {
    closeQuietly(listener);
    clients.forEach(ClientConnection::close);
  }
}
