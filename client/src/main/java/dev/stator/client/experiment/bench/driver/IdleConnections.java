package dev.stator.client.experiment.bench.driver;

import dev.stator.client.HostPort;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One driver's connections between two attempts of a burst run. As in an SDK's pool, an operation
 * that waits to retry leaves its connection to others. Not thread-safe.
 */
final class IdleConnections {
  private final Map<HostPort, Deque<LaneConnection>> byEndpoint = new HashMap<>();

  void add(HostPort endpoint, LaneConnection connection) {
    connection.unassign();
    byEndpoint.computeIfAbsent(endpoint, _ -> new ArrayDeque<>()).push(connection);
  }

  /** Returns the connection that was used last, or null. */
  @Nullable LaneConnection take(HostPort endpoint) {
    var connections = byEndpoint.get(endpoint);
    return connections == null ? null : connections.poll();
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
