package dev.stator.router.dax;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.dax.cbor.CborReader;
import dev.stator.router.security.auth.AuthenticationException;
import dev.stator.router.security.auth.AuthenticationException.Reason;
import dev.stator.router.security.auth.Authenticator;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.auth.RequestAudit;
import dev.stator.router.security.auth.RequestOrigin;
import dev.stator.router.security.auth.SignedRequest;
import dev.stator.router.security.identity.Credential;
import dev.stator.router.security.identity.CredentialLookup;
import dev.stator.router.security.identity.Credentials;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * The caller on one connection. Belongs to the connection's thread.
 *
 * <p>A client authorizes a connection once every few minutes, and gets no reply. A failure is kept
 * and reported to the calls that follow. Each call looks up the key again, so revoked keys, expired
 * sessions and changed policies take effect as quickly as on the API port.
 */
final class ConnectionIdentity {
  /** Clients sign again before this has passed. */
  static final Duration LIFETIME = Duration.ofMinutes(5);

  private static final int USER_AGENT_CHARS_MAX = 512;

  private final Authenticator authenticator;
  private final @Nullable Credentials credentials;
  private final InstantSource clock;
  private RequestOrigin origin;
  private @Nullable Authorized authorized;
  private @Nullable AuthenticationException failure;

  private record Authorized(Principal principal, ConnectionSignature signature, long atMillis) {}

  /** The caller of one call. */
  record Caller(Principal principal, SignedRequest signature) {}

  /**
   * @param credentials null on an open cluster
   */
  ConnectionIdentity(
      Authenticator authenticator,
      @Nullable Credentials credentials,
      InstantSource clock,
      RequestOrigin origin) {
    this.authenticator = authenticator;
    this.credentials = credentials;
    this.clock = clock;
    this.origin = origin;
  }

  RequestOrigin origin() {
    return origin;
  }

  /** Whether a signature has been accepted, so that the router may spend memory on large calls. */
  boolean isAuthorized() {
    return authorized != null && !hasExpired(authorized);
  }

  /** Whether signing again could help: no signature has been rejected for what it is. */
  boolean mayRetry() {
    return failure == null || failure.reason() == Reason.UNAVAILABLE;
  }

  /** Replaces the caller, given the arguments of AuthorizeConnection. */
  void authorize(CborReader in) {
    authorized = null;
    var accessKeyId = in.text();
    var signature = in.text();
    var stringToSign = in.bytes().utf8();
    var sessionToken = in.skipNull() ? null : in.text();
    var agent = in.skipNull() ? null : in.text();
    if (agent != null && agent.length() > USER_AGENT_CHARS_MAX) {
      agent = agent.substring(0, USER_AGENT_CHARS_MAX);
    }
    origin = new RequestOrigin(origin.sourceIp(), origin.tls(), agent);
    for (var request :
        ConnectionSignature.candidates(
            accessKeyId, signature, stringToSign, sessionToken, origin)) {
      failure = verify(request);
      if (failure == null || failure.reason() != Reason.WRONG_SIGNATURE) {
        return;
      }
    }
  }

  private @Nullable AuthenticationException verify(ConnectionSignature request) {
    if (credentials != null && !origin.tls()) {
      return null; // Each call reports the missing TLS.
    }
    try {
      var principal = authenticator.authenticate(request, ConnectionSignature.SERVICE);
      authorized = new Authorized(principal, request, clock.millis());
      return null;
    } catch (AuthenticationException e) {
      return e;
    } catch (RequestException e) {
      return new AuthenticationException(Reason.MALFORMED, e.code(), e.text(), null);
    }
  }

  /**
   * Returns the caller of the next call.
   *
   * @throws AuthenticationException if the connection is not authorized, or no longer
   */
  Caller caller() {
    var current = authorized;
    if (current == null) {
      throw unauthorized();
    }
    var signer = current.principal;
    if (hasExpired(current)) {
      throw new AuthenticationException(
          Reason.EXPIRED_TOKEN,
          ErrorCode.EXPIRED_TOKEN,
          "The authorization of this connection has expired. Authorize it again.",
          signer.accessKeyId());
    }
    if (credentials == null) {
      return new Caller(inNamespace(signer), current.signature);
    }
    return switch (credentials.find(signer.accessKeyId(), current.signature.sessionToken())) {
      case CredentialLookup.Failure lost ->
          throw AuthenticationException.of(lost, signer.accessKeyId());
      case Credential credential ->
          new Caller(
              new Principal(
                  signer.account(),
                  signer.accessKeyId(),
                  signer.region(),
                  signer.signingRegion(),
                  credential.identity(),
                  origin,
                  new RequestAudit()),
              current.signature);
    };
  }

  /** Waits for a reset. The connection can also be older than the server's namespaces. */
  private Principal inNamespace(Principal signer) {
    var namespaces = authenticator.namespaces();
    if (namespaces == null) {
      return signer;
    }
    try {
      return namespaces.caller(signer.accessKeyId(), signer.region(), signer.signingRegion());
    } catch (RequestException e) {
      throw new AuthenticationException(
          Reason.UNAVAILABLE, e.code(), e.text(), signer.accessKeyId());
    }
  }

  private boolean hasExpired(Authorized current) {
    return Math.abs(clock.millis() - current.atMillis) > LIFETIME.toMillis();
  }

  private AuthenticationException unauthorized() {
    if (credentials != null && !origin.tls()) {
      failure =
          new AuthenticationException(
              Reason.TLS_REQUIRED,
              ErrorCode.ACCESS_DENIED,
              "This port requires TLS. Use a daxs:// endpoint.",
              null);
    }
    return failure != null
        ? failure
        : new AuthenticationException(
            Reason.MISSING,
            ErrorCode.MISSING_AUTHENTICATION_TOKEN,
            "The connection has not been authorized.",
            null);
  }
}
