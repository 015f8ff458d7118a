package dev.stator.router.request.http;

import dev.stator.router.request.dispatch.OperationRunner;
import dev.stator.router.request.http.socket.BufferPool;
import dev.stator.router.request.http.socket.Listener;
import dev.stator.runtime.diagnostics.MachineFacts;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.observe.Health;
import dev.stator.runtime.security.tls.ProcessTls;
import io.netty.channel.socket.SocketChannel;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The API port: listens, and hands each request to {@link RequestHandler}. */
public final class HttpEndpoint implements AutoCloseable {
  private static final Duration DEADLINE_CHECK_INTERVAL = Duration.ofMillis(250);

  /** Counting takes time for each open file, so it is less frequent with many. */
  private static final int FILES_COUNTED_PER_SECOND = 2_000;

  private static final Duration ACCEPT_FAILURE_UNREADY = Duration.ofSeconds(1);
  private static final Duration ACCEPT_FAILURE_MAX = Duration.ofMinutes(1);

  /** The direct memory for large responses. Further ones use the heap. */
  private static final int POOLED_BYTES_MAX = 8 << 20;

  /** A client that used its connection more recently may be sending the next request. */
  private static final Duration DRAIN_IDLE_MIN = Duration.ofMillis(250);

  private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(200);

  private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);

  private final HttpConnection.Port shared;
  private final ClientConnections connections;

  /** The connections that are open, or whose handler is still running. */
  private final Set<HttpConnection> served = ConcurrentHashMap.newKeySet();

  private final BackgroundLoop deadlines =
      new BackgroundLoop("http-deadlines", this::enforceDeadlines).withoutRetries();
  private final BackgroundLoop fileCount = BackgroundLoop.virtual("open-files", this::countFiles);
  private final Listener listener;
  private volatile boolean stopping;
  private volatile boolean aborting;
  private boolean stopped;

  /** A page for GET. */
  public sealed interface Page {
    record Text(String contentType, Supplier<String> content) implements Page {}

    /**
     * A text with a cheaper form, which the header {@code Prefer: return=minimal} selects. The full
     * form receives the query parameter {@code start}, or an empty text.
     */
    record TextWithMinimal(String contentType, UnaryOperator<String> full, Supplier<String> minimal)
        implements Page {}

    /** A page that is too large to hold as text. Its writer may be called more than once. */
    record Streamed(String contentType, Supplier<Consumer<OutputStream>> content) implements Page {}

    /**
     * A health check, which returns 503 if there are reasons.
     *
     * @param az the value of the header X-Stator-Az, or null for none
     */
    record Probe(Supplier<Map<String, String>> reasons, @Nullable String az) implements Page {}
  }

  private HttpEndpoint(
      String host,
      int port,
      @Nullable ProcessTls tls,
      RequestHandler handler,
      ClientConnections connections,
      BufferPool buffers)
      throws IOException {
    this.shared = new HttpConnection.Port(handler, connections, buffers, tls, served::remove);
    this.connections = connections;
    this.listener = new Listener(host, port, connections::socketsMax, connections, this::serve);
    deadlines.start();
    fileCount.start();
  }

  private void serve(SocketChannel channel) {
    if (aborting || channel.remoteAddress() == null) {
      var _ = channel.close();
      return;
    }
    var connection = new HttpConnection(channel, shared);
    served.add(connection);
    connection.start();
  }

  private Duration countFiles() {
    var machine = MachineFacts.measure();
    connections.fitTo(machine);
    return Duration.ofSeconds(1 + machine.openFiles() / FILES_COUNTED_PER_SECOND);
  }

  private Duration enforceDeadlines() {
    connections.enforceDeadlines();
    return DEADLINE_CHECK_INTERVAL;
  }

  /**
   * Starts the server.
   *
   * @param tls null for plain HTTP
   * @param pages by path
   * @throws IOException when the port cannot be listened on
   */
  public static HttpEndpoint start(
      String host,
      int port,
      @Nullable ProcessTls tls,
      OperationRunner operations,
      Map<String, Page> pages,
      HttpAccess access,
      HttpLimits limits,
      MemoryAccount memory,
      CollectorRegistry registry)
      throws IOException {
    var connections =
        new ClientConnections(limits, memory, operations.admission(), System::nanoTime);
    var handler = new RequestHandler(operations, pages, access);
    var buffers = new BufferPool((int) Math.min(POOLED_BYTES_MAX, memory.limitBytes() / 16));
    var endpoint = new HttpEndpoint(host, port, tls, handler, connections, buffers);
    registry.register(connections);
    return endpoint;
  }

  /** Makes the probes fail while this port accepts no connections. */
  public void reportTo(Health health) {
    String name = "port-" + port();
    health.requireToBeReady(name, () -> problem(ACCEPT_FAILURE_UNREADY));
    health.requireToBeAlive(name, () -> problem(ACCEPT_FAILURE_MAX));
  }

  private @Nullable String problem(Duration tolerated) {
    boolean failed = !listener.isAccepting() || listener.failingFor().compareTo(tolerated) >= 0;
    return failed && !stopping ? "the API port accepts no connections; see the log" : null;
  }

  public int port() {
    return listener.port();
  }

  /** Returns the connections of this endpoint, whose limits the DAX port shares. */
  public ClientConnections connections() {
    return connections;
  }

  /** Adds {@code Connection: close} to every further response. */
  public void disableKeepAlive() {
    connections.disableKeepAlive();
  }

  /** Closes the idle connections, and the others after their response. New ones are accepted. */
  public void closeConnections() {
    connections.closeAfterResponse();
    connections.closeIdle(DRAIN_IDLE_MIN);
  }

  /** Closes the listener. Requests in flight continue. */
  public void stopAccepting() {
    stopping = true;
    disableKeepAlive();
    listener.stopAccepting();
  }

  /**
   * Closes the listener, and waits until every connection has sent its last response or is idle.
   * Requests that are still running after {@code timeout} are aborted.
   */
  public void drain(Duration timeout) {
    stop(timeout, DRAIN_IDLE_MIN);
  }

  private synchronized void stop(Duration timeout, Duration idleMin) {
    if (stopped) {
      return;
    }
    stopped = true;
    stopAccepting();
    awaitConnections(timeout, idleMin);
    aborting = true;
    connections.closeIdle(Duration.ZERO);
    int aborted = connections.closeAll();
    if (aborted > 0) {
      LOG.warn("Aborted {} requests that did not finish before the shutdown timeout", aborted);
    }
    awaitConnections(CLOSE_TIMEOUT, Duration.ZERO);
    served.forEach(HttpConnection::interrupt);
    listener.close();
  }

  private void awaitConnections(Duration timeout, Duration idleMin) {
    long startNanos = System.nanoTime();
    while ((listener.hasConnections() || !served.isEmpty())
        && System.nanoTime() - startNanos < timeout.toNanos()
        && !Thread.currentThread().isInterrupted()) {
      connections.closeIdle(idleMin);
      LockSupport.parkNanos(DRAIN_POLL_INTERVAL.toNanos());
    }
  }

  @Override
  public void close() {
    stop(CLOSE_TIMEOUT, Duration.ZERO);
    deadlines.close();
    fileCount.close();
  }
}
