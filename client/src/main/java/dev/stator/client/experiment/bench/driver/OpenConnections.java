package dev.stator.client.experiment.bench.driver;

import dev.stator.client.HostPort;
import java.io.IOException;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * TLS connections that are opened before a burst. A driver completes only about a hundred
 * handshakes a second, so a burst that opened them would overload the generator. Thread-safe.
 */
public final class OpenConnections implements AutoCloseable {
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(20);
  private static final int PROGRESS_STEP = 500;

  private final Map<HostPort, Queue<WorkerConnection>> byEndpoint = new ConcurrentHashMap<>();

  /** Opens connections for so many workers, one at a time. Skips endpoints without TLS. */
  public void open(DriverSettings settings, int workers, Consumer<String> progress) {
    var endpoints = settings.endpoints();
    if (!endpoints.stream().allMatch(HostPort::tls)) {
      return;
    }
    var context = settings.routers().security().authorities().context();
    try (var selector = Selector.open()) {
      for (int worker = 0; worker < workers; worker++) {
        if (worker % PROGRESS_STEP == 0) {
          progress.accept("opening TLS connections: " + worker + " of " + workers);
        }
        var endpoint = endpoints.get(worker % endpoints.size());
        var connection = new WorkerConnection(endpoint, context, selector, null);
        connection.establish(HANDSHAKE_TIMEOUT);
        byEndpoint.computeIfAbsent(endpoint, _ -> new ConcurrentLinkedQueue<>()).add(connection);
      }
    } catch (IOException e) {
      progress.accept("could not open all connections in advance: " + e);
    }
  }

  @Nullable WorkerConnection take(HostPort endpoint) {
    var connections = byEndpoint.get(endpoint);
    return connections == null ? null : connections.poll();
  }

  @Override
  public void close() {
    byEndpoint.values().forEach(connections -> connections.forEach(WorkerConnection::close));
    byEndpoint.clear();
  }
}
