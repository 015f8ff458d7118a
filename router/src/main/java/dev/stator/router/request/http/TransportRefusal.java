package dev.stator.router.request.http;

import dev.stator.runtime.security.connection.ThrottledWarning;
import io.helidon.http.DirectHandler;
import io.helidon.http.ServerResponseHeaders;
import io.helidon.http.Status;
import io.helidon.webserver.http.DirectHandlers;
import org.slf4j.LoggerFactory;

/**
 * Answers input that is not valid HTTP or is truncated. That is always the client's fault, so it is
 * neither counted as a server error nor logged. Helidon also passes an {@link Error} of the server
 * here, which is logged.
 */
final class TransportRefusal implements DirectHandler {
  private static final ThrottledWarning SERVER_FAULT =
      new ThrottledWarning(LoggerFactory.getLogger(TransportRefusal.class));

  private TransportRefusal() {}

  /** The handlers for all requests that the web server itself rejects. */
  static DirectHandlers handlers() {
    var refusal = new TransportRefusal();
    return DirectHandlers.builder()
        .addHandler(EventType.INTERNAL_ERROR, refusal)
        .addHandler(EventType.BAD_REQUEST, refusal)
        .addHandler(EventType.OTHER, refusal)
        .build();
  }

  @Override
  public TransportResponse handle(
      TransportRequest request,
      EventType type,
      Status status,
      ServerResponseHeaders headers,
      Throwable cause,
      System.Logger log) {
    for (var each = cause; each != null; each = each.getCause()) {
      if (each instanceof Error) {
        SERVER_FAULT.warn("Cannot read a request. If this repeats, restart the router: " + each);
        break;
      }
    }
    return handle(request, type, status, headers, "");
  }

  @Override
  public TransportResponse handle(
      TransportRequest request,
      EventType type,
      Status status,
      ServerResponseHeaders headers,
      String message) {
    return TransportResponse.builder()
        .status(status.code() >= 500 ? Status.BAD_REQUEST_400 : status)
        .headers(headers)
        .keepAlive(false)
        .build();
  }
}
