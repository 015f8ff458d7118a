package dev.stator.router.request.http;

import dev.stator.model.error.ErrorCode;
import dev.stator.router.console.AllowedHosts;
import dev.stator.router.console.ConsoleApi;
import dev.stator.router.request.dispatch.PageGuard;
import dev.stator.router.request.dispatch.QueryRunner;
import dev.stator.router.security.audit.AuditedOperation;
import dev.stator.router.security.audit.RequestAuditor;
import dev.stator.router.security.auth.AuthenticationException;
import dev.stator.router.security.origin.OriginRules;
import dev.stator.runtime.net.Browsers;
import dev.stator.runtime.net.Hosts;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rules for who may use the endpoint, apart from the checks of each operation.
 *
 * @param hosts the router's own names, under which an open router answers a browser's GET
 * @param queries null if IAM and STS are not served
 * @param secure null on an open router
 * @param console null if the console is turned off
 */
public record HttpAccess(
    OriginRules origins,
    AllowedHosts hosts,
    @Nullable QueryRunner queries,
    @Nullable Secure secure,
    @Nullable ConsoleApi console) {
  public static final HttpAccess OPEN = new HttpAccess(OriginRules.DEFAULT, null, null);

  private static final AuditedOperation CROSS_ORIGIN =
      new AuditedOperation("stator", "CrossOriginRequest", AuditedOperation.Kind.PAGE);

  /** The parts that only a secure router has. */
  public record Secure(PageGuard pages, RequestAuditor auditor) {}

  /** Creates the rules of an endpoint without the console. */
  public HttpAccess(OriginRules origins, @Nullable QueryRunner queries, @Nullable Secure secure) {
    this(origins, new AllowedHosts(List::of), queries, secure, null);
  }

  public HttpAccess withConsole(ConsoleApi api) {
    return new HttpAccess(origins, hosts, queries, secure, api);
  }

  public HttpAccess withHosts(AllowedHosts own) {
    return new HttpAccess(origins, own, queries, secure, console);
  }

  /**
   * Returns why a request may come from another site's page after DNS rebinding, or null. Only GET
   * and HEAD lack the page's Origin then; see {@link Browsers}. A secure router needs no check,
   * because the page has no credentials.
   */
  @Nullable String hostRefusal(HttpRequest request) {
    if (secure != null
        || !request.isGetOrHead()
        || request.has("origin")
        || !Browsers.sent(request::header)) {
      return null;
    }
    var host = request.clientHost().toLowerCase(Locale.ROOT);
    if (hosts.allows(host)
        || origins.cors().allows("http://" + host, /* secure= */ false)
        || origins.cors().allows("https://" + host, /* secure= */ false)) {
      return null;
    }
    return "Browsers cannot use this server under the name '%s'. Add that name to the router's --console-hosts setting, or use an IP address or localhost."
        .formatted(Browsers.quotable(Hosts.withoutPort(host)));
  }

  /**
   * Returns the Access-Control-Allow-Origin for an origin, or null if its requests are refused.
   *
   * <p>Only a secure router trusts its own origin. Without TLS, any site can point its name at the
   * router's address, and its scripts then have that origin.
   */
  @Nullable String allowOrigin(String origin, HttpRequest request) {
    var allowed = origins.cors();
    if (allowed.allowsAny()) {
      return "*";
    }
    boolean own = secure != null && origin.equalsIgnoreCase("https://" + request.clientHost());
    return own || allowed.allows(origin, secure != null) ? origin : null;
  }

  /** Audits a request that is refused because of its origin, and returns the message for it. */
  String refuseOrigin(HttpRequest request) {
    var origin = Browsers.quotable(Objects.requireNonNullElse(request.header("origin"), ""));
    var message =
        origin.equals("null")
            ? "Pages without an origin, such as local files, are not allowed. Serve the page from a web server, whose origin --cors can list."
            : "The origin '%s' is not allowed. Add it to the router's --cors setting."
                .formatted(origin);
    if (secure != null) {
      var failure =
          new AuthenticationException(
              AuthenticationException.Reason.ORIGIN_NOT_ALLOWED,
              ErrorCode.ACCESS_DENIED,
              message,
              null);
      secure.auditor().rejected(CROSS_ORIGIN, request.origin(), request.requestId(), failure);
    }
    return message;
  }
}
