package dev.stator.deploy.local;

import com.google.protobuf.Message;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.NodeCodec;
import dev.stator.testing.Await;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;

/**
 * A mutating request that a server has executed.
 *
 * @param port the server's
 */
record RecordedCall(
    MethodDescriptor<?, ?> method,
    Message request,
    int port,
    boolean fromControlPlane,
    long receivedNanos) {
  /** The control plane keeps a request ID for a minute. */
  private static final Duration REMEMBERED_AT_LEAST = Duration.ofSeconds(40);

  String name() {
    return InternalCalls.nameOf(method);
  }

  FencingToken token() {
    var field = request.getDescriptorForType().findFieldByName("token");
    return field != null
            && request.getField(field) instanceof dev.stator.proto.wire.FencingToken token
        ? NodeCodec.decode(token)
        : FencingToken.NONE;
  }

  /**
   * Whether the test has run so slowly that the control plane could take this for a new request.
   */
  boolean mayBeForgotten() {
    return request.getDescriptorForType().findFieldByName("request_id") != null
        && System.nanoTime() - receivedNanos > REMEMBERED_AT_LEAST.toNanos();
  }

  /** Sends the request again, and returns the first reply as text. */
  String send(Channel channel) throws StatusException, InterruptedException {
    return send(channel, method);
  }

  private <Q, R> String send(Channel channel, MethodDescriptor<Q, R> typed)
      throws StatusException, InterruptedException {
    var message = typed.parseRequest(request.toByteString().newInput());
    var options = CallOptions.DEFAULT.withDeadlineAfter(Await.TIMEOUT);
    boolean streams = !typed.getType().clientSendsOneMessage();
    var call =
        streams
            ? ClientCalls.blockingBidiStreamingCall(channel, typed, options)
            : ClientCalls.blockingV2ServerStreamingCall(channel, typed, options, message);
    try {
      if (streams) {
        call.write(message);
      }
      return String.valueOf(call.read());
    } finally {
      call.cancel("The first reply is enough", null);
    }
  }
}
