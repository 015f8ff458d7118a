package dev.stator.router.console.endpoint;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.ErrorMessage;

/** A failed console call. The user sees the message, so it should say what to do next. */
public final class ConsoleException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int httpStatus;
  private final String type;

  /**
   * @param type the error's name, for {@code __type} and the audit record
   */
  public ConsoleException(int httpStatus, String type, String message) {
    super(ErrorMessage.of(message), null, false, false);
    this.httpStatus = httpStatus;
    this.type = type;
  }

  public static ConsoleException of(ErrorCode code, String message) {
    return new ConsoleException(code.httpStatus(), code.wireName(), message);
  }

  /** The input is wrong. */
  public static ConsoleException invalid(String message) {
    return of(ErrorCode.VALIDATION, message);
  }

  public static ConsoleException tooLarge(int bytesMax) {
    return of(
        ErrorCode.REQUEST_TOO_LARGE,
        "The request is larger than " + (bytesMax >> 10) + " KiB. Send less at a time.");
  }

  public static ConsoleException notFound(String message) {
    return of(ErrorCode.RESOURCE_NOT_FOUND, message);
  }

  /** The input is valid, but the cluster's state does not allow the call. */
  public static ConsoleException refused(String message) {
    return new ConsoleException(409, "RefusedException", message);
  }

  /** A process that the call needs does not answer. */
  public static ConsoleException unavailable(String message) {
    return of(ErrorCode.SERVICE_UNAVAILABLE, message);
  }

  public int httpStatus() {
    return httpStatus;
  }

  public String type() {
    return type;
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
