package dev.stator.model.error;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a request while it is parsed or compiled. It is caught in one place, outside the
 * operations.
 */
public final class RequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final transient List<ThrottlingReason> throttlingReasons;
  private final OverloadCause overloadCause;
  private final boolean emptyKeyValue;

  public RequestException(ErrorCode code, String message) {
    this(code, message, List.of());
  }

  public RequestException(
      ErrorCode code, String message, List<ThrottlingReason> throttlingReasons) {
    this(code, message, throttlingReasons, OverloadCause.NODE_BUSY, /* emptyKeyValue= */ false);
  }

  private RequestException(
      ErrorCode code,
      String message,
      List<ThrottlingReason> throttlingReasons,
      OverloadCause overloadCause,
      boolean emptyKeyValue) {
    super(ErrorMessage.of(message), null, false, false);
    this.code = code;
    this.throttlingReasons = List.copyOf(throttlingReasons);
    this.overloadCause = overloadCause;
    this.emptyKeyValue = emptyKeyValue;
  }

  /** Returns a throttling error that no capacity limit caused. */
  public static RequestException overloaded(OverloadCause cause, String message) {
    return new RequestException(
        ErrorCode.THROTTLING, message, List.of(), cause, /* emptyKeyValue= */ false);
  }

  public static RequestException validation(String message) {
    return new RequestException(ErrorCode.VALIDATION, message);
  }

  /** Returns a validation error about an empty value of a table key or index key. */
  public static RequestException emptyKeyValue(String message) {
    return new RequestException(
        ErrorCode.VALIDATION,
        message,
        List.of(),
        OverloadCause.NODE_BUSY,
        /* emptyKeyValue= */ true);
  }

  public boolean isEmptyKeyValue() {
    return emptyKeyValue;
  }

  public ErrorCode code() {
    return code;
  }

  /** Returns the capacity limits that the request exceeded; none for any other error. */
  public List<ThrottlingReason> throttlingReasons() {
    return throttlingReasons;
  }

  /** Returns this error, which also names the limits of another if both are about capacity. */
  public RequestException withReasonsOf(@Nullable RequestException other) {
    if (other == null || throttlingReasons.isEmpty()) {
      return this;
    }
    var both = Stream.concat(throttlingReasons.stream(), other.throttlingReasons.stream());
    return new RequestException(code, text(), both.distinct().toList());
  }

  /** Applies only to a throttling error without {@link #throttlingReasons}. */
  public OverloadCause overloadCause() {
    return overloadCause;
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
