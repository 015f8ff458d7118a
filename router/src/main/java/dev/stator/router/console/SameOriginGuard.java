package dev.stator.router.console;

import dev.stator.router.security.auth.SignedRequest;
import dev.stator.runtime.net.Hosts;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Refuses calls that do not come from the console's own page, whatever {@code --cors} allows.
 *
 * <p>A script of another origin cannot add the custom header without a preflight, which is always
 * refused. Origin and Sec-Fetch-Site are checked too, in case a proxy answers preflights.
 */
final class SameOriginGuard {
  private static final int QUOTED_CHARS_MAX = 260;

  private final AllowedHosts hosts;

  SameOriginGuard(AllowedHosts hosts) {
    this.hosts = hosts;
  }

  /** Returns why a call is refused, or null if it is accepted. */
  @Nullable String refusal(SignedRequest request) {
    var host = request.headerValues("host").getFirst();
    if (!hosts.allows(host)) {
      return "The console is not served under the name '%s'. Add that name to the router's --console-hosts setting, or use the router's IP address."
          .formatted(shortened(Hosts.withoutPort(host)));
    }
    if (!request.method().equals("POST") || !"1".equals(request.header(ConsoleApi.HEADER))) {
      return "A call of the console must be a POST with the header X-Stator-Console: 1.";
    }
    var site = request.header("sec-fetch-site");
    if (site != null && !site.equals("same-origin")) {
      return "The console accepts calls only from its own pages.";
    }
    var origin = request.header("origin");
    if (origin != null && !isOwnOrigin(origin, host, request.origin().tls())) {
      return "The console at '%s' accepts no calls from '%s'. A proxy must pass on the Host header with its port, or set X-Forwarded-Host and be in --trusted-proxies."
          .formatted(shortened(host), shortened(origin));
    }
    return null;
  }

  /** Without TLS here, the browser may still have used it, through a proxy that does not say so. */
  private static boolean isOwnOrigin(String origin, String host, boolean tls) {
    return origin.equals(origin("https", host, ":443"))
        || (!tls && origin.equals(origin("http", host, ":80")));
  }

  /** Browsers omit the scheme's default port. */
  private static String origin(String scheme, String host, String defaultPort) {
    int end = host.length() - (host.endsWith(defaultPort) ? defaultPort.length() : 0);
    return scheme + "://" + host.substring(0, end).toLowerCase(Locale.ROOT);
  }

  private static String shortened(String text) {
    return text.substring(0, Math.min(text.length(), QUOTED_CHARS_MAX));
  }
}
