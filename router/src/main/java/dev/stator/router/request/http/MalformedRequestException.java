package dev.stator.router.request.http;

import io.netty.handler.codec.http.TooLongHttpLineException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The client has sent something that is not valid HTTP, so the connection cannot continue. */
final class MalformedRequestException extends IOException {
  private static final long serialVersionUID = 1L;

  MalformedRequestException(String reason) {
    super(reason);
  }

  MalformedRequestException(@Nullable Throwable cause) {
    super(cause);
  }

  /** Returns the status of the response to a request whose line or headers are invalid. */
  int status() {
    return getCause() instanceof TooLongHttpLineException ? 414 : 400;
  }
}
