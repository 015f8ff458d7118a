package dev.stator.router.console;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.fault.NamespaceAccounts;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.session.ConsoleSessions;
import dev.stator.router.request.dispatch.ApiRequest;
import dev.stator.router.security.access.Authorizer;
import dev.stator.router.security.audit.AuditedOperation;
import dev.stator.router.security.audit.RequestAuditor;
import dev.stator.router.security.auth.AuthenticationException;
import dev.stator.router.security.auth.AuthenticationException.Reason;
import dev.stator.router.security.auth.Namespaces;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.auth.RequestAudit;
import dev.stator.runtime.net.Hosts;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides who calls the console, and audits the calls.
 *
 * @param secure null on an open cluster, where nobody signs in and nothing is audited
 * @param namespaces supplies null unless the server has namespaces
 */
public record ConsoleAccess(
    String account,
    String region,
    AllowedHosts hosts,
    Authorizer authorizer,
    @Nullable Secure secure,
    Supplier<@Nullable Namespaces> namespaces) {
  private static final String OPEN_ACCESS_KEY_ID = "console";

  /** The console at {@code KEY.localhost} shows the namespace of that access key. */
  public static final String NAMESPACE_DOMAIN = ".localhost";

  /** Creates the access of a server without namespaces. */
  public ConsoleAccess(
      String account,
      String region,
      AllowedHosts hosts,
      Authorizer authorizer,
      @Nullable Secure secure) {
    this(account, region, hosts, authorizer, secure, () -> null);
  }

  /** The parts that only a secure router has. */
  public record Secure(ConsoleSessions sessions, RequestAuditor auditor) {}

  /** Returns how the audit log names a call. The name must not come from the request. */
  static AuditedOperation audited(String name, AuditedOperation.Kind kind) {
    return new AuditedOperation("stator", "console/" + name, kind);
  }

  /**
   * Returns the caller.
   *
   * @throws ConsoleException if the caller is not signed in, which is audited
   */
  Principal authenticate(AuditedOperation operation, ApiRequest request) {
    try {
      return caller(request);
    } catch (AuthenticationException e) {
      throw reject(operation, request, e, "NotSignedInException");
    }
  }

  /**
   * Reads the body of an authenticated caller, and then authenticates it again. A client can take
   * minutes to send a body, and its key can be revoked in that time.
   */
  Principal authenticateWithBody(AuditedOperation operation, ApiRequest request) {
    authenticate(operation, request);
    request.wireBody();
    return authenticate(operation, request);
  }

  /**
   * Returns the caller without auditing a failure.
   *
   * @throws AuthenticationException if the caller is not signed in
   */
  Principal caller(ApiRequest request) {
    var separate = namespaces.get();
    if (separate != null) {
      return separate.caller(namespaceKey(request), region, requestedRegion(request));
    }
    return secure == null
        ? new Principal(account, OPEN_ACCESS_KEY_ID, region, requestedRegion(request))
        : principal(secure.sessions().authenticate(request), request);
  }

  private static String namespaceKey(ApiRequest request) {
    String host = Hosts.withoutPort(Objects.requireNonNullElse(request.header("host"), ""));
    return host.endsWith(NAMESPACE_DOMAIN)
        ? host.substring(0, host.length() - NAMESPACE_DOMAIN.length())
        : NamespaceAccounts.DEFAULT_KEY;
  }

  Principal principal(ConsoleSessions.User user, ApiRequest request) {
    return new Principal(
        account,
        user.accessKeyId(),
        region,
        requestedRegion(request),
        user.identity(),
        request.origin(),
        new RequestAudit());
  }

  /** Like the region of a signature, this is an alias of the router's region. */
  private String requestedRegion(ApiRequest request) {
    var requested = request.header("x-stator-region");
    return requested == null || requested.isEmpty() ? region : requested;
  }

  /** Audits a failed authentication, and returns the error for it. */
  ConsoleException reject(
      AuditedOperation operation, ApiRequest request, AuthenticationException e, String type) {
    auditRejection(operation, request, e);
    return e.reason() == Reason.UNAVAILABLE
        ? ConsoleException.unavailable(e.error().text())
        : new ConsoleException(401, type, e.error().text());
  }

  /** Audits a call from another origin or host name, and returns the error for it. */
  ConsoleException rejectOrigin(ApiRequest request, String message) {
    auditRejection(
        audited("call", AuditedOperation.Kind.PAGE),
        request,
        new AuthenticationException(
            Reason.ORIGIN_NOT_ALLOWED, ErrorCode.ACCESS_DENIED, message, null));
    return new ConsoleException(403, "OriginNotAllowedException", message);
  }

  private void auditRejection(
      AuditedOperation operation, ApiRequest request, AuthenticationException failure) {
    if (secure != null) {
      secure.auditor().rejected(operation, request.origin(), request.requestId(), failure);
    }
  }

  /** Audits an authenticated call, and returns its response. */
  ConsoleResponse completed(
      AuditedOperation operation, Principal caller, ApiRequest request, ConsoleResponse response) {
    if (secure != null) {
      secure
          .auditor()
          .completed(
              operation, caller, request.requestId(), response.httpStatus(), response.error());
    }
    return response;
  }
}
