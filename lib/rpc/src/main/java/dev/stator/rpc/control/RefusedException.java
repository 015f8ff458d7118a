package dev.stator.rpc.control;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** The control plane refused a request. The message is written for the operator. */
public sealed class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public RefusedException(String message) {
    super(message);
  }

  /**
   * The control plane refused a change that would let one zone stop a partition or the control
   * plane. The request succeeds if the operator repeats it and accepts that risk.
   */
  public static final class ZoneRiskException extends RefusedException {
    private static final long serialVersionUID = 1L;
    private static final Metadata.Key<String> TRAILER =
        Metadata.Key.of("stator-zone-risk", Metadata.ASCII_STRING_MARSHALLER);

    public ZoneRiskException(String message) {
      super(message);
    }

    /** Returns the gRPC error. An earlier release reads it as any other refusal. */
    public StatusRuntimeException toStatus() {
      var trailers = new Metadata();
      trailers.put(TRAILER, "true");
      return Status.FAILED_PRECONDITION.withDescription(getMessage()).asRuntimeException(trailers);
    }

    static boolean isCauseOf(StatusRuntimeException error) {
      var trailers = error.getTrailers();
      return trailers != null && trailers.containsKey(TRAILER);
    }
  }
}
