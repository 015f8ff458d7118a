package dev.stator.runtime.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/**
 * Shortens the descriptions of errors, which can quote a caller's text. A description is sent as a
 * header, and a client accepts 8 KiB of headers. With more, it gets no status, and so cannot tell
 * that the call was refused.
 */
final class StatusLimit implements ServerInterceptor {
  private static final int ENCODED_BYTES_MAX = 6_000;

  /** A character has up to three bytes in UTF-8, each of which is percent-encoded. */
  private static final int ESCAPED_CHAR_BYTES = 9;

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return next.startCall(
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            super.close(shortened(status), trailers);
          }
        },
        headers);
  }

  private static Status shortened(Status status) {
    var text = status.getDescription();
    if (text == null) {
      return status;
    }
    int bytes = 0;
    for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
      int next = text.codePointAt(i);
      boolean plain = next >= ' ' && next < '~' && next != '%';
      bytes += plain ? 1 : ESCAPED_CHAR_BYTES * Character.charCount(next);
      if (bytes > ENCODED_BYTES_MAX) {
        return status.withDescription(text.substring(0, i) + "...");
      }
    }
    return status;
  }
}
