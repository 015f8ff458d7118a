package dev.stator.router.request.routing.exchange;

import dev.stator.runtime.diagnostics.SystemError;
import java.net.ConnectException;

/** A node could not be reached, or the connection broke before it answered. */
public final class ExchangeFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean connectionRefused;
  private final boolean unsent;

  public ExchangeFailedException(String address, String why) {
    this(address, why, false);
  }

  public ExchangeFailedException(String address, String why, boolean connectionRefused) {
    this("The exchange with " + address + " failed: " + why, connectionRefused, connectionRefused);
  }

  private ExchangeFailedException(String message, boolean connectionRefused, boolean unsent) {
    super(message, null, false, false);
    this.connectionRefused = connectionRefused;
    this.unsent = unsent;
  }

  /** Returns this failure for a call that was still queued. */
  ExchangeFailedException beforeSending() {
    return new ExchangeFailedException(String.valueOf(getMessage()), connectionRefused, true);
  }

  /** Whether the node cannot have received the call. */
  public boolean unsent() {
    return unsent;
  }

  /** Returns the exception for the error that ended a gRPC stream. */
  static ExchangeFailedException of(String address, Throwable error) {
    // A connect timeout is a ConnectException too, but does not show that the process has exited.
    boolean refused =
        error.getCause() instanceof ConnectException cause
            && SystemError.CONNECTION_REFUSED.isCauseOf(cause);
    return new ExchangeFailedException(address, String.valueOf(error.getMessage()), refused);
  }

  /** Whether no process listens at the address, so that the call was not sent. */
  public boolean connectionRefused() {
    return connectionRefused;
  }
}
