package dev.stator.runtime.observe;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.stator.runtime.audit.AuditEvent;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.connection.PendingHandshakes;
import dev.stator.runtime.security.tls.HandshakeCounts;
import dev.stator.runtime.security.tls.TlsProtocols;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;

/** HTTPS on the metrics port. A client certificate is optional, because health checks have none. */
final class MetricsTls {
  static final String DENIAL =
      "/metrics needs a client certificate with the role monitor or admin.\n";

  private static final ScopedValue<PendingHandshakes.Pending> UNAUTHENTICATED =
      ScopedValue.newInstance();

  /** Empty during the later exchanges of a connection. */
  private static final ScopedValue<List<HandshakeCounts.Handshake>> HANDSHAKE =
      ScopedValue.newInstance();

  private final Security security;
  private final PendingHandshakes handshakes = new PendingHandshakes();

  MetricsTls(Security security) {
    this.security = security;
  }

  HttpsServer listen(InetSocketAddress address, int backlog) throws IOException {
    var server = HttpsServer.create(address, backlog);
    server.setHttpsConfigurator(
        new HttpsConfigurator(security.tls().context()) {
          @Override
          public void configure(HttpsParameters connection) {
            HANDSHAKE.get().add(security.tls().handshakes().begin(HandshakeCounts.Port.METRICS));
            var parameters = TlsProtocols.https();
            parameters.setWantClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    return server;
  }

  /**
   * Limits the number and duration of unauthenticated exchanges, including their handshakes. The
   * server does not expose their sockets, but an interrupt closes them.
   */
  Executor limited(Executor threadPerTask) {
    return exchange ->
        threadPerTask.execute(() -> {
          var handshake = new ArrayList<HandshakeCounts.Handshake>();
          try (var pending = handshakes.begin("", Thread.currentThread()::interrupt)) {
            ScopedValue.where(UNAUTHENTICATED, pending).where(HANDSHAKE, handshake).run(exchange);
          } finally {
            handshake.forEach(HandshakeCounts.Handshake::close);
          }
        });
  }

  /**
   * Counts a handshake at its connection's first request, because the server reports no other end.
   */
  static Filter handshakeCounter() {
    return Filter.beforeHandler(
        "Counts TLS handshakes",
        exchange ->
            HANDSHAKE
                .get()
                .forEach(each -> each.completed(((HttpsExchange) exchange).getSSLSession())));
  }

  /** Verifies the certificate for each request, because a scraper keeps its connection. */
  boolean mayReadMetrics(HttpExchange exchange) {
    AuditEvent.Builder denial;
    try {
      var peer = security.tls().verify(((HttpsExchange) exchange).getSSLSession());
      if (peer.role() == ProcessRole.MONITOR || peer.role() == ProcessRole.ADMIN) {
        UNAUTHENTICATED.get().close();
        return true;
      }
      denial =
          AuditEvent.builder(AuditEvent.Category.DENIED, "metrics", "ViewMetrics")
              .principal(peer.subject())
              .detail("role", peer.role().id())
              .error("PERMISSION_DENIED");
    } catch (SSLException e) {
      denial =
          AuditEvent.builder(AuditEvent.Category.UNAUTHENTICATED, "metrics", "ViewMetrics")
              .error("UNAUTHENTICATED");
    }
    String sourceIp = exchange.getRemoteAddress().getAddress().getHostAddress();
    security.audit().record(denial.sourceIp(sourceIp).tls(true).build());
    // A scraper with a renewed certificate presents it only on a new connection.
    exchange.getResponseHeaders().set("Connection", "close");
    return false;
  }
}
