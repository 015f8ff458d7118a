package dev.stator.replication.transport;

import dev.stator.runtime.lifecycle.PeriodicTask;
import dev.stator.runtime.net.HostResolver;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.net.SimulatedNetwork;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.connection.TlsFailures;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Calls other processes. Each call has exclusive use of a connection and runs on the caller's
 * thread, so groups never block each other and a call costs one write and one read. Connections are
 * pooled by address. Small calls can instead share one of the {@link #lanes}. Thread-safe.
 *
 * <p>A peer can restart under a new IP address. The old address then drops packets, or belongs to
 * another process that refuses the requests. So a slow or refused call checks the peer's name, and
 * closes the connections if the name now resolves to another address.
 */
public final class PeerClient implements AutoCloseable {
  private static final int CONNECT_MILLIS_MAX = 1_000;
  private static final long SWEEP_MILLIS = 100;
  static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  /** A large request is given the time that it takes at 64 KB a second. */
  public static final long NANOS_PER_BYTE = TimeUnit.SECONDS.toNanos(1) / (64 << 10);

  private record Idle(Connection connection, long sinceNanos) {}

  private record Call(String address, long startedNanos, long deadlineNanos, Runnable meanwhile) {
    boolean slow() {
      return System.nanoTime() - startedNanos > SLOW_NANOS;
    }

    boolean overdue() {
      return System.nanoTime() - deadlineNanos >= 0;
    }
  }

  private final long timeoutNanos;
  private final Security security;
  private final ClusterCheck cluster;
  private final HostResolver resolver;
  private final TlsBackoff tlsBackoff = new TlsBackoff();
  private final Map<String, Deque<Idle>> idle = new ConcurrentHashMap<>();
  private final Map<Connection, Call> busy = new ConcurrentHashMap<>();
  private final Set<Call> connecting = ConcurrentHashMap.newKeySet();
  private final Lanes lanes = new Lanes(this);
  private final ScheduledExecutorService sweeper =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("peer-calls").factory());

  /** Creates a client without TLS. */
  public PeerClient(Duration timeout) {
    this(timeout, Security.NONE);
  }

  /**
   * @param timeout of a call with a small request
   */
  public PeerClient(Duration timeout, Security security) {
    this(timeout, security, ClusterCheck.NONE, HostResolver.SYSTEM);
  }

  public PeerClient(
      Duration timeout, Security security, ClusterCheck cluster, HostResolver resolver) {
    this.cluster = cluster;
    this.resolver = resolver;
    this.security = security;
    timeoutNanos = timeout.toNanos();
    sweeper.scheduleWithFixedDelay(
        new PeriodicTask(this::sweep), SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
  }

  public Lanes lanes() {
    return lanes;
  }

  /**
   * Sends a request and waits for the reply. The request may arrive twice, and after the call has
   * failed.
   *
   * @param address host:port
   * @param kind 1 to 253
   * @param meanwhile run ten times a second while the call lasts; must neither block nor throw
   * @throws IOException if the peer rejected the request or was unreachable, or on a timeout or an
   *     interrupt
   */
  public byte[] call(String address, int kind, byte[] request, Runnable meanwhile)
      throws IOException {
    return call(address, kind, request, 0, meanwhile);
  }

  /** Makes a call that may take {@code extraNanos} longer than others. */
  public byte[] call(String address, int kind, byte[] request, long extraNanos, Runnable meanwhile)
      throws IOException {
    long started = System.nanoTime();
    long deadline = started + timeoutNanos + extraNanos + request.length * NANOS_PER_BYTE;
    var reply =
        call(
            address,
            new Connection.Frame(kind, request),
            new Call(address, started, deadline, meanwhile));
    if (reply.kind != kind) {
      String reason = new String(reply.body, StandardCharsets.UTF_8);
      throw reason.equals(TlsFailures.PEER_REQUIRES_TLS)
          ? tlsBackoff.failed(address, reason)
          : new IOException(address + " refused: " + reason);
    }
    return reply.body;
  }

  private Connection.Frame call(String address, Connection.Frame request, Call call)
      throws IOException {
    var pool = idle.computeIfAbsent(address, _ -> new ConcurrentLinkedDeque<>());
    var kept = pool.pollFirst();
    if (kept != null) {
      try {
        return exchange(kept.connection, /* isNew= */ false, request, call, pool);
      } catch (IOException failed) {
        if (Thread.currentThread().isInterrupted()) {
          throw failed;
        }
        closeAll(pool); // the peer may have restarted since they were opened
        if (call.overdue()) {
          throw failed;
        }
      }
    }
    tlsBackoff.check(address);
    try {
      var socket = SocketChannel.open().socket(); // a plain socket would ignore interrupts
      return exchange(connect(call, socket), /* isNew= */ true, request, call, pool);
    } catch (SSLException failed) {
      String reason = TlsFailures.explain(failed);
      throw reason == null ? failed : tlsBackoff.failed(address, reason);
    }
  }

  /**
   * Returns an authenticated connection that the peer has accepted as a lane. It has a plain
   * socket, because interrupting one of its writers would close a channel.
   */
  Connection openLane(String address) throws IOException {
    long started = System.nanoTime();
    var call = new Call(address, started, started + timeoutNanos, () -> {});
    var connection = connect(call, new Socket(Proxy.NO_PROXY));
    var request = new Connection.Frame(Lane.KIND, new byte[0]);
    var reply = exchange(connection, /* isNew= */ true, request, call);
    if (reply.kind != Lane.KIND) {
      connection.close();
      throw new IOException("refused: " + new String(reply.body, StandardCharsets.UTF_8));
    }
    return connection;
  }

  private Connection.Frame exchange(
      Connection connection, boolean isNew, Connection.Frame request, Call call, Deque<Idle> pool)
      throws IOException {
    var reply = exchange(connection, isNew, request, call);
    pool.addFirst(new Idle(connection, System.nanoTime()));
    if (sweeper.isShutdown()
        || (reply.kind == Connection.REFUSAL && isStale(connection, call.address))) {
      closeAll(pool);
    }
    return reply;
  }

  private Connection.Frame exchange(
      Connection connection, boolean isNew, Connection.Frame request, Call call)
      throws IOException {
    busy.put(connection, call);
    try {
      if (sweeper.isShutdown()) {
        throw new IOException("this process is shutting down");
      }
      if (isNew) {
        connection.open(security);
        cluster.verify(connection, call.address, tlsBackoff);
      }
      connection.write(request.kind, request.body);
      return connection.read();
    } catch (IOException failed) {
      connection.close(); // so that a late reply is not matched to another call
      throw call.overdue() ? new SocketTimeoutException("no reply in time") : failed;
    } finally {
      busy.remove(connection);
    }
  }

  boolean isStale(Connection connection, String address) {
    return resolver.hasMoved(Hosts.hostOf(address), connection.remoteAddress());
  }

  private Connection connect(Call call, Socket socket) throws IOException {
    String address = call.address;
    connecting.add(call);
    try {
      SimulatedNetwork.PROCESS.connect(socket, resolver.resolve(address), CONNECT_MILLIS_MAX);
      return Connection.client(socket, security);
    } catch (IOException | RuntimeException failed) {
      socket.close();
      throw new IOException("no connection to " + address + ": " + failed, failed);
    } finally {
      connecting.remove(call);
    }
  }

  /** Resolves host:port on this thread, which can block for long. */
  public static InetSocketAddress resolve(String address) {
    return new InetSocketAddress(Hosts.hostOf(address), Hosts.portOf(address));
  }

  /** One timer serves all calls. It also times out those that are blocked in a write. */
  private void sweep() {
    connecting.forEach(call -> call.meanwhile.run());
    busy.forEach((connection, call) -> {
      if (call.overdue() || (call.slow() && isStale(connection, call.address))) {
        connection.close();
      } else {
        call.meanwhile.run();
      }
    });
    lanes.sweep(timeoutNanos);
    for (var pool : idle.values()) {
      var oldest = pool.peekLast();
      if (oldest != null
          && System.nanoTime() - oldest.sinceNanos > IDLE_NANOS_MAX
          && pool.removeLastOccurrence(oldest)) {
        oldest.connection.close();
      }
    }
  }

  private static void closeAll(Deque<Idle> pool) {
    for (var kept = pool.poll(); kept != null; kept = pool.poll()) {
      kept.connection.close();
    }
  }

  @Override
  public void close() {
    sweeper.shutdownNow();
    lanes.close();
    busy.keySet().forEach(Connection::close);
    idle.values().forEach(PeerClient::closeAll);
  }
}
