package dev.stator.router.request.http;

import dev.stator.router.request.http.socket.AcceptQueue;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.runtime.diagnostics.MachineFacts;
import dev.stator.runtime.memory.MemoryAccount;
import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Enforces {@link HttpLimits} on all client connections, including those of the DAX port. Their
 * reads and writes have no timeout, so {@link #enforceDeadlines} must be called periodically.
 * Thread-safe.
 *
 * <p>At the connection limit, a new connection replaces the one that has been idle longest. If all
 * are in use, the new one gets a throttling error.
 */
public final class ClientConnections extends Collector implements AcceptQueue.Observer {
  /** A connection that was used more recently is probably about to be used again. */
  private static final long EVICTION_IDLE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

  /** A search visits all connections, so the new ones of this interval share its result. */
  private static final long IDLE_SEARCH_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int EXCESS_MAX = 128;
  private static final int NEW_CONNECTION_IDLE_FACTOR = 12;

  /** Probes and a few clients must get through, however few files are left. */
  private static final int CONNECTIONS_MIN = 8;

  private record Idle(ClientConnection connection, long nanos) {}

  private final HttpLimits configured;
  private final MemoryAccount account;
  private final RouterAdmission admission;
  private final LongSupplier nanoClock;
  private final Set<ClientConnection> admitted = ConcurrentHashMap.newKeySet();
  private final Set<ClientConnection> excess = ConcurrentHashMap.newKeySet();
  private final Semaphore slicePermits =
      new Semaphore(Runtime.getRuntime().availableProcessors(), true);
  private final LongAdder timedOut = new LongAdder();
  private final LongAdder evicted = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private final Queue<Idle> evictable =
      new PriorityQueue<>(Comparator.comparingLong(Idle::nanos).reversed());
  private long searchedNanos;
  private boolean keepAlive = true;
  private volatile HttpLimits limits;
  private volatile int excessMax = EXCESS_MAX;

  public ClientConnections(
      HttpLimits limits, MemoryAccount account, RouterAdmission admission, LongSupplier nanoClock) {
    this.admission = admission;
    this.configured = limits;
    this.limits = limits;
    this.account = account;
    this.nanoClock = nanoClock;
    this.searchedNanos = nanoClock.getAsLong() - IDLE_SEARCH_INTERVAL_NANOS;
  }

  /** Limits the connections to half of the files that the rest of the process leaves. */
  void fitTo(MachineFacts machine) {
    if (machine.openFilesMax() > 0) {
      long otherFiles = Math.max(0, machine.openFiles() - admitted.size() - excess.size());
      long available = machine.openFilesMax() - otherFiles;
      limits =
          configured.withConnectionsMax(
              (int)
                  Math.min(configured.connectionsMax(), Math.max(CONNECTIONS_MIN, available / 2)));
      excessMax = Math.clamp(available / 8, 1, EXCESS_MAX);
    }
  }

  /**
   * Returns how many connections beyond the limit a port accepts at a time, to send them an error.
   */
  public int excessMax() {
    return excessMax;
  }

  /** Returns how many sockets a port may have open. Admitted ones stay when the limit falls. */
  int socketsMax() {
    return Math.max(limits.connectionsMax(), admitted.size()) + excessMax;
  }

  @Override
  public void acceptedLate() {
    admission.markReadingLate();
  }

  @Override
  public void droppedUnread() {
    refused.increment();
  }

  /** Registers a new connection, which must be passed to {@link #closed} in the end. */
  public synchronized ClientConnection opened(Runnable closeSocket) {
    boolean room = admitted.size() < limits.connectionsMax() || evictIdlest();
    var connection =
        new ClientConnection(
            closeSocket, limits, account, nanoClock, slicePermits, admission, !room);
    (room ? admitted : excess).add(connection);
    if (!keepAlive) {
      connection.disableKeepAlive();
    }
    if (!room) {
      refused.increment();
    }
    return connection;
  }

  private boolean evictIdlest() {
    long nowNanos = nanoClock.getAsLong();
    if (nowNanos - searchedNanos >= IDLE_SEARCH_INTERVAL_NANOS) {
      searchedNanos = nowNanos;
      findEvictable(nowNanos);
    }
    while (!evictable.isEmpty()) {
      var connection = evictable.remove().connection();
      if (connection.idleNanos(nowNanos) >= EVICTION_IDLE_NANOS_MIN
          && admitted.remove(connection)) {
        connection.close();
        evicted.increment();
        return true;
      }
    }
    return false;
  }

  private void findEvictable(long nowNanos) {
    evictable.clear();
    for (var connection : admitted) {
      long idleNanos = connection.idleNanos(nowNanos);
      if (idleNanos >= EVICTION_IDLE_NANOS_MIN) {
        evictable.add(new Idle(connection, idleNanos));
      }
    }
  }

  /** The result of an old search would keep the buffers of closed connections in memory. */
  private synchronized void discardOldSearch(long nowNanos) {
    if (nowNanos - searchedNanos >= IDLE_SEARCH_INTERVAL_NANOS) {
      evictable.clear();
    }
  }

  public void closed(ClientConnection connection) {
    connection.endRequest();
    admitted.remove(connection);
    excess.remove(connection);
  }

  /** Makes the next response on each connection, including future ones, its last. */
  synchronized void disableKeepAlive() {
    keepAlive = false;
    closeAfterResponse();
  }

  /** Makes the next response on each current connection its last. */
  void closeAfterResponse() {
    admitted.forEach(ClientConnection::disableKeepAlive);
  }

  /**
   * Closes the connections that have had no request for longer than {@code idleMin}. A new one gets
   * more time, because its client is in the TLS handshake or about to send a request.
   */
  void closeIdle(Duration idleMin) {
    long nowNanos = nanoClock.getAsLong();
    closeIf(connection ->
        connection.idleNanos(nowNanos)
            > idleMin.toNanos() * (connection.isUsed() ? 1 : NEW_CONNECTION_IDLE_FACTOR));
  }

  /** Closes all connections, and returns their number. */
  int closeAll() {
    return closeIf(_ -> true);
  }

  private int closeIf(Predicate<ClientConnection> condition) {
    var closing = Stream.concat(admitted.stream(), excess.stream()).filter(condition).toList();
    for (var connection : closing) {
      admitted.remove(connection);
      excess.remove(connection);
      connection.close();
    }
    return closing.size();
  }

  public void enforceDeadlines() {
    long nowNanos = nanoClock.getAsLong();
    discardOldSearch(nowNanos);
    for (var connections : List.of(admitted, excess)) {
      connections.removeIf(connection -> closeIfOverdue(connection, nowNanos));
    }
  }

  private boolean closeIfOverdue(ClientConnection connection, long nowNanos) {
    connection.reclaimMemory(nowNanos);
    if (!connection.isOverdue(nowNanos)) {
      return false;
    }
    connection.close();
    timedOut.increment();
    return true;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    var dropped =
        new CounterMetricFamily(
            "stator_router_connections_dropped_total",
            "Client connections that the router ended",
            List.of("reason"));
    dropped.addMetric(List.of("timeout"), timedOut.doubleValue());
    dropped.addMetric(List.of("evicted"), evicted.doubleValue());
    dropped.addMetric(List.of("limit"), refused.doubleValue());
    return List.of(
        new GaugeMetricFamily(
            "stator_router_connections", "Open client connections", admitted.size()),
        new GaugeMetricFamily(
            "stator_router_connections_limit",
            "Limit of client connections",
            limits.connectionsMax()),
        dropped);
  }
}
