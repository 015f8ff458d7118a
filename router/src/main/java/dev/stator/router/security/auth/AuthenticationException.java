package dev.stator.router.security.auth;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.security.identity.CredentialLookup;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A request whose caller could not be identified. */
public final class AuthenticationException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final Pattern ACCESS_KEY_ID = Pattern.compile("A[KS]IA[A-Z0-9]{16}");

  /** The cause, as audit records and metrics report it. */
  public enum Reason {
    MISSING,
    MALFORMED,
    CLOCK_SKEW,
    UNKNOWN_KEY,
    EXPIRED_TOKEN,
    INVALID_IDENTITY_TOKEN,
    WRONG_SIGNATURE,
    WRONG_SECRET,
    TLS_REQUIRED,
    ORIGIN_NOT_ALLOWED,
    UNAVAILABLE;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final Reason reason;
  private final RequestException error;
  private final @Nullable String accessKeyId;

  public AuthenticationException(
      Reason reason, ErrorCode code, String message, @Nullable String accessKeyId) {
    super(reason.label(), null, false, false);
    this.reason = reason;
    this.error = new RequestException(code, message);
    this.accessKeyId = accessKeyId;
  }

  public static AuthenticationException of(CredentialLookup.Failure failure, String accessKeyId) {
    return switch (failure) {
      case UNKNOWN ->
          new AuthenticationException(
              Reason.UNKNOWN_KEY,
              ErrorCode.UNRECOGNIZED_CLIENT,
              "The security token included in the request is invalid.",
              accessKeyId);
      case EXPIRED ->
          new AuthenticationException(
              Reason.EXPIRED_TOKEN,
              ErrorCode.EXPIRED_TOKEN,
              "The security token included in the request is expired",
              accessKeyId);
      case UNAVAILABLE ->
          new AuthenticationException(
              Reason.UNAVAILABLE,
              ErrorCode.SERVICE_UNAVAILABLE,
              "The router cannot verify credentials now. Try again, or see the router's log.",
              accessKeyId);
    };
  }

  public Reason reason() {
    return reason;
  }

  /** Returns the error for the client. Its message can quote the request, so do not log it. */
  public RequestException error() {
    return error;
  }

  /**
   * Returns the access key ID that the caller claimed, or null if it does not have the form of one.
   * A misconfigured client can send its secret in that place.
   */
  public @Nullable String accessKeyId() {
    return accessKeyId != null && ACCESS_KEY_ID.matcher(accessKeyId).matches() ? accessKeyId : null;
  }
}
