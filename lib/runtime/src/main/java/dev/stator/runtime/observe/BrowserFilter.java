package dev.stator.runtime.observe;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import dev.stator.runtime.net.Browsers;
import dev.stator.runtime.net.Hosts;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps other sites' pages from the metrics port of an open process. See {@link Browsers}. */
final class BrowserFilter extends Filter {
  private final List<String> ownNames;

  BrowserFilter(List<String> ownNames) {
    this.ownNames = List.copyOf(ownNames);
  }

  @Override
  public void doFilter(HttpExchange exchange, Chain chain) throws IOException {
    String refusal = refusal(exchange.getRequestHeaders());
    if (refusal == null) {
      chain.doFilter(exchange);
    } else {
      ObservabilityServer.answer(exchange, 403, "text/plain; charset=utf-8", refusal);
    }
  }

  private @Nullable String refusal(Headers headers) {
    String origin = headers.getFirst("origin");
    if (origin != null && !Browsers.isLoopbackOrigin(origin)) {
      return "Web pages cannot use the metrics port. Add the page's origin to a router's --cors setting, and use its API port.\n";
    }
    String host = headers.getFirst("host");
    return host == null || !Browsers.sent(headers::getFirst) || isOwn(Hosts.withoutPort(host))
        ? null
        : "Browsers cannot use the metrics port under this name. Use an IP address, localhost or the server's --host.\n";
  }

  private boolean isOwn(String host) {
    return Hosts.literal(host) != null
        || Hosts.isLoopback(host)
        || ownNames.stream().anyMatch(host::equalsIgnoreCase);
  }

  @Override
  public String description() {
    return "Refuses the pages of other sites";
  }
}
