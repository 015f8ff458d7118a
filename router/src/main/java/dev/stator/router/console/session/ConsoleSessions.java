package dev.stator.router.console.session;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleInput;
import dev.stator.router.security.auth.AuthenticationException;
import dev.stator.router.security.auth.AuthenticationException.Reason;
import dev.stator.router.security.auth.SignedRequest;
import dev.stator.router.security.identity.Credential;
import dev.stator.router.security.identity.CredentialLookup;
import dev.stator.router.security.identity.Identity;
import dev.stator.router.security.identity.IdentityDirectory;
import dev.stator.router.security.identity.SessionClaims;
import dev.stator.router.security.identity.entity.Entity;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.runtime.security.MasterKey;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * Signs users in and out, and identifies them by their cookie. Only sign-outs are stored. Every
 * call looks up the access key or role again, so revoking either ends the session. Thread-safe.
 */
public final class ConsoleSessions {
  /** As in the AWS console. */
  public static final Duration LIFETIME = Duration.ofHours(12);

  public static final String TLS_REQUIRED =
      "Sign-in needs HTTPS. Open the console with https://. If a proxy terminates TLS, it must set"
          + " X-Forwarded-Proto, and its address must be in the router's --trusted-proxies.";

  /** Browsers drop a larger cookie. */
  private static final int COOKIE_BYTES_MAX = 4096;

  /** The user that the calling tab shows. Another tab can have replaced the cookie. */
  private static final String SHOWN_USER_HEADER = "x-stator-user";

  private final IdentityDirectory identities;
  private final SignOutStore signOuts;
  private final SessionCookie cookie;
  private final InstantSource clock;

  /** A signed-in user or role session, with its current policies. */
  public record User(String accessKeyId, Identity identity) {}

  /** A new session, and the Set-Cookie header for it. */
  public record SignedIn(User user, String setCookie) {}

  public ConsoleSessions(IdentityDirectory identities, MasterKey masterKey, InstantSource clock) {
    this.identities = identities;
    this.signOuts = new SignOutStore(identities.store(), clock);
    this.cookie = new SessionCookie(masterKey);
    this.clock = clock;
  }

  /**
   * Checks an access key and its secret, and ends the session that the new cookie replaces.
   *
   * @throws AuthenticationException if they are wrong, or were sent without TLS
   */
  public SignedIn signIn(SignedRequest request, ConsoleInput body) {
    var accessKeyId = body.text("accessKeyId").strip();
    var token = body.text("sessionToken", "").strip();
    requireTls(request, accessKeyId);
    var identity = verify(accessKeyId, body.text("secretAccessKey").strip(), token);
    var role = token.isEmpty() ? null : identities.claims(accessKeyId, token);
    var now = clock.instant();
    var endsAt = now.plus(LIFETIME);
    if (role != null && role.expiresAt().isBefore(endsAt)) {
      endsAt = role.expiresAt();
    }
    var owner = owner(accessKeyId, role);
    if (owner == null) {
      throw wrongCredentials(Reason.UNKNOWN_KEY, accessKeyId);
    }
    var _ = signOut(request); // A sign-in must also work while the control plane is down.
    var content =
        new SessionCookie.Content(
            signOuts.newId(owner), sessionKeyId(accessKeyId), accessKeyId, endsAt, role);
    var header = cookie.set(content, now);
    if (header.length() > COOKIE_BYTES_MAX) {
      throw ConsoleException.invalid(
          "The session's policies are too large for a cookie. Assume the role with smaller session policies.");
    }
    return new SignedIn(new User(accessKeyId, identity), header);
  }

  private Identity verify(String accessKeyId, String secret, String token) {
    return switch (identities.find(accessKeyId, token)) {
      case Credential credential when isEqual(credential.secret(), secret) -> credential.identity();
      case Credential _ -> throw wrongCredentials(Reason.WRONG_SECRET, accessKeyId);
      case CredentialLookup.Failure failure ->
          throw switch (failure) {
            case UNKNOWN -> wrongCredentials(Reason.UNKNOWN_KEY, accessKeyId);
            case EXPIRED ->
                new AuthenticationException(
                    Reason.EXPIRED_TOKEN,
                    ErrorCode.EXPIRED_TOKEN,
                    "The session token has expired. Assume the role again.",
                    accessKeyId);
            case UNAVAILABLE ->
                AuthenticationException.of(CredentialLookup.Failure.UNAVAILABLE, accessKeyId);
          };
    };
  }

  /**
   * Returns the user of a request's cookie.
   *
   * @throws AuthenticationException if there is no session, or it has ended
   */
  public User authenticate(SignedRequest request) {
    requireTls(request, null);
    var value = cookie.find(request.headerValues("cookie"));
    if (value == null) {
      throw new AuthenticationException(
          Reason.MISSING, ErrorCode.MISSING_AUTHENTICATION_TOKEN, "Sign in to continue.", null);
    }
    var content = cookie.open(value);
    if (content == null) {
      throw ended(Reason.MALFORMED, ErrorCode.UNRECOGNIZED_CLIENT, null);
    }
    var accessKeyId = content.accessKeyId();
    if (!clock.instant().isBefore(content.endsAt())) {
      throw ended(Reason.EXPIRED_TOKEN, ErrorCode.EXPIRED_TOKEN, accessKeyId);
    }
    var identity = identities.findIdentity(accessKeyId, content.role());
    if (!sessionKeyId(accessKeyId).equals(content.sessionKeyId()) || identity == null) {
      throw ended(Reason.UNKNOWN_KEY, ErrorCode.UNRECOGNIZED_CLIENT, accessKeyId);
    }
    var owner = owner(accessKeyId, content.role());
    if (owner == null || signOuts.contains(owner, content.id())) {
      throw ended(Reason.EXPIRED_TOKEN, ErrorCode.EXPIRED_TOKEN, accessKeyId);
    }
    var shown = request.header(SHOWN_USER_HEADER);
    if (shown != null && !shown.equals(identity.arn())) {
      throw new AuthenticationException(
          Reason.MALFORMED,
          ErrorCode.UNRECOGNIZED_CLIENT,
          "This browser is now signed in as another user. Reload the page.",
          accessKeyId);
    }
    return new User(accessKeyId, identity);
  }

  /**
   * Ends the session of a request's cookie at every router, also if its access key is inactive.
   *
   * @return why the session could not be ended, or null if it has ended or there is none
   */
  public @Nullable String signOut(SignedRequest request) {
    var value = cookie.find(request.headerValues("cookie"));
    var content = value == null ? null : cookie.open(value);
    if (content == null || !clock.instant().isBefore(content.endsAt())) {
      return null;
    }
    if (identities.sessionKeyId() == null) {
      return "This router cannot read the cluster's identities.";
    }
    var owner = owner(content.accessKeyId(), content.role());
    if (owner == null) {
      return null;
    }
    if (!signOuts.isSupported()) {
      return "The cluster stores sign-outs only after 'stator upgrade finalize'.";
    }
    try {
      signOuts.add(owner, content.id());
      return null;
    } catch (ControlPlaneUnavailableException e) {
      return "The control plane cannot be reached.";
    } catch (RequestException e) {
      return e.text();
    }
  }

  /** Returns the role or user of a session, or null if the role or access key was deleted. */
  private @Nullable Entity owner(String accessKeyId, @Nullable SessionClaims role) {
    var image = identities.store().image();
    return role == null ? image.findOwner(accessKeyId) : image.findById(role.roleId());
  }

  /** Returns the Set-Cookie header that deletes the cookie. */
  public String deleteCookie() {
    return cookie.delete();
  }

  private String sessionKeyId(String accessKeyId) {
    var id = identities.sessionKeyId();
    if (id == null) {
      throw AuthenticationException.of(CredentialLookup.Failure.UNAVAILABLE, accessKeyId);
    }
    return id;
  }

  private static void requireTls(SignedRequest request, @Nullable String accessKeyId) {
    if (!request.origin().tls()) {
      throw new AuthenticationException(
          Reason.TLS_REQUIRED, ErrorCode.ACCESS_DENIED, TLS_REQUIRED, accessKeyId);
    }
  }

  /** Compares in constant time. */
  private static boolean isEqual(String expected, String given) {
    return MessageDigest.isEqual(
        expected.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
  }

  /** The message does not reveal whether the key exists. */
  private static AuthenticationException wrongCredentials(Reason reason, String accessKeyId) {
    return new AuthenticationException(
        reason,
        ErrorCode.UNRECOGNIZED_CLIENT,
        "The credentials are wrong, or the access key is inactive. Temporary credentials also need"
            + " their session token.",
        accessKeyId);
  }

  private static AuthenticationException ended(
      Reason reason, ErrorCode code, @Nullable String accessKeyId) {
    return new AuthenticationException(
        reason, code, "Your session has ended. Sign in again.", accessKeyId);
  }
}
