package dev.stator.runtime.observe;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.stator.runtime.admission.ControlExecutor;
import dev.stator.runtime.net.ListenException;
import dev.stator.runtime.security.Security;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.hotspot.DefaultExports;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Serves /metrics (Prometheus text), /health and /ready (200, or 503 and the reasons, a line each).
 * The root path answers like /ready, because load balancers check it by default.
 */
public final class ObservabilityServer implements AutoCloseable {
  private static final int BACKLOG = 16;

  private final HttpServer server;

  private ObservabilityServer(HttpServer server) {
    this.server = server;
  }

  /** Starts it without TLS. */
  public static ObservabilityServer start(
      String host, int port, CollectorRegistry registry, Health health) throws IOException {
    return start(host, host, port, registry, health, Security.NONE);
  }

  /**
   * Starts it. A secure process serves HTTPS, and /metrics only to monitors and administrators.
   *
   * @param name the name under which others reach this process
   * @param port 0 picks a free one
   */
  public static ObservabilityServer start(
      String host,
      String name,
      int port,
      CollectorRegistry registry,
      Health health,
      Security security)
      throws IOException {
    var tls = security.enabled() ? new MetricsTls(security) : null;
    HttpServer server;
    try {
      var address = new InetSocketAddress(host, port);
      server = tls == null ? HttpServer.create(address, BACKLOG) : tls.listen(address, BACKLOG);
    } catch (IOException e) {
      throw new ListenException(host + ":" + port, e.getMessage(), e);
    }
    DefaultExports.register(registry);
    var metrics = new MetricsPage(registry);
    var contexts =
        List.of(
            server.createContext(
                "/metrics",
                exchange -> {
                  if (tls == null || tls.mayReadMetrics(exchange)) {
                    answerMetrics(exchange, metrics);
                  } else {
                    answer(exchange, 403, "text/plain; charset=utf-8", MetricsTls.DENIAL);
                  }
                }),
            server.createContext("/health", exchange -> answer(exchange, health.notAliveBecause())),
            server.createContext("/ready", exchange -> answer(exchange, health.notReadyWithHint())),
            server.createContext("/", exchange -> answerRoot(exchange, health)));
    var filter =
        tls == null ? new BrowserFilter(List.of(host, name)) : MetricsTls.handshakeCounter();
    contexts.forEach(context -> context.getFilters().add(filter));
    var executor = new ControlExecutor("observability");
    server.setExecutor(tls == null ? executor : tls.limited(executor));
    server.start();
    return new ObservabilityServer(server);
  }

  private static void answerMetrics(HttpExchange exchange, MetricsPage page) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", MetricsPage.CONTENT_TYPE);
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(200, -1);
    } else {
      var text = page.render();
      exchange.sendResponseHeaders(200, 0); // chunked
      text.accept(exchange.getResponseBody());
    }
    // Not closed after a failure, so that the scraper sees a broken response, not a short one.
    exchange.close();
  }

  private static void answerRoot(HttpExchange exchange, Health health) throws IOException {
    if (exchange.getRequestURI().getPath().equals("/")) {
      answer(exchange, health.notReadyWithHint());
    } else {
      answer(exchange, 404, "text/plain; charset=utf-8", "Use /metrics, /health or /ready.\n");
    }
  }

  private static void answer(HttpExchange exchange, Map<String, String> reasons)
      throws IOException {
    answer(
        exchange,
        reasons.isEmpty() ? 200 : 503,
        "text/plain; charset=utf-8",
        Health.describe(reasons));
  }

  static void answer(HttpExchange exchange, int status, String type, String text)
      throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("Content-Type", type);
      if (exchange.getRequestMethod().equals("HEAD")) {
        exchange.sendResponseHeaders(status, -1);
        return;
      }
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  public int port() {
    return server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
