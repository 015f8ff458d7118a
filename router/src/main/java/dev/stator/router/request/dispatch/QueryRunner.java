package dev.stator.router.request.dispatch;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.security.audit.AuditedOperation;
import dev.stator.router.security.audit.RequestAuditor;
import dev.stator.router.security.auth.AuthenticationException;
import dev.stator.router.security.auth.Authenticator;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.iam.IamApi;
import dev.stator.router.security.iam.QueryReply;
import dev.stator.router.security.iam.QueryRequest;
import dev.stator.router.security.identity.entity.IamException;
import dev.stator.router.security.webidentity.WebIdentityVerifier;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Authenticates and audits requests in the AWS Query protocol (IAM and STS). Thread-safe. */
public final class QueryRunner {
  /** Fits the largest web identity token and session policy. */
  private static final int UNSIGNED_BODY_BYTES_MAX = 32 << 10;

  private final Authenticator authenticator;
  private final IamApi api;
  private final @Nullable RequestAuditor auditor;
  private final @Nullable WebIdentityVerifier tokens;

  /**
   * @param auditor null on an open router
   * @param tokens null on an open router
   */
  public QueryRunner(
      Authenticator authenticator,
      IamApi api,
      @Nullable RequestAuditor auditor,
      @Nullable WebIdentityVerifier tokens) {
    this.authenticator = authenticator;
    this.api = api;
    this.auditor = auditor;
    this.tokens = tokens;
  }

  /**
   * An open router takes only requests that are signed for IAM or STS, or have a web identity
   * token.
   */
  public boolean accepts(ApiRequest request) {
    try {
      return authenticator.verifies()
          || isSignedFor("iam", request)
          || isSignedFor("sts", request)
          || unsignedWebIdentityQuery(request) != null;
    } catch (RequestException e) {
      return true; // The body cannot be read, so run() returns an error.
    }
  }

  /** Runs a request and returns its response. */
  public QueryReply run(ApiRequest request) {
    try {
      return authenticateAndRun(request);
    } catch (RequestException e) {
      return QueryReply.error(QueryRequest.parse(new byte[0]), e, request.requestId());
    }
  }

  private QueryReply authenticateAndRun(ApiRequest request) {
    var unsigned = unsignedWebIdentityQuery(request);
    if (unsigned != null) {
      return runWithToken(request, unsigned);
    }
    // The body names the service too, but it is not parsed before the signature is verified.
    var service = isSignedFor("sts", request) ? "sts" : "iam";
    Principal principal;
    try {
      principal = authenticator.authenticate(request, service);
    } catch (AuthenticationException e) {
      return reject(request, parse(request, request.bodyIfSmall()), e);
    }
    var query = parse(request, request.body());
    if (!query.signingName().equals(service)) {
      var failure =
          new AuthenticationException(
              AuthenticationException.Reason.MALFORMED,
              ErrorCode.INVALID_SIGNATURE,
              "Credential should be scoped to correct service: '" + query.signingName() + "'. ",
              principal.accessKeyId());
      return reject(request, query, failure);
    }
    return query.usesWebIdentity()
        ? runWithToken(request, query)
        : runAs(principal, query, request.requestId());
  }

  private static @Nullable QueryRequest unsignedWebIdentityQuery(ApiRequest request) {
    if (credential(request) != null) {
      return null;
    }
    var query = parse(request, request.bodyIfAtMost(UNSIGNED_BODY_BYTES_MAX));
    return query.usesWebIdentity() ? query : null;
  }

  /** Only the token identifies the caller, even if the request is also signed. */
  private QueryReply runWithToken(ApiRequest request, QueryRequest query) {
    var requestId = request.requestId();
    if (tokens == null || auditor == null) {
      return QueryReply.error(query, IamApi.needsSecureCluster(query.action()), requestId);
    }
    if (!request.origin().tls()) { // Unlike a signature, a token can be reused for other requests.
      var failure =
          new AuthenticationException(
              AuthenticationException.Reason.TLS_REQUIRED,
              ErrorCode.ACCESS_DENIED,
              "A web identity token requires HTTPS. If a proxy terminates TLS, it must set"
                  + " X-Forwarded-Proto, and its address must be in the router's --trusted-proxies.",
              null);
      return reject(request, query, failure);
    }
    Principal principal;
    try {
      principal = tokens.authenticate(query.webIdentityToken(), request.origin());
    } catch (IamException e) {
      auditor.rejectedToken(audited(query), request.origin(), requestId, e.error());
      return QueryReply.error(query, e, requestId);
    }
    return runAs(principal, query, requestId);
  }

  /** Runs and audits a request of a caller who is already authenticated. */
  public QueryReply runAs(Principal principal, QueryRequest query, String requestId) {
    var reply = api.run(query, principal, requestId);
    if (auditor != null) {
      auditor.completed(
          audited(query), principal, requestId, reply.httpStatus(), reply.errorCode());
    }
    return reply;
  }

  private QueryReply reject(
      ApiRequest request, QueryRequest query, AuthenticationException failure) {
    if (auditor != null) {
      auditor.rejected(audited(query), request.origin(), request.requestId(), failure);
    }
    return QueryReply.error(query, failure.error(), request.requestId());
  }

  private static boolean isSignedFor(String service, ApiRequest request) {
    var credential = credential(request);
    return credential != null && credential.contains("/" + service + "/aws4_request");
  }

  private static @Nullable String credential(ApiRequest request) {
    var header = request.header("authorization");
    return header != null ? header : request.query("X-Amz-Credential");
  }

  private static QueryRequest parse(ApiRequest request, byte[] body) {
    return QueryRequest.parse(
        request.method().equals("POST")
            ? body
            : request.rawQuery().getBytes(StandardCharsets.ISO_8859_1));
  }

  private static AuditedOperation audited(QueryRequest query) {
    return AuditedOperation.control(query.signingName(), query.action());
  }
}
