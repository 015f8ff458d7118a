package dev.stator.client.experiment.bench.driver;

import dev.stator.client.HostPort;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One driver's connections between two attempts of a burst run. As in an SDK's pool, an operation
 * that waits to retry leaves its connection to others. Not thread-safe.
 */
final class ConnectionPool {
  /** Handshakes run on the driver's thread. More would make it miss the timeouts of all workers. */
  private static final int HANDSHAKES_MAX = 8;

  private final Map<HostPort, Deque<WorkerConnection>> byEndpoint = new HashMap<>();
  private final Set<Worker> handshaking = new HashSet<>();
  private final LinkedHashSet<Worker> waiting = new LinkedHashSet<>();

  /**
   * Returns whether the worker may open a TLS connection. If not, {@link #resume} calls it later.
   */
  boolean tryStartHandshake(Worker worker) {
    boolean allowed = handshaking.size() < HANDSHAKES_MAX;
    (allowed ? handshaking : waiting).add(worker);
    return allowed;
  }

  void attemptEnded(Worker worker) {
    handshaking.remove(worker);
    waiting.remove(worker);
  }

  /** Continues the waiting workers that can now take or open a connection. */
  void resume() {
    while (!waiting.isEmpty()
        && (handshaking.size() < HANDSHAKES_MAX || !idle(waiting.getFirst().router()).isEmpty())) {
      waiting.removeFirst().connectAndSend();
    }
  }

  private Deque<WorkerConnection> idle(HostPort endpoint) {
    return byEndpoint.computeIfAbsent(endpoint, _ -> new ArrayDeque<>());
  }

  void add(HostPort endpoint, WorkerConnection connection) {
    connection.unassign();
    idle(endpoint).push(connection);
  }

  /** Returns the connection that was used last, or null. */
  @Nullable WorkerConnection take(HostPort endpoint) {
    return idle(endpoint).poll();
  }

  /** Closes a connection that has become readable, because the server is closing it. */
  void discard(WorkerConnection connection) {
    byEndpoint.values().forEach(connections -> connections.removeLastOccurrence(connection));
    connection.close();
  }

  void close() {
    byEndpoint.values().forEach(connections -> connections.forEach(WorkerConnection::close));
    byEndpoint.clear();
  }
}
