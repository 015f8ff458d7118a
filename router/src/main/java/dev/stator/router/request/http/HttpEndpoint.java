package dev.stator.router.request.http;

import dev.stator.router.request.dispatch.OperationRunner;
import dev.stator.runtime.diagnostics.MachineFacts;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.net.ListenException;
import dev.stator.runtime.observe.Health;
import dev.stator.runtime.security.tls.ProcessTls;
import io.helidon.service.registry.ServiceRegistry;
import io.helidon.service.registry.ServiceRegistryConfig;
import io.helidon.service.registry.ServiceRegistryManager;
import io.helidon.webserver.WebServer;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.io.OutputStream;
import java.net.BindException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The web server: listens, and hands each request to {@link RequestHandler}. */
public final class HttpEndpoint implements AutoCloseable {
  private static final Duration DEADLINE_CHECK_INTERVAL = Duration.ofMillis(250);

  /** Counting takes time for each open file, so it is less frequent with many. */
  private static final int FILES_COUNTED_PER_SECOND = 2_000;

  private static final Duration ACCEPT_FAILURE_UNREADY = Duration.ofSeconds(1);
  private static final Duration ACCEPT_FAILURE_MAX = Duration.ofMinutes(1);

  /** Never expires, because {@link #drain} ends the wait itself. */
  private static final Duration HELIDON_GRACE_PERIOD = Duration.ofDays(1_000);

  /** A client that used its connection more recently may be sending the next request. */
  private static final Duration DRAIN_IDLE_MIN = Duration.ofMillis(250);

  private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(200);

  private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);

  private final WebServer server;
  private final ClientConnections connections;
  private final BackgroundLoop deadlines =
      new BackgroundLoop("http-deadlines", this::enforceDeadlines).withoutRetries();
  private final BackgroundLoop fileCount = BackgroundLoop.virtual("open-files", this::countFiles);
  private final RetryingListener listener;
  private final Thread stopper;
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

  private HttpEndpoint(WebServer server, RetryingListener listener, ClientConnections connections) {
    this.listener = listener;
    this.server = server;
    this.connections = connections;
    this.stopper = Thread.ofPlatform().name("http-stop").daemon().unstarted(server::stop);
    deadlines.start();
    fileCount.start();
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
    var server =
        WebServer.builder()
            .host(host)
            .port(port)
            .shutdownHook(false)
            .contentEncoding(new PassedOnContent())
            .directHandlers(TransportRefusal.handlers())
            .shutdownGracePeriod(HELIDON_GRACE_PERIOD)
            .backlog(4096)
            .connectionOptions(options -> options.tcpNoDelay(true))
            .maxTcpConnections(RetryingListener.PERMITS)
            .protocolsDiscoverServices(false)
            .serviceRegistry(emptyRegistry())
            .addConnectionSelector(new HttpConnectionSelector(connections, tls, handler))
            .build();
    RetryingListener listener;
    try {
      listener = RetryingListener.start(server, connections);
    } catch (RuntimeException e) {
      throw new ListenException(host + ":" + port, bindFailure(e), e);
    }
    // If the port is in use, the web server only logs an error.
    if (listener == null) {
      throw new ListenException(host + ":" + port, "Address already in use", null);
    }
    registry.register(connections);
    return new HttpEndpoint(server, listener, connections);
  }

  /** No Helidon feature is used, and searching the class path for them delays the start. */
  private static ServiceRegistry emptyRegistry() {
    var config =
        ServiceRegistryConfig.builder()
            .discoverServices(false)
            .discoverServicesFromServiceLoader(false)
            .build();
    return ServiceRegistryManager.create(config).registry();
  }

  private static @Nullable String bindFailure(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null && !(cause instanceof BindException)) {
      cause = cause.getCause();
    }
    return cause.getMessage();
  }

  /** Makes the probes fail while this port accepts no connections. */
  public void reportTo(Health health) {
    String name = "port-" + port();
    health.requireToBeReady(name, () -> problem(ACCEPT_FAILURE_UNREADY));
    health.requireToBeAlive(name, () -> problem(ACCEPT_FAILURE_MAX));
  }

  private @Nullable String problem(Duration tolerated) {
    boolean failed = !listener.isOpen() || listener.failingFor().compareTo(tolerated) >= 0;
    return failed && stopper.getState() == Thread.State.NEW
        ? "the API port accepts no connections; see the log"
        : null;
  }

  public int port() {
    return server.port();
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

  /** Starts to close the listener. Requests in flight continue. */
  public synchronized void stopAccepting() {
    if (stopper.getState() == Thread.State.NEW) {
      disableKeepAlive();
      stopper.start();
    }
  }

  /**
   * Closes the listener, and waits until every connection has sent its last response or is idle.
   * Requests that are still running after {@code timeout} are aborted.
   */
  public void drain(Duration timeout) {
    stop(timeout, DRAIN_IDLE_MIN);
  }

  /** Helidon closes the listener and then waits for the connections, until it is interrupted. */
  private synchronized void stop(Duration timeout, Duration idleMin) {
    if (stopped) {
      return;
    }
    stopped = true;
    stopAccepting();
    long startNanos = System.nanoTime();
    try {
      do {
        connections.closeIdle(idleMin);
      } while (!stopper.join(DRAIN_POLL_INTERVAL)
          && System.nanoTime() - startNanos < timeout.toNanos());
      connections.closeIdle(Duration.ZERO);
      int aborted = connections.closeAll();
      if (aborted > 0) {
        LOG.warn("Aborted {} requests that did not finish before the shutdown timeout", aborted);
      }
      if (!stopper.join(CLOSE_TIMEOUT)) {
        stopper.interrupt();
        stopper.join();
      }
    } catch (InterruptedException e) {
      stopper.interrupt();
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    stop(CLOSE_TIMEOUT, Duration.ZERO);
    deadlines.close();
    fileCount.close();
  }
}
