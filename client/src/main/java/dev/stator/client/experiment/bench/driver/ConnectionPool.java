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
  /** Handshakes run on the driver's thread. More would make it miss the timeouts of all lanes. */
  private static final int HANDSHAKES_MAX = 8;

  private final Map<HostPort, Deque<LaneConnection>> byEndpoint = new HashMap<>();
  private final Set<Lane> handshaking = new HashSet<>();
  private final LinkedHashSet<Lane> waiting = new LinkedHashSet<>();

  /** Returns whether the lane may open a TLS connection. If not, {@link #resume} calls it later. */
  boolean tryStartHandshake(Lane lane) {
    boolean allowed = handshaking.size() < HANDSHAKES_MAX;
    (allowed ? handshaking : waiting).add(lane);
    return allowed;
  }

  void attemptEnded(Lane lane) {
    handshaking.remove(lane);
    waiting.remove(lane);
  }

  /** Continues the waiting lanes that can now take or open a connection. */
  void resume() {
    while (!waiting.isEmpty()
        && (handshaking.size() < HANDSHAKES_MAX || !idle(waiting.getFirst().router()).isEmpty())) {
      waiting.removeFirst().connectAndSend();
    }
  }

  private Deque<LaneConnection> idle(HostPort endpoint) {
    return byEndpoint.computeIfAbsent(endpoint, _ -> new ArrayDeque<>());
  }

  void add(HostPort endpoint, LaneConnection connection) {
    connection.unassign();
    idle(endpoint).push(connection);
  }

  /** Returns the connection that was used last, or null. */
  @Nullable LaneConnection take(HostPort endpoint) {
    return idle(endpoint).poll();
  }

  /** Closes a connection that has become readable, because the server is closing it. */
  void discard(LaneConnection connection) {
    byEndpoint.values().forEach(connections -> connections.removeLastOccurrence(connection));
    connection.close();
  }

  void close() {
    byEndpoint.values().forEach(connections -> connections.forEach(LaneConnection::close));
    byEndpoint.clear();
  }
}
