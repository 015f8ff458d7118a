package dev.stator.router.request.dispatch;

import dev.stator.model.error.RequestException;
import dev.stator.router.security.auth.SignedRequest;
import dev.stator.router.support.memory.RequestMemory;

/** An HTTP request to the DynamoDB API. */
public interface ApiRequest extends SignedRequest {
  /** Returns the memory of this request, which is released after the response is written. */
  RequestMemory memory();

  /** Returns the ID that the response carries. */
  String requestId();

  /**
   * Returns the decompressed body.
   *
   * @throws RequestException if it cannot be read or is too large, or if there is no memory for it
   */
  byte[] body();

  /** Whether the client has closed its side of the connection. Call it after {@link #body}. */
  default boolean isClosedByClient() {
    return false;
  }

  /** Asks for the connection to be closed without a response. Only the lab's faults do this. */
  default void dropConnection() {}

  /**
   * Returns the body if it is uncompressed and declared to be under 1,000 bytes, and otherwise no
   * bytes. No more than this is examined for a caller that is not authenticated, except to find a
   * web identity token.
   */
  default byte[] bodyIfSmall() {
    return bodyIfAtMost(999);
  }

  /** Returns the body if it is uncompressed and declared to fit, and otherwise no bytes. */
  default byte[] bodyIfAtMost(int bytesMax) {
    var length = header("content-length");
    return length != null
            && length.matches("[0-9]{1,9}")
            && Integer.parseInt(length) <= bytesMax
            && header("content-encoding") == null
        ? body()
        : new byte[0];
  }
}
